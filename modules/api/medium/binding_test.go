package medium_test

import (
	"reflect"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestRelabelChangesOnlyTheBinding(t *testing.T) {
	v := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Name: "pvc", UID: "11111111-1111-4111-8111-111111111111", CreationTimestamp: metav1.Unix(7, 0)}}
	first := medium.LabelOf(v).String()
	v.CreationTimestamp = metav1.Unix(99, 0) // as after a restore
	usual := medium.Binding{Claim: "a/b", Since: 8, MountOptions: []string{"noatime", "commit=9"}, Attributes: map[string]string{"queue-size": "64"}}
	long := medium.Binding{Claim: "a/b", AttributesClass: "fast", MountOptions: []string{strings.Repeat("o", 600)}}
	for name, c := range map[string]struct {
		annotation string
		want       *medium.Binding
	}{
		"none":     {},
		"invalid":  {annotation: `{"c":"no namespace"}`},
		"usual":    {usual.String(), &usual},
		"too long": {long.String(), &medium.Binding{Claim: "a/b", AttributesClass: "fast", Partial: true}},
	} {
		v.Annotations = map[string]string{v1alpha1.BindingAnnotation: c.annotation}
		text := medium.Relabel(first, v)
		if got, ok := medium.ParseLabel(text, medium.Name(v)); !ok || !strings.HasPrefix(text, first) || !reflect.DeepEqual(got.Binding, c.want) {
			t.Errorf("%s: %q has %+v, want %+v", name, text, got.Binding, c.want)
		}
		if again := medium.Relabel(text, v); again != text {
			t.Errorf("%s: %q became %q", name, text, again)
		}
		for end := len(first); end < len(text); end++ {
			if torn, ok := medium.ParseLabel(text[:end], medium.Name(v)); !ok || torn.Binding != nil {
				t.Errorf("%s: the torn label %q is read as %+v, %v", name, text[:end], torn, ok)
			}
		}
	}
}
