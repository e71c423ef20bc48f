package app_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/app"
	"github.com/distort-io/distort/modules/manager/internal/kube/apitest"
)

const namespace = v1alpha1.DefaultNamespace

// server is the API server of all tests. They run one after the other, each
// with its own distort-manager and an empty inventory.
var server struct {
	// config is that of distort-manager, with its rights and no more.
	config *rest.Config
	// client may do everything.
	client client.Client
}

func TestMain(m *testing.M) { apitest.Main(m, prepare) }

func prepare(env *envtest.Environment, config *rest.Config) (err error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		v1alpha1.AddToScheme, appsv1.AddToScheme, corev1.AddToScheme, coordinationv1.AddToScheme, eventsv1.AddToScheme, rbacv1.AddToScheme, policyv1.AddToScheme, storagev1.AddToScheme,
	} {
		if err := add(scheme); err != nil {
			return err
		}
	}
	if server.client, err = client.New(config, client.Options{Scheme: scheme}); err != nil {
		return fmt.Errorf("create a client: %w", err)
	}
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}
	if err := server.client.Create(context.Background(), ns); err != nil {
		return fmt.Errorf("create namespace: %w", err)
	}
	user, err := env.AddUser(envtest.User{Name: managerUser}, nil)
	if err != nil {
		return fmt.Errorf("make user %s: %w", managerUser, err)
	}
	server.config = user.Config()
	for _, right := range rights() {
		if err := server.client.Create(context.Background(), right); err != nil {
			return fmt.Errorf("grant %s: %w", right.GetName(), err)
		}
	}
	return nil
}

// writes counts the requests of one manager that change something of ours.
type writes struct {
	mu  sync.Mutex
	all []string
}

func (w *writes) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		if changesOurs(request) {
			w.mu.Lock()
			w.all = append(w.all, request.Method+" "+request.URL.Path)
			w.mu.Unlock()
		}
		return next.RoundTrip(request)
	})
}

// changesOurs reports whether a request changes an object of ours.
func changesOurs(request *http.Request) bool {
	return request.Method != http.MethodGet && ours.MatchString(request.URL.Path)
}

var ours = regexp.MustCompile(`/(storage\.distort\.io|nodes|volumeattachments|pods|poddisruptionbudgets|services|statefulsets|persistentvolumes|persistentvolumeclaims)(/|$)`)

// to lists the writes whose path contains the text.
func (w *writes) to(text string) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.all), func(s string) bool { return !strings.Contains(s, text) })
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// manage runs a distort-manager until stop is called or the test ends.
func manage(t *testing.T, change func(*app.Options)) (counted *writes, stop func()) {
	t.Helper()
	counted = &writes{}
	return counted, manageOver(t, counted.wrap, change)
}

// manageOver is manage with a wire between the manager and the API server.
func manageOver(t *testing.T, wire func(http.RoundTripper) http.RoundTripper, change func(*app.Options)) (stop func()) {
	t.Helper()
	return manageWith(t, time.Now, wire, change)
}

// manageWith is manageOver with the manager's clock.
func manageWith(t *testing.T, clock func() time.Time, wire func(http.RoundTripper) http.RoundTripper, change func(*app.Options)) (stop func()) {
	t.Helper()
	options := app.Defaults(func(string) string { return "" })
	options.LeaderElect, options.HealthProbeBindAddress = false, "0"
	change(&options)
	config := rest.CopyConfig(server.config)
	config.Wrap(wire)
	ctx, cancel := context.WithCancel(context.Background())
	mgr := &observed{}
	var err error
	if mgr.Manager, err = app.NewManager(config, options, mgr.newInformer); err == nil {
		err = app.AddControllers(ctx, mgr, options, clock, nil)
	}
	if err != nil {
		cancel()
		t.Fatal(err)
	}
	step(func() { activity.managers[mgr] = true })
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	stop = sync.OnceFunc(func() {
		step(func() { delete(activity.managers, mgr) })
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("manager ended with: %v", err)
		}
	})
	t.Cleanup(stop)
	return stop
}

// start runs a distort-manager on an empty inventory.
func start(t *testing.T) *writes {
	t.Helper()
	empty(t)
	counted, _ := manage(t, func(*app.Options) {})
	return counted
}

// startAt is start with a clock that stands still until advance is called, so that no
// deadline passes because the machine is slow.
func startAt(t *testing.T, now time.Time) (counted *writes, advance func(time.Duration)) {
	t.Helper()
	empty(t)
	var passed atomic.Int64
	counted = &writes{}
	manageWith(t, func() time.Time { return now.Add(time.Duration(passed.Load())) }, counted.wrap, func(*app.Options) {})
	return counted, func(d time.Duration) { passed.Add(int64(d)) }
}

