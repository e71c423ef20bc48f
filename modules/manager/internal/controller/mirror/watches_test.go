package mirror

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
)

func TestTheEndOfTheSourcesAttachmentConcernsTheClone(t *testing.T) {
	c := mirrortest.BeginClone(t)
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	w := watches{cache: fake.NewClientBuilder().WithScheme(scheme).WithIndex(&v1alpha1.VolumeMirror{}, byRelative, relativeKeys).WithObjects(c.Clone.Mirror).Build()}
	a := c.Source.Volume.Facts[c.Target].Attachment
	a.DeletionTimestamp = &metav1.Time{Time: mirrortest.Start}
	if got := w.concerned(t.Context(), a); !slices.Contains(got, requestFor(c.Clone.Mirror.Name)) {
		t.Errorf("only %v are reconciled", got)
	}
}
