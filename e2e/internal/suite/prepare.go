package suite

import (
	"context"
	"io"
	"os"
	"slices"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// steps are what suites or single tests need that the lab does not boot from.
var steps = map[string][]string{
	"drbd":    {prepare.StepDRBD, prepare.StepPostgres},
	"pools":   {prepare.StepZFS},
	"restore": {prepare.StepZFS},
	"speed":   {prepare.StepZFS, prepare.StepApplications},
	"upgrade": {prepare.StepZFS, prepare.StepReleased},
	"upkeep":  {prepare.StepZFS},
	"velero":  {prepare.StepVeleroImage, prepare.StepS3},
	"walk":    {prepare.StepZFS},
	"maintenance/TestAReleasedPartitionBecomesAReplicatedThinVolume": {prepare.StepReleased},
	"deadnode/TestPostgreSQLKeepsEveryCommit":                        {prepare.StepPostgres},
	"deadnode/TestWithKubeletAndSystemd":                             {prepare.StepPostgres},
	"alignment/TestQEMUWritesToAReplicatedVolume":                    {prepare.StepQEMU},
	"livemigration/TestTenMigrations":                                {prepare.StepQEMU},
	"livemigration/TestFaults":                                       {prepare.StepQEMU},
	"replication/TestPostgreSQL":                                     {prepare.StepPostgres},
}

// ofScenarios are the suites that need ZFS if one of Backends does.
var ofScenarios = []string{"deadnode", "outage", "soak", "copies", "expansion", "fence", "foreign", "local", "powerloss", "recovery", "replication", "maintenance"}

// NeedsZFS reports whether the test needs a pool, whichever backends are chosen.
func (t Test) NeedsZFS() bool { return slices.Contains(steps[t.Suite], prepare.StepZFS) }

// Prepare makes what the tests need. It is done before the lab runs, whose guests it would starve.
func Prepare(ctx context.Context, progress io.Writer, tests []Test) error {
	needed, err := needs(tests)
	if len(needed) > 0 {
		_, err = prepare.Make(ctx, progress, needed)
	}
	return err
}

// ImageDisk returns the disk that the full lab boots from for the tests.
// Emulated guests take minutes to import the released images, so they boot with them.
func ImageDisk(tests []Test) string {
	if slices.ContainsFunc(tests, func(t Test) bool { return !t.Fast() && slices.Contains(steps[t.Suite], prepare.StepReleased) }) {
		return prepare.StepUpgradeDisk
	}
	return prepare.StepImageDisk
}

// needs are the steps of tests.
func needs(tests []Test) ([]string, error) {
	backends, err := Backends()
	if err != nil {
		return nil, err
	}
	var needed []string
	for _, test := range tests {
		needed = slices.Concat(needed, steps[test.Suite], steps[test.String()])
		if slices.Contains(ofScenarios, test.Suite) && slices.ContainsFunc(backends, func(b Backend) bool { return b.OnPool }) {
			needed = append(needed, prepare.StepZFS)
		}
	}
	slices.Sort(needed)
	return slices.Compact(needed), nil
}

// Prepared returns the artifact of a step, and makes it if it is missing.
func Prepared(t *testing.T, step string) string {
	t.Helper()
	made, err := prepare.Make(t.Context(), os.Stdout, []string{step})
	Must(t, err)
	return made[step]
}
