// Package node is the CSI Node service: it brings an exported volume from the
// fabric to a path, and back.
//
// Every RPC reads the same way: the request is parsed and checked into a plain
// struct (request.go), the volume is guarded, its stack does the work (package stack),
// and the error becomes a gRPC status in one place (errors.go).
package node
