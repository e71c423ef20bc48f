package suite

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
)

// notInTurn are the suites that no commit chooses: every commit runs the first, the
// second is a benchmark, and CI has no target for the third.
var notInTurn = []string{"mainflow", "speed", "spdk"}

// byTest are the suites that are too long for one run of CI: each of their tests has its own turn.
var byTest = []string{"lvm", "pools", "restore", "security"}

// short are the suites that take no longer than mainflow.
var short = []string{"blockdevices", "cluster"}

// hashDigits of a commit choose its suite.
const hashDigits = 7

// OfCommit returns the suite that CI runs beside mainflow. The commit's hash chooses, so
// that every suite has its turns, and a failed run can be repeated.
func OfCommit(repo, commit string) (string, error) {
	names, err := choose(filepath.Join(repo, "e2e"), nil)
	if err != nil {
		return "", err
	}
	for _, long := range byTest {
		tests, err := testsOf(filepath.Join(repo, "e2e"), long)
		if err != nil {
			return "", err
		}
		names = append(names, tests...)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(byTest, name) || slices.Contains(notInTurn, name) })
	return byHash(commit, names)
}

// ShortOfCommit is OfCommit for a machine that is too slow for the long suites.
func ShortOfCommit(commit string) (string, error) { return byHash(commit, short) }

func byHash(commit string, names []string) (string, error) {
	number, err := strconv.ParseUint(commit[:min(len(commit), hashDigits)], 16, 32)
	if err != nil || len(commit) < hashDigits {
		return "", fmt.Errorf("commit %q: must be a hash of at least %d digits, as `git rev-parse HEAD` prints it", commit, hashDigits)
	}
	return names[number%uint64(len(names))], nil
}
