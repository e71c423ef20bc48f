package reconcileutil

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// AuditCondition is a condition of this type that names orphans, which no object asks
// for, and what is missing.
func AuditCondition(kind string, orphans, missing []string) metav1.Condition {
	c := metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonAuditClean}
	if len(orphans) > 0 {
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonStrangersFound, "orphans, left alone: "+some(orphans)
	}
	if len(missing) > 0 {
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonPartsMissing, strings.TrimSuffix("missing: "+some(missing)+"; "+c.Message, "; ")
	}
	return c
}

// FirstOrphans returns those that a status lists, volumes first.
func FirstOrphans(all []v1alpha1.Orphan) []v1alpha1.Orphan {
	slices.SortFunc(all, func(a, b v1alpha1.Orphan) int { return strings.Compare(b.Name, a.Name) }) // "vol-" before "snap-"
	return all[:min(len(all), v1alpha1.MaxOrphans)]
}

// some names the first few.
func some(names []string) string {
	const few = 5
	if len(names) <= few {
		return strings.Join(names, "; ")
	}
	return fmt.Sprintf("%s; and %d more", strings.Join(names[:few], "; "), len(names)-few)
}
