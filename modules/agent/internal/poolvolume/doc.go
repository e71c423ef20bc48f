// Package poolvolume reconciles the Volumes that this node owns: it makes the zvol or
// filesystem, empty or of a snapshot or another volume, or adopts one that is there;
// exports it over NVMe-oF or NFS; and reports all of that in one status patch. A deletion
// is the reverse. It is to pools what package partition is to drives, and keeps to the
// same rules: the world is looked at first, and the only fact believed from status is the
// identity of the dataset. Once that is recorded, a dataset that is not there is data
// loss, and nothing is made in its place.
package poolvolume
