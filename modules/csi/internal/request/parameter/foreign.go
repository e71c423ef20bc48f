package parameter

import (
	"strings"
)

// noEquivalent is the advice for a setting that DISTORT does not have.
const noEquivalent = "remove (DISTORT has no such setting)"

// linstorPrefix may stand before the keys of LINSTOR.
const linstorPrefix = "linstor.csi.linbit.com/"

// equivalents has the advice for parameters of Mayastor, Longhorn and LINSTOR. They are no aliases, since their
// values or their meanings differ from ours.
var equivalents = map[string][]string{
	"use replicas":                             {"autoPlace", "placementCount"},
	"use transport, which is tcp or rdma":      {"protocol"},
	"use keep-alive-tmo":                       {"ioTimeout"},
	"use replace-replica-after, as in 30m":     {"staleReplicaTimeout"},
	"use prefer-pod-node":                      {"local", "allowRemoteVolumeAccess"},
	"use prefer-pod-node and follow-pod-after": {"dataLocality"},
	"use volume-manager lvm-thin":              {"thin"},
	"use drive-selector, or pool for ZFS":      {"storagePool", "poolAffinityTopologyLabel", "poolHasTopologyKey"},
	"use node-selector":                        {"nodeList", "replicasOnSame", "nodeAffinityTopologyLabel", "nodeHasTopologyKey"},
	"use failure-domain":                       {"replicasOnDifferent", "nodeSpreadTopologyKey", "replicaZoneSoftAntiAffinity"},
	"use spread":                               {"stsAffinityGroup"},
	"use mkfs-options":                         {"mkfsParams", "fsOpts", "formatOptions"},
	"use encrypted":                            {"encryption"},
	"use the class's mountOptions":             {"mountOpts", "nfsOptions"},
	"use the claim's dataSource":               {"fromBackup"},
	noEquivalent: {
		"backingImage", "backupTargetName", "cloneFsIdAsVolumeId", "dataEngine", "disableRevisionCounter", "disklessOnRemaining", "freezeFilesystemForSnapshot",
		"layerList", "maxSnapshots", "migratable", "placementPolicy", "recurringJobSelector", "recurringJobs", "replicaAutoBalance",
		"replicaDiskSoftAntiAffinity", "replicaSoftAntiAffinity", "resourceGroup", "unmapMarkSnapChainRemoved", "usePvcName",
	},
}

// Equivalent says what to write in the place of another driver's parameter. It is empty for any other key.
func Equivalent(key string) string {
	for advice, keys := range equivalents {
		if among(keys, strings.TrimPrefix(key, linstorPrefix)) {
			return advice
		}
	}
	if strings.Contains(key, linstorPrefix) || strings.HasPrefix(key, "DrbdOptions/") {
		return noEquivalent
	}
	return ""
}
