package cache

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// podServer serves pods, one on each page of a list.
type podServer struct {
	mu                sync.Mutex
	names             []string
	listErr, watchErr error
	lists             int
	changes           *watch.FakeWatcher
	watchedFrom       string
}

func pod(name, version string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: name, ResourceVersion: version}}
}

func (s *podServer) list(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.listErr != nil {
		return s.listErr
	}
	next := (&client.ListOptions{}).ApplyOptions(options).Continue
	pods := list.(*corev1.PodList)
	pods.Items = []corev1.Pod{*pod(s.names[len(next)], "1")}
	pods.ResourceVersion = "1"
	if len(next) < len(s.names)-1 {
		pods.Continue = next + "+"
	} else {
		s.lists++
	}
	return nil
}

func (s *podServer) watch(_ context.Context, _ client.ObjectList, options ...client.ListOption) (watch.Interface, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changes = watch.NewFake()
	s.watchedFrom = (&client.ListOptions{}).ApplyOptions(options).AsListOptions().ResourceVersion
	return s.changes, s.watchErr
}

// change runs a function under the lock, and lets the cache react for that long.
func (s *podServer) change(pause time.Duration, change func()) {
	s.mu.Lock()
	change()
	s.mu.Unlock()
	<-time.After(pause)
	synctest.Wait()
}

func (s *podServer) start(t *testing.T) *Cache {
	c := &Cache{source: Source{List: s.list, Watch: s.watch}, stores: []*store{newStore(&corev1.PodList{}, nil)}}
	if got := c.Status().Loading; len(got) != 1 {
		t.Errorf("before the first list, %q are loading", got)
	}
	go c.Run(t.Context())
	synctest.Wait()
	return c
}

func mustHave(t *testing.T, c *Cache, want string) {
	t.Helper()
	var pods corev1.PodList
	err := c.List(t.Context(), &pods, client.InNamespace("demo"))
	var names []string
	for _, p := range pods.Items {
		names = append(names, p.Name)
	}
	if got := strings.Join(names, " "); err != nil || got != want {
		t.Errorf("the cache has %q, want %q: %v", got, want, err)
	}
}

func TestOneListIsFollowedByWatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &podServer{names: []string{"c", "a"}}
		c := s.start(t)
		mustHave(t, c, "a c")
		s.change(watchDuration, func() {
			s.changes.Add(pod("b", "2"))
			s.changes.Delete(pod("c", "3"))
			s.changes.Action(watch.Bookmark, pod("", "9"))
		})
		s.change(0, s.changes.Stop)
		mustHave(t, c, "a b")
		if s.lists != 1 || s.watchedFrom != "9" {
			t.Errorf("after %d lists, the second watch begins at version %s", s.lists, s.watchedFrom)
		}
		if err := c.Get(t.Context(), client.ObjectKey{Namespace: "demo", Name: "c"}, &corev1.Pod{}); !apierrors.IsNotFound(err) {
			t.Errorf("reading a deleted pod: %v", err)
		}
		if err := c.List(t.Context(), &corev1.PodList{}, client.MatchingFields{"spec.nodeName": "a"}); err == nil {
			t.Error("a field selector was ignored")
		}
	})
}

func TestAFailedWatchIsReportedUntilTheNextList(t *testing.T) {
	for name, fail := range map[string]func(*watch.FakeWatcher){
		"expired":        func(w *watch.FakeWatcher) { w.Error(&apierrors.NewResourceExpired("too old").ErrStatus) },
		"closed at once": (*watch.FakeWatcher).Stop,
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &podServer{names: []string{"a"}}
			c := s.start(t)
			s.change(0, func() {
				s.listErr = errors.New("connection refused")
				fail(s.changes)
			})
			if c.Status().Err == nil {
				t.Errorf("%s: the status has no error", name)
			}
			s.change(time.Hour, func() { s.names = []string{"b"} })
			s.change(PollInterval, func() { s.listErr = nil })
			mustHave(t, c, "b")
		})
	}
}

func TestRefusalsAreNamedAndTriedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		forbidden := apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("no role"))
		s := &podServer{names: []string{"a"}, listErr: &meta.NoKindMatchError{}, watchErr: forbidden}
		c := s.start(t)
		mustReport := func(want Status) {
			t.Helper()
			if got := c.Status(); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("the status is %+v, want %+v", got, want)
			}
		}
		mustReport(Status{Missing: []string{"Pod"}})
		s.change(PollInterval, func() { s.listErr = forbidden })
		mustReport(Status{Forbidden: []string{"Pod"}})
		if err := c.List(t.Context(), &corev1.PodList{}); !apierrors.IsForbidden(err) {
			t.Errorf("listing a forbidden kind: %v", err)
		}
		s.change(PollInterval, func() { s.listErr = nil })
		mustReport(Status{Polled: []string{"Pod"}})
		s.change(PollInterval, func() { s.names = []string{"b"} })
		mustHave(t, c, "b")
		s.change(PollInterval, func() { s.watchErr = nil })
		mustReport(Status{})
	})
}
