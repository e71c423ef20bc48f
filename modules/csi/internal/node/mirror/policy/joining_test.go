package policy

import (
	"errors"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

func TestWhenARebuildEndsEarly(t *testing.T) {
	errJob := errors.New("the job has failed")
	for name, c := range map[string]struct {
		change func(*v1alpha1.VolumeMirror, *Rebuild)
		want   string
	}{
		"all is well":        {func(*v1alpha1.VolumeMirror, *Rebuild) {}, "goes on"},
		"the members change": {func(_ *v1alpha1.VolumeMirror, r *Rebuild) { r.MembersChange, r.JobError = true, errJob }, "is interrupted"},
		"a flush has failed": {func(_ *v1alpha1.VolumeMirror, r *Rebuild) { r.MembersChange, r.Diverged = true, true }, "fails"},
		"the node goes down": {func(_ *v1alpha1.VolumeMirror, r *Rebuild) { r.GoingDown = true }, "is interrupted"},
		"the job has failed": {func(_ *v1alpha1.VolumeMirror, r *Rebuild) { r.JobError = errJob }, "fails"},
		"its link is lost":   {func(_ *v1alpha1.VolumeMirror, r *Rebuild) { r.Joiner.Away = errLinkLost }, "fails"},
		"it is not connected yet": {
			func(_ *v1alpha1.VolumeMirror, r *Rebuild) { r.Joining.Connected, r.Joiner.Away = false, errLinkLost }, "goes on",
		},
		"it has a new attachment": {
			func(o *v1alpha1.VolumeMirror, _ *Rebuild) { o.Status.Replica("b").AttachmentID = "new" }, "is interrupted",
		},
	} {
		o, members := mirrorOf("a", "b")
		o.Status.Replica("b").State = v1alpha1.ReplicaSyncing
		r := Rebuild{Joining: record.Joining{Leg: members[1].Leg, Connected: true}, Joiner: members[1]}
		c.change(o, &r)
		got := "goes on"
		if abort := AbortOf(o, r); abort != nil && abort.Failure != nil {
			got = "fails"
		} else if abort != nil {
			got = "is interrupted"
		}
		if got != c.want {
			t.Errorf("%s: the rebuild %s, want that it %s", name, got, c.want)
		}
	}
}
