package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// CreateVolume creates the object of the request's name, or finds
// the one that an earlier call made, and waits until it is exported.
func (s *Server) CreateVolume(ctx context.Context, r *csi.CreateVolumeRequest) (*csi.CreateVolumeResponse, error) {
	want, err := request.ParseCreateVolume(r, s.defaults)
	if err != nil {
		return nil, toStatus(err)
	}
	if want.Shared && !s.sharedVolumes {
		return nil, toStatus(errSharingOff)
	}
	release, err := s.guard(want.ObjectName)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	p, err := s.provision(ctx, want, r.GetCapacityRange().GetLimitBytes())
	if err != nil {
		return nil, toStatus(fmt.Errorf("create volume %q: %w", want.Name, err))
	}
	domains, err := s.inventory.Promise(ctx, p, want.Topology)
	if err != nil {
		return nil, toStatus(err)
	}
	switch {
	case len(domains) == 0: // Kubernetes would take that for all of them
		return nil, toStatus(refusef(errNotYet, "no network domain reaches all replicas of volume %q; see spec.reachableFrom of their StorageNodes", want.Name))
	case !domains.Meet(want.Topology):
		return nil, toStatus(refusef(errConflict, "volume %q is reachable from the network domains %v, requested are %v", want.Name, domains, want.Topology.Requisite))
	}
	volume := s.described(p, domains)
	if want.Shared {
		volume.VolumeId = sharedHandleOf(p).String()
		shares{s}.warnOfPlainText(ctx, want)
	}
	volume.VolumeContext = want.Context.Encode()
	if want.Source != nil {
		volume.ContentSource = want.Source.Content
	}
	return &csi.CreateVolumeResponse{Volume: volume}, nil
}

func (s *Server) provision(ctx context.Context, want request.CreateVolume, limit int64) (v1alpha1.Slice, error) {
	if err := s.resolvePlacement(ctx, &want); err != nil {
		return nil, err
	}
	switch earlier, err := s.earlier(ctx, want); {
	case err != nil:
		return nil, err
	case earlier == nil && want.Source != nil:
		return s.createCopy(ctx, want, limit)
	default:
		return s.create(ctx, want, earlier)
	}
}

// earlier returns the volume that has the request's name, or nil. The kind of a copy's object does not follow
// from its request, so only the API server is believed that there is none.
func (s *Server) earlier(ctx context.Context, want request.CreateVolume) (v1alpha1.Slice, error) {
	reader := client.Reader(s.client)
	if want.Source != nil {
		reader = s.live
	}
	for _, f := range s.families {
		p := f.empty()
		if err := reader.Get(ctx, f.key(want.ObjectName), p); client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("read %s %s: %w", f.kind, want.ObjectName, err)
		} else if err == nil && !v1alpha1.Deleting(p) && !isOrigin(p) {
			return p, nil
		}
	}
	return nil, nil
}

// create creates the volume's object, unless an earlier one is given, and waits for it.
func (s *Server) create(ctx context.Context, want request.CreateVolume, p v1alpha1.Slice) (v1alpha1.Slice, error) {
	wanted, err := want.Object()
	if err != nil {
		return nil, err
	}
	if m := model.Of(wanted).Mirror; m != nil && p == nil {
		m.Spec.Authentication = s.authentication
		if m.Spec.InitialReplicas, err = s.inventory.Degraded(ctx, want); err != nil {
			return nil, err
		}
	}
	f := s.family(cmp.Or(p, wanted).GetReference().Kind)
	sub := f.volumes.Subscribe(f.key(want.ObjectName))
	defer sub.Close()
	if p == nil {
		if p, err = s.getOrCreate(ctx, sub, f, wanted); err != nil {
			return nil, err
		}
	}
	if p.GetRequestFingerprint() != wanted.GetRequestFingerprint() {
		return nil, refusef(errConflict, "%s %s was requested with other parameters, capabilities or size (%s; now %s)",
			f.kind, p.GetName(), summary(p), summary(wanted))
	}
	latest := p
	patience, cancel := untilAnswer(ctx, want)
	defer cancel()
	ready, err := sub.Until(patience, await.Present(p.GetUID(), func(p v1alpha1.Slice) (bool, error) {
		latest = p
		return provisioned(p)
	}))
	switch {
	case (errors.Is(err, errNoCapacity) || errors.Is(err, errFailed)) && v1alpha1.MayHoldData(latest) && !model.Of(latest).Filling():
		// This volume was handed out before and may hold data.
		return nil, refusef(errNotYet, "volume exists and is not healthy: %v", err)
	case errors.Is(err, errNoCapacity), errors.Is(err, errFailed):
		return nil, s.withdraw(ctx, sub, latest, err)
	case errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("%s: %w", progress(latest), err)
	case err != nil:
		return nil, err
	}
	if m := model.Of(ready).Mirror; m != nil && m.Spec.InitialReplicas > 0 {
		s.warn(ctx, claimOf(want), v1alpha1.ReasonDegraded, fmt.Sprintf(
			"The volume was created with %d of its %d replicas, because a storage node is down. The others are added when it is back", m.Spec.InitialReplicas, m.Spec.Replicas))
	}
	if c := want.Context.Connection; isMirror(ready) && (c.FailsFast() || !c.WaitsForever()) {
		s.warn(ctx, claimOf(want), "TimeoutsIgnored", "The volume was copied to another drive or pool, so its I/O waits in an outage, whatever its class says")
	}
	return ready, nil
}

