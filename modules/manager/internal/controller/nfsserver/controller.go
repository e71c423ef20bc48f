// Package nfsserver runs the NFS servers of shared volumes.
//
// A volume gets a Service with its first client, and keeps that as long as it has a PersistentVolume. While it has clients it also
// has a StatefulSet with one pod, whose claim gets the volume as a plain one. Kubernetes and pod failover move that pod like any other.
package nfsserver

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// Reconciler reconciles shared handles. All exported fields are required.
type Reconciler struct {
	// Client reads from the cache, and Live from the API server.
	Client   client.Client
	Live     client.Reader
	Bindings *binding.Cache
	Recorder events.EventRecorder
	Clock    func() time.Time
	// Template is the PodTemplate of the servers. They run in its namespace.
	Template client.ObjectKey

	// own caches the objects that have the label of a server.
	own      client.Reader
	warnings warnings
	stops    stops
}

const (
	byVolume = "spec.sharedVolume"
	// recheck is how often a server that does not serve is looked at. Events and the fence of its node are not watched.
	recheck = 5 * time.Second
)

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	labelled, err := labels.Parse(v1alpha1.NFSServerLabel)
	if err != nil {
		return err
	}
	own, err := cache.New(mgr.GetConfig(), cache.Options{
		HTTPClient: mgr.GetHTTPClient(), Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper(),
		DefaultNamespaces:    map[string]cache.Config{r.Template.Namespace: {}},
		DefaultLabelSelector: labelled, DefaultTransform: cache.TransformStripManagedFields(),
	})
	if err != nil {
		return fmt.Errorf("create the cache of the NFS servers: %w", err)
	}
	r.own, r.warnings, r.stops = own, warnings{}, stops{}
	err = mgr.GetFieldIndexer().IndexField(ctx, &v1alpha1.NVMeVolumeAttachment{}, byVolume, func(o client.Object) []string {
		return []string{o.(*v1alpha1.NVMeVolumeAttachment).Spec.SharedVolume}
	})
	if err := errors.Join(err, mgr.Add(own)); err != nil {
		return err
	}
	itsVolume := handler.TypedEnqueueRequestsFromMapFunc(volumeOf)
	b := builder.TypedControllerManagedBy[handle.Handle](mgr).Named("nfs-server").
		Watches(&v1alpha1.NVMeVolumeAttachment{}, itsVolume).
		Watches(&corev1.PersistentVolume{}, itsVolume).
		Watches(&corev1.PodTemplate{}, handler.TypedEnqueueRequestsFromMapFunc(r.allServed))
	for _, kind := range []client.Object{&corev1.Service{}, &appsv1.StatefulSet{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}} {
		b = b.WatchesRawSource(source.TypedKind(own, kind, itsVolume))
	}
	return b.Complete(r)
}

// volumeOf returns the shared volume that an object belongs to, if any.
func volumeOf(_ context.Context, o client.Object) []handle.Handle {
	var volume handle.Handle
	switch o := o.(type) {
	case *v1alpha1.NVMeVolumeAttachment:
		volume = o.VolumeHandle()
	case *binding.Record:
		volume = o.Attached
	default:
		volume, _ = handle.Parse(o.GetAnnotations()[volumeAnnotation]) // without one it is not ours
	}
	if !volume.Shared {
		return nil
	}
	return []handle.Handle{volume}
}

func (r *Reconciler) allServed(ctx context.Context, _ client.Object) (all []handle.Handle) {
	var services corev1.ServiceList
	if err := r.own.List(ctx, &services); err != nil {
		log.FromContext(ctx).Error(err, "the NFS servers may keep their former template")
	}
	for i := range services.Items {
		all = append(all, volumeOf(ctx, &services.Items[i])...)
	}
	return all
}

// Reconcile implements reconcile.TypedReconciler.
func (r *Reconciler) Reconcile(ctx context.Context, volume handle.Handle) (ctrl.Result, error) {
	s, err := r.read(ctx, volume)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("read the NFS server of %s: %w", volume.Name, err)
	}
	r.stops.observe(s, r.Clock())
	objects, clients := provisioner{r, s}, answerer{r, s}
	refusal := errors.Join(objects.keepService(ctx), objects.keepServer(ctx))
	err = errors.Join(refusal, objects.replaceStuckPod(ctx), clients.answer(ctx, refusal))
	if err != nil {
		// The usual backoff would grow to minutes, while clients wait.
		log.FromContext(ctx).Error(err, "the NFS server is not as it should be yet", "server", s.name)
	}
	if err != nil || len(s.ending) > 0 || len(s.clients) > 0 && !s.servesAll() {
		return ctrl.Result{RequeueAfter: recheck}, nil //nolint:nilerr // it is logged
	}
	return ctrl.Result{}, nil
}
