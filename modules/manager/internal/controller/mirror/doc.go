// Package mirror keeps each VolumeMirror supplied with replicas, and its holder with attachments. It replaces
// replicas that stay away or must migrate, starts rebuilds, and fences a holder that is released. A failover does not
// need this package: the holder records a failover by itself.
//
// A reconcile has four steps:
//
//  1. It reads the mirror with everything that belongs to it (read.go). Package view answers questions about that.
//  2. Package plan decides, which changes only the status in memory. plan.Decide explains the order of its phases.
//  3. It writes the status (controller.go), and records events (events.go).
//  4. It makes the objects follow the written status. Package objects lists the changes, and effects.go carries them out.
//
// No object changes before the status asks for it, so the next reconcile finishes one that was killed.
// The packages view, plan and objects use no Kubernetes client.
package mirror
