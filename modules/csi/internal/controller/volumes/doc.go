// Package volumes creates, copies, expands, modifies, lists and deletes volumes. Each of these jobs has one type.
// It writes the volume's object, and waits until distort-manager and distort-agent have carried that out.
//
// The caller holds the volume's lock for a call that changes the volume.
package volumes
