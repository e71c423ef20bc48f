// Package refusal has the kinds of errors with which the Controller service refuses a call, and their gRPC codes.
package refusal

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// These errors say what is wrong apart from the request itself.
var (
	// ErrBusy means that the volume has another operation, or has just been changed under
	// this one. The same call may succeed when it is repeated.
	ErrBusy = errors.New("busy")
	// ErrNotFound means that there is no such volume, snapshot or node.
	ErrNotFound = errors.New("not found")
	// ErrConflict means that the name is taken by an object that does not suit the request.
	ErrConflict = errors.New("already exists")
	// ErrState means that somebody must do something else first.
	ErrState = errors.New("refused in this state")
	// ErrNoCapacity means that nothing was changed, since there is no capacity for it.
	ErrNoCapacity = errors.New("no capacity")
	// ErrNoCapacityToExpand is ErrNoCapacity for an expansion. external-resizer takes
	// ResourceExhausted for "still going on" and never tries a corrected, smaller size.
	// After OutOfRange it does.
	ErrNoCapacityToExpand = errors.New("no capacity")
	// ErrFailed means that an administrator must act.
	ErrFailed = errors.New("failed")
	// ErrNotYet means that something which the call needs is not there now.
	ErrNotYet = errors.New("not available yet")
)

// ErrSharingOff refuses a shared volume when distort-manager runs no NFS servers.
var ErrSharingOff = Newf(ErrState, "access mode %s with a filesystem on a block class needs an NFS server, which is a privileged pod: "+
	"set the chart's value sharedVolumes.enabled to true", v1alpha1.ReadWriteMany)

// Newf returns an error of a kind, which is one of the errors of this package or of package request.
func Newf(kind error, format string, args ...any) error {
	return fmt.Errorf("%w: %w", kind, fmt.Errorf(format, args...))
}

// AfterWithdrawal returns the error of a request that has failed for good, given the result of deleting its objects.
// While the objects are still there, the caller must come back.
func AfterWithdrawal(failure, deletion error) error {
	if deletion != nil {
		return Newf(ErrBusy, "%v; the request could not be withdrawn yet: %v", failure, deletion)
	}
	return failure
}

// Code returns the gRPC code of an error. It is careful with codes that a CO takes for final: after such a code,
// external-provisioner believes that no volume was created. Only errors that leave nothing behind may have them.
func Code(err error) codes.Code {
	is := func(target error) bool { return errors.Is(err, target) }
	switch {
	case is(context.DeadlineExceeded):
		return codes.DeadlineExceeded
	case is(context.Canceled):
		return codes.Canceled
	case is(request.ErrInvalid):
		return codes.InvalidArgument
	case is(request.ErrOutOfRange), is(ErrNoCapacityToExpand):
		return codes.OutOfRange
	case is(request.ErrNoVolume), is(request.ErrNoSnapshot), is(ErrNotFound):
		return codes.NotFound
	case is(ErrBusy), is(await.ErrVanished), is(request.ErrBadToken):
		return codes.Aborted
	case is(ErrConflict):
		return codes.AlreadyExists
	case is(ErrState), is(ErrFailed):
		return codes.FailedPrecondition
	case is(ErrNoCapacity):
		return codes.ResourceExhausted
	case apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
		// The API server refused the object, so there is none.
		return codes.Internal
	}
	// A request that got no answer may have been carried out.
	return codes.Unavailable
}
