// Package images builds the images of manager, agent and CSI driver, for users,
// the lab and releases alike. An image is two layers, a base of Debian packages
// and the program. It holds no time and no host name, so that the same inputs
// give the same digest.
package images
