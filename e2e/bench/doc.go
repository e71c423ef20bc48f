// Package bench measures what the control plane costs: CreateVolume,
// ControllerPublishVolume, ControllerUnpublishVolume and DeleteVolume of the three
// programs against a real kube-apiserver and etcd, with storage that answers at once
// (modules/agent/internal/agenttest/instant).
//
// In the same run, in turns, it measures two baselines: the same writes of the same
// objects by parties that do nothing else, woken by watches, and the same with a caller
// that polls each second, as other drivers do. What counts are the ratios: times are
// those of the machine.
//
// `make bench` writes docs/performance.md. Without -measure the package tests the counts alone.
package bench