// untilAnswer leaves a copy, which may take many calls, the time to say how far it has come.
func untilAnswer(ctx context.Context, want request.CreateVolume) (context.Context, context.CancelFunc) {
	if deadline, _ := ctx.Deadline(); want.Source != nil && time.Until(deadline) > 10*answerMargin {
		return withAnswerMargin(ctx)
	}
	return ctx, func() {}
}

func claimOf(want request.CreateVolume) requester {
	return requester{"v1", "PersistentVolumeClaim", want.RequestedBy}
}

// summary is what distinguishes two requests of one name in a message.
func summary(v v1alpha1.Slice) string {
	return fmt.Sprintf("%d bytes %s %s %s over %s", v.GetSize(), v.GetAccessMode(), v.GetAccessType(), v.GetFilesystem(), v.GetTransport())
}

// getOrCreate returns the object of the wanted one's name, made now or before. It is
// durable before anything else happens, so that whoever asks again finds it.
func (s *Server) getOrCreate(ctx context.Context, sub *await.Subscription[v1alpha1.Slice], f *family, wanted v1alpha1.Slice) (v1alpha1.Slice, error) {
	key := f.key(wanted.GetName())
	for {
		p, cached := f.empty(), true
		err := s.client.Get(ctx, key, p)
		if apierrors.IsNotFound(err) {
			p = copyOf(wanted)
			p.SetNamespace(key.Namespace)
			p.SetFinalizers([]string{v1alpha1.SliceFinalizer})
			telemetry.Mark(ctx, p)
			s.protection.Protect(p)
			if err = s.client.Create(ctx, p); apierrors.IsAlreadyExists(err) {
				// The cache is behind, or another replica was faster.
				p, cached = f.empty(), false
				if err = s.live.Get(ctx, key, p); apierrors.IsNotFound(err) {
					return nil, refusef(errBusy, "%s %s is being created and deleted", f.kind, name(key))
				}
			}
		}
		if err != nil {
			return nil, fmt.Errorf("create %s %s: %w", f.kind, name(key), err)
		}
		if !v1alpha1.Deleting(p) {
			return p, nil
		}
		// An earlier volume of this name goes first; it is another volume.
		if _, err := sub.Until(ctx, await.Gone[v1alpha1.Slice](p.GetUID(), cached)); err != nil {
			return nil, fmt.Errorf("an earlier %s %s is still being deleted (%s): %w", f.kind, name(key), progress(p), err)
		}
	}
}

// withdraw takes a request back that cannot be met, before the caller is told
// so: it will not ask again, or ask for another place, and nobody would ever
// delete what is placed later. A volume that
// was ever created is not touched.
func (s *Server) withdraw(ctx context.Context, sub *await.Subscription[v1alpha1.Slice], p v1alpha1.Slice, reason error) error {
	if err := s.remove(ctx, p); err != nil {
		return refusef(errBusy, "%v; the request could not be withdrawn yet: %v", reason, err)
	}
	if _, err := sub.Until(ctx, await.Gone[v1alpha1.Slice](p.GetUID(), true)); err != nil {
		return refusef(errBusy, "%v; the request is still being withdrawn: %v", reason, err)
	}
	return reason
}
