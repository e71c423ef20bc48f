package cluster

import "testing"

func TestTheTableHasTheMedianOfEachClass(t *testing.T) {
	got := table([]string{"a", "b"}, [][][]figure{{{{"x (s)", 9}}, {{"x (s)", 1}}, {{"x (s)", 2}}}, {{{"x (s)", 4}}, {{"x (s)", 1}}}})
	const want = `| median (least, most) | a              | b              |
|----------------------|----------------|----------------|
| x (s)                | 2.0 (1.0, 9.0) | 2.5 (1.0, 4.0) |
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
