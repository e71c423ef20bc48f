package gather

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// Preflight reads what preflight checks. All of it but the volumes must be readable, and DISTORT's kinds need
// not be installed.
func (g *Gatherer) Preflight(ctx context.Context) (*preflight.Cluster, error) {
	var (
		pods     corev1.PodList
		events   corev1.EventList
		nodes    corev1.NodeList
		csiNodes storagev1.CSINodeList
		classes  storagev1.StorageClassList
		targets  v1alpha1.RDMAStorageNodeList
		owners   v1alpha1.StorageNodeList
		devices  v1alpha1.NVMeDeviceList
	)
	for list, options := range map[client.ObjectList][]client.ListOption{
		&pods:   {client.InNamespace(g.Namespace), client.MatchingLabels{explain.NameLabel: explain.NameValue}},
		&events: {client.InNamespace(g.Namespace), client.MatchingFields{fieldType: corev1.EventTypeWarning}},
		&nodes:  nil, &csiNodes: nil, &classes: nil, &targets: nil, &owners: nil, &devices: nil,
	} {
		if err := g.Reader.List(ctx, list, options...); err != nil && !meta.IsNoMatchError(err) {
			return nil, fmt.Errorf("read the cluster: %w", err)
		}
	}
	stored, err := g.stored(ctx)
	if err != nil && !missing(err) {
		return nil, fmt.Errorf("read the volumes: %w", err)
	}
	checks, err := g.classChecks(ctx, classes.Items...)
	return &preflight.Cluster{
		Network: g.Network, Stored: stored,
		Namespace: g.Namespace, Pods: pods.Items, Events: events.Items, Nodes: nodes.Items, CSINodes: csiNodes.Items,
		Targets: targets.Items, Owners: owners.Items, Devices: devices.Items, Classes: classes.Items, ClassChecks: checks,
	}, err
}

// stored returns the PersistentVolumes by the storage nodes of their replicas.
func (g *Gatherer) stored(ctx context.Context) (map[string][]*corev1.PersistentVolume, error) {
	var persistent corev1.PersistentVolumeList
	replicas, err := Replicas(ctx, g.Reader)
	if err == nil {
		err = g.Reader.List(ctx, &persistent)
	}
	byHandle, byNode := map[string]*corev1.PersistentVolume{}, map[string][]*corev1.PersistentVolume{}
	for i := range persistent.Items {
		if h, ours := pvhandle.Of(&persistent.Items[i]); ours {
			byHandle[h.String()] = &persistent.Items[i]
		}
	}
	for _, r := range replicas {
		if pv := byHandle[model.HandleOf(r).String()]; pv != nil && !v1alpha1.Deleting(r) {
			byNode[r.GetTargetNode()] = append(byNode[r.GetTargetNode()], pv)
		}
	}
	return byNode, err
}

// classChecks are the CSI controller's checks of these classes as they are now.
func (g *Gatherer) classChecks(ctx context.Context, classes ...storagev1.StorageClass) (map[string]v1alpha1.ClassCheck, error) {
	var published corev1.ConfigMap
	err := g.Reader.Get(ctx, client.ObjectKey{Namespace: g.Namespace, Name: v1alpha1.ClassChecksConfigMap}, &published)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read the checks of StorageClasses: %w", err)
	}
	checks := map[string]v1alpha1.ClassCheck{}
	for _, class := range classes {
		var check v1alpha1.ClassCheck
		if json.Unmarshal([]byte(published.Data[class.Name]), &check) == nil && check.ResourceVersion == class.ResourceVersion {
			checks[class.Name] = check
		}
	}
	return checks, nil
}

// classError is why the class of a pending claim is refused. It only adds to what events say, so
// a user who may not read it misses no evidence.
func (v *visit) classError(ctx context.Context) string {
	if v.s.Class == nil || v.s.Claim.Spec.VolumeName != "" {
		return ""
	}
	checks, err := v.g.classChecks(ctx, *v.s.Class)
	if !missing(err) {
		v.failed("ConfigMap", v1alpha1.ClassChecksConfigMap, err)
	}
	return checks[v.s.Class.Name].ParameterError
}
