// Package images builds the images of manager, agent and CSI driver for users and
// the lab, and the bases on which goreleaser builds those of a release. A base has
// Debian packages, the user and the environment. The program is added as goreleaser's
// ko adds it, so that both kinds of image have the same files. An image holds no
// time and no host name, so that the same inputs give the same digest.
package images
