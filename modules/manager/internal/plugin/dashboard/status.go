package dashboard

import (
	"time"

	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard/cache"
)

// maxIOErrors is how many nodes the page names when it cannot read their I/O.
const maxIOErrors = 3

// status says how far the data of the page can be trusted.
type status struct {
	Cluster   string `json:"cluster"`
	Namespace string `json:"namespace,omitempty"`
	// Time is that of the data. It is absent until the cluster has been read.
	Time  *time.Time `json:"time,omitempty"`
	Stale bool       `json:"stale"`
	// Error says why the data cannot be refreshed.
	Error string `json:"error,omitempty"`
	// Loading, Forbidden, Missing and Polled are those of cache.Status.
	Loading     []string `json:"loading,omitempty"`
	Forbidden   []string `json:"forbidden,omitempty"`
	Missing     []string `json:"missing,omitempty"`
	Polled      []string `json:"polled,omitempty"`
	PollSeconds float64  `json:"pollSeconds"`
	// IOErrors are the first reasons why I/O is missing, and MoreIOErrors counts the others.
	IOErrors     []string `json:"ioErrors,omitempty"`
	MoreIOErrors int      `json:"moreIOErrors,omitempty"`
}

func newStatus(cached cache.Status, ioErrors []string) status {
	named := min(len(ioErrors), maxIOErrors)
	return status{
		Loading: cached.Loading, Forbidden: cached.Forbidden, Missing: cached.Missing, Polled: cached.Polled,
		PollSeconds: cache.PollInterval.Seconds(), IOErrors: ioErrors[:named], MoreIOErrors: len(ioErrors) - named,
	}
}
