// Package nodeguard keeps drains and autoscalers from taking a storage node that volumes need. To both of them
// such a node looks empty, since it runs only pods of DaemonSets.
package nodeguard
