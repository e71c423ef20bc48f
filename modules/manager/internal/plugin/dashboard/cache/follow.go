package cache

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// PollInterval is the time between two lists of a kind that cannot be watched, and the longest pause after an error.
	// It is short enough that a Lease which is being renewed never looks expired.
	PollInterval = 15 * time.Second
	// firstPause follows the first error, and doubles with each further one.
	firstPause = time.Second
	// watchDuration is how long the API server keeps one watch open. The next watch goes on from the same version.
	watchDuration = time.Minute
	pageSize      = 500
)

// errWatchEnded is how a broken connection shows, for which client-go returns an empty watch instead of an error.
var errWatchEnded = errors.New("the connection was closed")

// follow keeps a store up to date until ctx ends. It lists again only after a watch has failed.
func follow(ctx context.Context, source Source, s *store) {
	pause := firstPause
	for {
		began := time.Now()
		err := listAndWatch(ctx, source, s)
		if time.Since(began) > watchDuration {
			pause = firstPause
		}
		if refused(err) {
			pause = PollInterval
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		pause = min(2*pause, PollInterval)
	}
}

// listAndWatch returns the error that has ended it, and records that in the store.
func listAndWatch(ctx context.Context, source Source, s *store) error {
	version, err := listAll(ctx, source, s)
	if err != nil {
		s.setError(fmt.Errorf("list %s: %w", s.kind(), err))
		return err
	}
	for err == nil {
		version, err = watchOnce(ctx, source, s, version)
	}
	if apierrors.IsForbidden(err) {
		s.setPolled(true)
		return err
	}
	s.setError(fmt.Errorf("watch %s: %w", s.kind(), err))
	return err
}

// listAll fills the store, and returns the version of the list.
func listAll(ctx context.Context, source Source, s *store) (string, error) {
	objects := map[client.ObjectKey]client.Object{}
	next := ""
	for {
		page := s.newList()
		if err := source.List(ctx, page, &s.scope, client.Limit(pageSize), client.Continue(next)); err != nil {
			return "", err
		}
		// Each object is copied out of its page, which it would otherwise keep in memory.
		err := meta.EachListItemWithAlloc(page, func(item runtime.Object) error {
			object := item.(client.Object)
			object.SetManagedFields(nil)
			objects[client.ObjectKeyFromObject(object)] = object
			return nil
		})
		if err != nil {
			return "", err
		}
		next = page.GetContinue()
		if next == "" {
			s.replace(objects)
			return page.GetResourceVersion(), nil
		}
	}
}

// watchOnce applies the changes after a version, and returns the last version that it has seen.
func watchOnce(ctx context.Context, source Source, s *store, version string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, watchDuration+PollInterval)
	defer cancel()
	options := s.scope
	options.Raw = &metav1.ListOptions{ResourceVersion: version, AllowWatchBookmarks: true, TimeoutSeconds: new(int64(watchDuration.Seconds()))}
	began := time.Now()
	changes, err := source.Watch(ctx, s.newList(), &options)
	if err != nil {
		return "", err
	}
	defer changes.Stop()
	s.setPolled(false)
	for {
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case event, open := <-changes.ResultChan():
			if !open && time.Since(began) < firstPause {
				return "", errWatchEnded
			}
			if !open {
				return version, nil
			}
			if event.Type == watch.Error {
				return "", apierrors.FromObject(event.Object)
			}
			version = apply(s, event)
		}
	}
}

// apply returns the version of the event.
func apply(s *store, event watch.Event) string {
	object := event.Object.(client.Object)
	switch event.Type {
	case watch.Added, watch.Modified:
		object.SetManagedFields(nil)
		s.put(object)
	case watch.Deleted:
		s.remove(object)
	}
	return object.GetResourceVersion()
}
