// Package kubectl is the command line of kubectl-distort: what an administrator asks of
// DISTORT, with that person's kubeconfig and rights. Without --apply it only reads.
package kubectl
