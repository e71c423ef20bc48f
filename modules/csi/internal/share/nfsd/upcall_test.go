package nfsd

import (
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/share"
)

// The questions have the fields that ip_map_request, expkey_request and svc_export_request of Linux write.
func TestTheKernelLearnsOnlyOfTheExportsThatAQuestionNames(t *testing.T) {
	const (
		first, second = "01000000000000000000000000000000", "02000000000000000000000000000000"
		unknown       = "03000000000000000000000000000000"
		inode         = "0200000000000000"
	)
	exported := table{root: "/root", exports: []share.Export{{Path: "/vol/key-1", ID: [16]byte{1}}, {Path: "/vol/key-2", ID: [16]byte{2}}}}
	// An answer repeats its question, and says for how long it holds.
	cases := map[string]struct {
		answer         answerer
		question, want string
	}{
		"any address":             {answerAddress, "nfsd 192.0.2.1", "YEAR *"},
		"the root's handle":       {answerHandle, `* 1 \x00000000`, "YEAR /root"},
		"another number":          {answerHandle, `* 1 \x01000000`, "MINUTE"},
		"a handle by ID":          {answerHandle, `* 6 \x` + second, "YEAR /root/vol/key-2"},
		"one by inode and ID":     {answerHandle, `* 7 \x` + inode + first, "YEAR /root/vol/key-1"},
		"an ID that was removed":  {answerHandle, `* 6 \x` + unknown, "MINUTE"},
		"half of an ID":           {answerHandle, `* 5 \x` + first[:16], "MINUTE"},
		"device and inode":        {answerHandle, `* 0 \x00fe000002000000`, "MINUTE"},
		"the root, for nobody":    {answerExport, "* /root", "YEAR 9231 65534 65534 0"},
		"an export, for all":      {answerExport, "* /root/vol/key-2", `YEAR 1026 65534 65534 0 uuid \x` + second},
		"the parent of exports":   {answerExport, "* /root/vol", "MINUTE"},
		"a path that was removed": {answerExport, "* /root/vol/key-3", "MINUTE"},
		"a path outside":          {answerExport, "* /vol/key-1", "MINUTE"},
	}
	synctest.Test(t, func(t *testing.T) {
		seconds := func(at time.Time) string { return strconv.FormatInt(at.Unix(), 10) }
		times := strings.NewReplacer("YEAR", seconds(time.Now().AddDate(1, 0, 0)), "MINUTE", seconds(time.Now().Add(time.Minute)))
		for name, c := range cases {
			want := c.question + " " + times.Replace(c.want)
			if got, err := c.answer(c.question+"\n", exported); got != want || err != nil {
				t.Errorf("%s: %q, %v, want %q", name, got, err, want)
			}
		}
	})
}

func TestAMalformedQuestionIsAnError(t *testing.T) {
	for question, answer := range map[string]answerer{"nfsd": answerAddress, "* 6": answerHandle, `* 6 \xno`: answerHandle, "* /a /b": answerExport, "": answerExport} {
		if got, err := answer(question, table{root: "/root"}); err == nil {
			t.Errorf("%q has the answer %q", question, got)
		}
	}
}
