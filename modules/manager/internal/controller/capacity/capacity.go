// Package capacity writes what the ledger knows to the objects: the reservations of NVMeDevices and
// StorageNodes, by which volumes are placed, and the free capacity of drives and nodes.
package capacity

import (
	"context"
	"errors"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/manager/internal/scheduler/ledger"
)

// Coalesce is how long a change that nobody waits for waits for others of the
// same drive, so that a burst of them costs one write.
const Coalesce = 500 * time.Millisecond

// workers is how many objects are written at once.
const workers = 4

// Request names an account, or else the RDMAStorageNode whose free capacity has changed.
type Request struct {
	Account ledger.Account
	Node    string
}

// Reconciler writes what differs.
type Reconciler struct {
	// Client reads from the cache.
	Client client.Client
	// Live reads from the API server, where absence must be certain.
	Live   client.Reader
	Ledger *ledger.Ledger
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return builder.TypedControllerManagedBy[Request](mgr).Named("capacity").
		WatchesRawSource(ledger.Source(r.Ledger, func(c ledger.Change) []Request { return requests(c.Accounts, c.Nodes) }, Coalesce)).
		WatchesRawSource(ledger.Source(r.Ledger, func(c ledger.Change) []Request { return requests(c.Reserve, nil) }, 0)).
		WithOptions(controller.TypedOptions[Request]{MaxConcurrentReconciles: workers}).
		Complete(r)
}

func requests(accounts []ledger.Account, nodes []string) (all []Request) {
	for _, id := range accounts {
		all = append(all, Request{Account: id})
	}
	for _, name := range nodes {
		all = append(all, Request{Node: name})
	}
	return all
}

// Reconcile brings one object up to date.
func (r *Reconciler) Reconcile(ctx context.Context, request Request) (reconcile.Result, error) {
	if request.Node != "" {
		return reconcile.Result{}, r.node(ctx, request.Node)
	}
	err := r.account(ctx, request.Account)
	if errors.Is(err, errBehind) {
		// A watch that restarts never reports what came and went meanwhile.
		return reconcile.Result{RequeueAfter: Coalesce}, nil
	}
	return reconcile.Result{}, err
}
