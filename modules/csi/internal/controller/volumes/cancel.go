package volumes

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// errClaimDeleted is a final answer. After any other, csi-provisioner repeats its call although the claim is gone.
var errClaimDeleted = refusal.Newf(refusal.ErrState, "its claim was deleted, so the copy is cancelled")

// cancelAbandonedCopy refuses a restore or clone whose claim was deleted, and deletes what has been copied.
// The existing volume may be nil. One that has all its data is handed out, and its reclaim policy decides on it.
func (p *Provisioner) cancelAbandonedCopy(ctx context.Context, want request.CreateVolume, existing v1alpha1.Slice) error {
	if want.Source == nil {
		return nil
	}
	if existing == nil {
		return checkStillWanted(ctx, p.store, want)
	}
	if !model.Of(existing).Filling() {
		return nil
	}
	reason := checkStillWanted(ctx, p.store, want)
	if !errors.Is(reason, errClaimDeleted) {
		return reason
	}
	if err := p.store.Delete(ctx, existing); err != nil {
		return refusal.AfterWithdrawal(reason, err)
	}
	return reason
}

// checkStillWanted returns errClaimDeleted if csi-provisioner makes the request for a claim that is gone.
func checkStillWanted(ctx context.Context, s *store.Store, want request.CreateVolume) error {
	if _, forClaim := store.ClaimUID(want.Name); !forClaim || want.RequestedBy == "" {
		return nil
	}
	claim, err := s.RequestingClaim(ctx, want.RequestedBy, want.Name)
	if err != nil {
		return err
	}
	if claim == nil {
		return errClaimDeleted
	}
	return nil
}