// empty removes everything that a former test left, once this test ends and
// before it begins.
func empty(t *testing.T) {
	t.Helper()
	sweep := func() {
		var kinds errgroup.Group
		for _, list := range []client.ObjectList{
			&v1alpha1.VolumeMirrorList{},
			&v1alpha1.NVMeVolumeAttachmentList{}, &v1alpha1.NVMePartitionList{}, &v1alpha1.NVMeDeviceClaimList{}, &v1alpha1.NVMeDeviceList{},
			&v1alpha1.RDMAStorageNodeList{}, &v1alpha1.StorageNodeList{}, &v1alpha1.VolumeImportList{}, &v1alpha1.VolumeList{}, &coordinationv1.LeaseList{},
			&v1alpha1.SnapshotList{}, &corev1.PersistentVolumeList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{}, &appsv1.StatefulSetList{},
			&corev1.PodTemplateList{}, &corev1.PodList{}, &policyv1.PodDisruptionBudgetList{}, &corev1.NodeList{}, &storagev1.CSINodeList{}, &storagev1.VolumeAttachmentList{},
		} {
			kinds.Go(func() error { return removeAll(context.Background(), list) })
		}
		if err := kinds.Wait(); err != nil {
			t.Fatal(err)
		}
	}
	sweep()
	t.Cleanup(sweep)
}

// removeAll removes all objects of one kind, whatever their finalizers.
func removeAll(ctx context.Context, list client.ObjectList) error {
	if err := server.client.List(ctx, list); err != nil {
		return fmt.Errorf("list %T: %w", list, err)
	}
	for _, object := range objectsOf(list) {
		if len(object.GetFinalizers()) > 0 {
			object.SetFinalizers(nil)
			if err := server.client.Update(ctx, object); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("remove finalizers of %s: %w", object.GetName(), err)
			}
		}
		if err := server.client.Delete(ctx, object, client.GracePeriodSeconds(0)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("remove %s: %w", object.GetName(), err)
		}
	}
	return nil
}

func objectsOf(list client.ObjectList) (objects []client.Object) {
	items, _ := meta.ExtractList(list) // fails only for what is no list
	for _, item := range items {
		o := item.(client.Object)
		switch o.(type) {
		case *coordinationv1.Lease, *corev1.Service:
			if o.GetNamespace() != namespace {
				continue // it is the API server's own
			}
		}
		objects = append(objects, o)
	}
	return objects
}

// eventually waits until check returns nil.
func eventually(t *testing.T, what string, check func(context.Context) error) {
	t.Helper()
	poll(t, what, 2*time.Minute, check)
}

// settles is eventually for many objects: it waits longer.
func settles(t *testing.T, what string, check func(context.Context) error) {
	t.Helper()
	poll(t, what, 5*time.Minute, check)
}

// poll pauses longer the longer it has waited, so that the checks leave the API server to the manager.
func poll(t *testing.T, what string, timeout time.Duration, check func(context.Context) error) {
	t.Helper()
	const shortestPause, longestPause = 20 * time.Millisecond, 500 * time.Millisecond
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	last := errors.New("never checked")
	for begin := time.Now(); ; {
		err := check(ctx)
		if err == nil {
			return
		}
		if ctx.Err() == nil { // that the time is up says nothing
			last = err
		}
		select {
		case <-ctx.Done():
			t.Fatalf("%s: %v", what, last)
		case <-time.After(min(max(time.Since(begin)/8, shortestPause), longestPause)):
		}
	}
}

// create makes the objects, those of distort-agent with their status.
func create(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, object := range objects {
		status := object.DeepCopyObject().(client.Object)
		if err := server.client.Create(t.Context(), object); err != nil {
			t.Fatalf("create %s: %v", object.GetName(), err)
		}
		// The rest has no status, or has it from the manager alone: a second write
		// would get in the manager's way, as no other program's does.
		switch object.(type) {
		case *v1alpha1.NVMeDevice, *v1alpha1.RDMAStorageNode, *v1alpha1.StorageNode:
		default:
			continue
		}
		status.SetResourceVersion("")
		status.SetUID(object.GetUID())
		if err := server.client.Status().Patch(t.Context(), status, client.Merge); err != nil {
			t.Fatalf("write the status of %s: %v", object.GetName(), err)
		}
		get(t, object)
	}
}

func get(t *testing.T, object client.Object) {
	t.Helper()
	if err := server.client.Get(t.Context(), client.ObjectKeyFromObject(object), object); err != nil {
		t.Fatalf("get %s: %v", object.GetName(), err)
	}
}

// alter changes the status of an object, whatever it is now.
func alter[T client.Object](t *testing.T, object T, change func(T)) {
	t.Helper()
	eventually(t, "change the status of "+object.GetName(), func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
			return err
		}
		change(object)
		return server.client.Status().Update(ctx, object)
	})
}

func remove(t *testing.T, object client.Object) {
	t.Helper()
	if err := server.client.Delete(t.Context(), object); err != nil {
		t.Fatalf("delete %s: %v", object.GetName(), err)
	}
}

func gone(object client.Object) func(context.Context) error {
	return func(ctx context.Context) error {
		err := server.client.Get(ctx, client.ObjectKeyFromObject(object), object)
		if apierrors.IsNotFound(err) {
			return nil
		}
		if err != nil {
			return err
		}
		return fmt.Errorf("%s is still there with finalizers %v", object.GetName(), object.GetFinalizers())
	}
}
