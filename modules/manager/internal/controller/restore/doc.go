// Package restore makes objects survive a backup, which drops UID and status. It writes each volume's
// and snapshot's handle into an annotation, takes a missing one from the PersistentVolume, and deletes
// the attachments that come back with a restored volume. It also follows the claim of each volume, and
// replaces the deleted volumes that snapshots need and backups skip.
package restore
