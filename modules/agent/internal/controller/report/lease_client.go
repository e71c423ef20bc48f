package report

import (
	"fmt"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// NewLeaseClient returns a client for the Heartbeat, with a connection of its own.
//
// It speaks HTTP/1.1, where a request that times out closes its connection, so the next renewal
// can reach another API server. With HTTP/2, client-go keeps sending to an API server that has
// gone silent until a ping fails, which by default takes as long as the Lease lasts.
func NewLeaseClient(config *rest.Config, options client.Options) (client.Client, error) {
	config = rest.CopyConfig(config)
	config.NextProtos = []string{"http/1.1"}
	c, err := client.New(config, options)
	if err != nil {
		return nil, fmt.Errorf("create the client for the node's Lease: %w", err)
	}
	return c, nil
}
