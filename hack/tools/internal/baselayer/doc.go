// Package baselayer builds the layer beneath a program in its image: Debian
// packages and their libraries. The packages are unpacked, not installed. That
// needs neither root nor an emulator, leaves no shell in the image, and gives
// the same bytes for the same packages.
package baselayer
