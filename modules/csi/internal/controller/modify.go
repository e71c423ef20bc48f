package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// ControllerModifyVolume changes ZFS's compression or SPDK's rate limits, and waits until
// distort-agent has read them back. It also records other limits for the node, and another number of replicas. What cannot
// change is refused, never passed over. A value that ZFS does not take is withdrawn, so
// that it does not happen later, unasked.
func (s *Server) ControllerModifyVolume(ctx context.Context, r *csi.ControllerModifyVolumeRequest) (*csi.ControllerModifyVolumeResponse, error) {
	want, err := request.ParseModify(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.guard(want.Volume.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	if err := s.modify(ctx, want); err != nil {
		return nil, toStatus(fmt.Errorf("modify volume %s: %w", want.Volume, err))
	}
	return &csi.ControllerModifyVolumeResponse{}, nil
}

// modify takes one step after the other, each of them decided by the object alone, as
// expand does.
func (s *Server) modify(ctx context.Context, want request.Modify) error {
	p, err := s.existingVolume(ctx, want.Volume)
	if err != nil {
		return err
	}
	all, badAttribute := want.Attributes(p)
	wanted := all.Attributes
	replicas, badReplicas := want.Replicas(p)
	if err = cmp.Or(badAttribute, badReplicas, modifiable(p)); err == nil {
		p, err = s.setReplicas(ctx, p, replicas)
	}
	if err != nil {
		return err
	}
	sub := s.subscribe(p)
	defer sub.Close()
	for err == nil {
		if err := modifiable(p); err != nil {
			return err
		}
		switch actual, refusal := p.GetActualAttributes(), modifyRefusal(p); {
		case p.GetAttributes() != wanted:
			p, err = s.setAttributes(ctx, p, wanted)
		case actual == wanted && v1alpha1.IOLimitsOf(p) != all.IOLimits:
			p, err = s.change(ctx, p, "change the limits of "+p.GetName(), func(changed v1alpha1.Slice) { v1alpha1.SetIOLimits(changed, all.IOLimits) })
		case actual == wanted:
			return nil
		case refusal != nil:
			if p, err = s.setAttributes(ctx, p, actual); err == nil && p.GetAttributes() == actual {
				return refusal
			}
		default:
			p, err = modified(ctx, sub, p)
		}
	}
	return err
}

// modifiable refuses what no change can help, before anything is changed.
func modifiable(p v1alpha1.Slice) error {
	if v1alpha1.Deleting(p) {
		return refusef(errState, "the volume is being deleted")
	}
	if p.IsImported() {
		return refusef(errState, "the volume was imported: its properties are those of whoever created it")
	}
	return nil
}

// setAttributes writes those that the volume shall have.
func (s *Server) setAttributes(ctx context.Context, p v1alpha1.Slice, a v1alpha1.Attributes) (v1alpha1.Slice, error) {
	what := fmt.Sprintf("change the attributes of %s %s", p.GetReference().Kind, p.GetName())
	return s.change(ctx, p, what, func(changed v1alpha1.Slice) { changed.SetAttributes(a) })
}

// modified waits until the volume has the attributes that were asked for, or
// distort-agent has refused them.
func modified(ctx context.Context, sub *await.Subscription[v1alpha1.Slice], asked v1alpha1.Slice) (v1alpha1.Slice, error) {
	latest := asked
	p, err := sub.Until(ctx, await.Present(asked.GetUID(), func(p v1alpha1.Slice) (bool, error) {
		if p.GetGeneration() < asked.GetGeneration() {
			return false, nil // the cache is behind
		}
		latest = p
		if err := modifiable(p); err != nil {
			return false, err
		}
		if p.GetAttributes() != asked.GetAttributes() {
			return false, refusef(errBusy, "another call has asked for other attributes meanwhile")
		}
		return p.GetActualAttributes() == p.GetAttributes() || modifyRefusal(p) != nil, nil
	}))
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("%s: %w", modification(latest), err)
	}
	return p, err
}

// modifyRefusal is distort-agent's final answer to what the spec now asks for; nil as
// long as there is none. It is request.ErrInvalid, the answer to parameters that a
// volume does not support (CSI spec, ControllerModifyVolume Errors).
func modifyRefusal(p v1alpha1.Slice) error {
	c := meta.FindStatusCondition(p.GetConditions(), v1alpha1.ConditionModified)
	if c == nil || c.Status != metav1.ConditionFalse || c.Reason != v1alpha1.ReasonModifyRefused || c.ObservedGeneration != p.GetGeneration() {
		return nil
	}
	return refusef(request.ErrInvalid, "%s", c.Message)
}

// modification says what a volume waits for that is to have other attributes.
func modification(p v1alpha1.Slice) string {
	if c := meta.FindStatusCondition(p.GetConditions(), v1alpha1.ConditionModified); c != nil && c.ObservedGeneration == p.GetGeneration() {
		return describe(c)
	}
	return awaitingAgent("its attributes are not read back yet", p.GetTargetNode())
}
