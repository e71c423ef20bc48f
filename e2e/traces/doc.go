// Package traces proves that the three programs make one trace of each phase of a
// volume's life, and that distort-manager places what distort-csi promises.
//
// They run as processes of their own (package programs), and export to a real receiver.
// Nothing joins their spans but what the product itself leaves on the objects.
// distort-csi on a node needs a kernel, so the tests record failovers and rebuilds in its
// place. Its own spans are tested in modules/csi/internal/node and its package mirror.
package traces
