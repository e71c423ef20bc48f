// Package mirror keeps each VolumeMirror supplied with replicas, and its holder with attachments. It replaces
// replicas that stay away or must migrate, starts rebuilds, and fences a holder that is released. A failover does not need it:
// the holder records that by itself.
//
// A plan is the mirror with everything that belongs to it. Deciding changes only the plan's status, and the
// objects follow that status after it was written. So the next reconcile finishes one that was killed.
package mirror
