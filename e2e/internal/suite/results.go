package suite

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"text/tabwriter"
	"time"
)

// State is how a test ended.
type State string

// States.
const (
	Passed  State = "passed"
	Skipped State = "skipped"
	Failed  State = "FAILED"
)

// Outcome is the result of one test.
type Outcome struct {
	State State         `json:"state"`
	Took  time.Duration `json:"took"`
	At    time.Time     `json:"at"`
	// Commit is the one whose programs and tests ran.
	Commit string `json:"commit"`
	// Repeated is true if the test had failed on the same commit before. That shows a fault, in the test or in the product.
	Repeated bool `json:"repeated,omitempty"`
}

// Results are the outcomes of a run, kept in a file so that it can be resumed.
type Results struct {
	file     string
	opened   time.Time
	outcomes map[string]Outcome
}

// ResultsFile returns the file in dir for the run with that description. Each run has its own,
// so a test that is tried alone after a mend does not discard the outcomes of a long run.
func ResultsFile(dir, run string) string {
	sum := sha256.Sum256([]byte(run))
	return filepath.Join(dir, fmt.Sprintf("%x.json", sum[:6]))
}

// OpenResults continues the run in a file, or begins one if the file does not exist. With no file nothing is kept.
func OpenResults(file string) (*Results, error) {
	r := &Results{file: file, opened: time.Now(), outcomes: map[string]Outcome{}}
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &r.outcomes)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w; FRESH=1 starts over", file, err)
	}
	return r, nil
}

// Add saves an outcome.
func (r *Results) Add(test Test, outcome Outcome) error {
	before := r.outcomes[test.String()]
	outcome.At = time.Now()
	outcome.Repeated = before.State == Failed && before.Commit == outcome.Commit
	r.outcomes[test.String()] = outcome
	text, err := json.MarshalIndent(r.outcomes, "", "  ")
	if err != nil || r.file == "" {
		return err
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(r.file), 0o755), os.WriteFile(r.file+".new", text, 0o644)); err != nil {
		return err
	}
	return os.Rename(r.file+".new", r.file)
}

// Pending returns the tests that have neither passed nor skipped.
func (r *Results) Pending(tests []Test) (pending []Test) {
	for _, test := range tests {
		if state := r.outcomes[test.String()].State; state != Passed && state != Skipped {
			pending = append(pending, test)
		}
	}
	return pending
}

// Print writes a row for each test, the time that all of them took, and the counts.
func (r *Results) Print(out io.Writer, tests []Test, lab func(Test) string) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	counts := map[State]int{}
	var total time.Duration
	fmt.Fprintln(table, "\nTEST\tLAB\tTIME\tCOMMIT\tRESULT")
	for _, test := range tests {
		o, ran := r.outcomes[test.String()]
		if !ran {
			fmt.Fprintf(table, "%s\t%s\t\t\tnot run\n", test, lab(test))
			continue
		}
		counts[o.State]++
		total += o.Took
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", test, lab(test), o.Took, o.Commit, r.describe(o))
	}
	fmt.Fprintf(table, "the tests took %s, without the starts of their labs\n", total)
	fmt.Fprintf(table, "%d passed, %d failed, %d skipped\n", counts[Passed], counts[Failed], counts[Skipped])
	return table.Flush()
}

func (r *Results) describe(o Outcome) string {
	result := string(o.State)
	if o.At.Before(r.opened) {
		result += " earlier, " + o.At.Format(time.DateTime)
	}
	if o.Repeated && o.State == Passed {
		result += ", after a failure on the same commit"
	}
	return result
}
