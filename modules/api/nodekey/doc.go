// Package nodekey gives the two nodes of an attachment secrets that nobody else can compute.
//
// Each node has an X25519 key in a file, and publishes the public half. Both ends derive the secrets
// of an attachment from their own private key, the other's public key and the attachment's ID. So no
// secret is stored in an object or travels, not even sealed, and a node that has restarted derives the
// same ones again.
package nodekey
