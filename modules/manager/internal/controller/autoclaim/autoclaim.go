// Package autoclaim claims the blank drives that an administrator has described in advance.
package autoclaim

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/cloud"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Rule selects drives. A drive must match each field that is set.
type Rule struct {
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// Model is a pattern, in which * stands for any text. A network disk of a cloud matches only its whole model name.
	Model string `json:"model,omitempty"`
	// MinSize and MaxSize limit spec.totalCapacity.
	MinSize resource.Quantity `json:"minSize,omitzero"`
	MaxSize resource.Quantity `json:"maxSize,omitzero"`
	// Layout and Labels are given to the claim.
	Layout v1alpha1.DriveLayout `json:"layout,omitempty"`
	Labels map[string]string    `json:"labels,omitempty"`
}

// Parse reads a list of rules as JSON. An empty text has none.
func Parse(text string) (rules []Rule, _ error) {
	decoder := json.NewDecoder(strings.NewReader(cmp.Or(text, "[]")))
	decoder.DisallowUnknownFields() // a rule with a misspelt field would match too much
	if err := decoder.Decode(&rules); err != nil {
		return nil, fmt.Errorf("--auto-claim %q: must be a JSON list of rules: %w", text, err)
	}
	return rules, nil
}

// Matches reports whether the rule selects a drive of a node with these labels.
func (r Rule) Matches(d v1alpha1.NVMeDeviceSpec, node labels.Set) bool {
	if cloud.IsNetworkDisk(d.Model) && !strings.EqualFold(r.Model, d.Model) {
		return false
	}
	model := regexp.MustCompile("(?i)^" + strings.ReplaceAll(regexp.QuoteMeta(cmp.Or(r.Model, "*")), `\*`, ".*") + "$")
	return model.MatchString(d.Model) && labels.SelectorFromValidatedSet(r.NodeSelector).Matches(node) &&
		d.TotalCapacity >= r.MinSize.Value() && (r.MaxSize.IsZero() || d.TotalCapacity <= r.MaxSize.Value())
}

// Reconciler creates NVMeDeviceClaims, and never changes or deletes one. All fields are required.
type Reconciler struct {
	// Client reads from the cache.
	Client    client.Client
	Namespace string
	Rules     []Rule
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).Named("auto-claim").For(&v1alpha1.NVMeDevice{}, builder.WithPredicates(predicate.NewPredicateFuncs(blank))).
		Watches(&v1alpha1.RDMAStorageNode{}, handler.EnqueueRequestsFromMapFunc(r.ofNode), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Complete(reconcile.AsReconciler(r.Client, r))
}

func blank(o client.Object) bool {
	d := o.(*v1alpha1.NVMeDevice)
	c := meta.FindStatusCondition(d.Status.Conditions, v1alpha1.ConditionMediaUsable)
	return d.Status.State == v1alpha1.DeviceAvailable && c != nil && c.Reason == v1alpha1.ReasonBlank && !v1alpha1.Cordoned(d)
}

func (r *Reconciler) ofNode(ctx context.Context, node client.Object) (requests []ctrl.Request) {
	var all v1alpha1.NVMeDeviceList
	if err := r.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "the drives of a node are not considered for a claim", "node", node.GetName())
	}
	for i := range all.Items {
		if d := &all.Items[i]; d.Spec.NodeName == node.GetName() && blank(d) {
			requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(d)})
		}
	}
	return requests
}

// Reconcile implements reconcile.ObjectReconciler.
func (r *Reconciler) Reconcile(ctx context.Context, d *v1alpha1.NVMeDevice) (ctrl.Result, error) {
	node, claims := &v1alpha1.RDMAStorageNode{}, &v1alpha1.NVMeDeviceClaimList{}
	if err := cmp.Or(r.Client.Get(ctx, client.ObjectKey{Name: d.Spec.NodeName}, node), r.Client.List(ctx, claims, client.UnsafeDisableDeepCopy)); err != nil || !blank(d) {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	first := slices.IndexFunc(r.Rules, func(rule Rule) bool { return rule.Matches(d.Spec, node.Spec.NodeLabels) })
	if first < 0 || slices.ContainsFunc(claims.Items, func(c v1alpha1.NVMeDeviceClaim) bool { return c.Spec.SerialNumber == d.Spec.SerialNumber }) {
		return ctrl.Result{}, nil
	}
	claim := &v1alpha1.NVMeDeviceClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.Namespace, Name: d.Name, Labels: maps.Clone(r.Rules[first].Labels)},
		Spec:       v1alpha1.NVMeDeviceClaimSpec{SerialNumber: d.Spec.SerialNumber, Layout: r.Rules[first].Layout},
	}
	return ctrl.Result{}, client.IgnoreAlreadyExists(write.Create(ctx, r.Client, claim))
}
