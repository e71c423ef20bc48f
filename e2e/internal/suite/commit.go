package suite

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
)

// notInTurn are the suites that no commit chooses: every commit runs the first, and the
// second is a benchmark.
var notInTurn = []string{"mainflow", "speed"}

// byTest is the suite that is too long for one run of CI: each of its tests has its own turn.
const byTest = "pools"

// hashDigits of a commit choose its suite.
const hashDigits = 7

// OfCommit returns the suite that CI runs beside mainflow. The commit's hash chooses, so
// that every suite has its turns, and a failed run can be repeated.
func OfCommit(repo, commit string) (string, error) {
	number, err := strconv.ParseUint(commit[:min(len(commit), hashDigits)], 16, 32)
	if err != nil || len(commit) < hashDigits {
		return "", fmt.Errorf("commit %q: must be a hash of at least %d digits, as `git rev-parse HEAD` prints it", commit, hashDigits)
	}
	names, err := choose(filepath.Join(repo, "e2e"), nil)
	if err != nil {
		return "", err
	}
	tests, err := testsOf(filepath.Join(repo, "e2e"), byTest)
	if err != nil {
		return "", err
	}
	names = slices.DeleteFunc(append(names, tests...), func(name string) bool { return name == byTest || slices.Contains(notInTurn, name) })
	return names[number%uint64(len(names))], nil
}
