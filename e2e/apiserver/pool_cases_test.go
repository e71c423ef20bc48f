package apiserver

import (
	"strconv"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

type (
	aStorageNode = v1alpha1.StorageNode
	aVolume      = v1alpha1.Volume
	aSnapshot    = v1alpha1.Snapshot
	aImport      = v1alpha1.VolumeImport
)

const (
	typeRule   = "type filesystem needs transport nfs, and type block needs nvme-tcp or nvme-rdma"
	exportRule = "nfsExport must be set for type filesystem and absent for block"
	inUseRule  = "a pool that holds volumes (status.pools[].inUse) must stay declared"
	cidrRule   = "must be an IPv4 or IPv6 network such as 10.0.0.0/24"
)

// usedStorageNode has volumes on its first pool.
func usedStorageNode() *aStorageNode {
	n := storageNode()
	n.Status.Pools = []v1alpha1.PoolStatus{{GUID: n.Spec.AuthoritativePoolGUIDs[0], InUse: true}}
	return n
}

// serveOn gives a StorageNode these endpoints for NFS.
func serveOn(hosts ...string) func(*aStorageNode) {
	return func(n *aStorageNode) {
		for _, host := range hosts {
			n.Spec.Endpoints = append(n.Spec.Endpoints, v1alpha1.EndpointHost{Protocol: v1alpha1.ProtocolNFS, Host: host})
		}
	}
}

func storageNodeRefusals() []refusal {
	guids := func(n int) []v1alpha1.PoolGUID {
		all := make([]v1alpha1.PoolGUID, n)
		for i := range all {
			all[i] = v1alpha1.PoolGUID(strconv.Itoa(i + 1))
		}
		return all
	}
	return []refusal{
		keep("spec", "networkDomain is immutable", storageNode, func(n *aStorageNode) { n.Spec.NetworkDomain = "rack-2" }),
		refuse("a cordon of another pool", "spec", "every GUID of cordonedPoolGUIDs must be in authoritativePoolGUIDs", storageNode, func(n *aStorageNode) { n.Spec.CordonedPoolGUIDs = []v1alpha1.PoolGUID{"7"} }),
		keepWithStatus("spec.authoritativePoolGUIDs", inUseRule, usedStorageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs = []v1alpha1.PoolGUID{"7"} }),
		keepWithStatus("spec.authoritativePoolGUIDs", inUseRule, usedStorageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs = nil }),
		refuse("GUID 0", "spec.authoritativePoolGUIDs[0]", "should match", storageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs[0] = "0" }),
		refuse("GUID with a leading zero", "spec.authoritativePoolGUIDs[0]", "should match", storageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs[0] = "01" }),
		refuse("the same GUID twice", "spec.authoritativePoolGUIDs[1]", "Duplicate value", storageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs = []v1alpha1.PoolGUID{"1", "1"} }),
		refuse("33 GUIDs", "spec.authoritativePoolGUIDs", "must have at most 32 items", storageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs = guids(33) }),
		refuse("domain that is no label value", "spec.networkDomain", "should match", storageNode, func(n *aStorageNode) { n.Spec.NetworkDomain = "a/b" }),
		refuse("further domain that is no label value", "spec.reachableFrom[1]", "should match", storageNode, func(n *aStorageNode) { n.Spec.ReachableFrom = []v1alpha1.DomainName{"a", "b c"} }),
		refuse("the same further domain twice", "spec.reachableFrom[1]", "Duplicate value", storageNode, func(n *aStorageNode) { n.Spec.ReachableFrom = []v1alpha1.DomainName{"a", "a"} }),
		refuse("endpoint with a port", "spec.endpoints[0].host", "host a.example:4420 must be an IP address or a DNS name", storageNode, serveOn("a.example:4420")),
		refuse("endpoint in brackets", "spec.endpoints[0].host", "must be an IP address or a DNS name, without a port, brackets or a scheme", storageNode, serveOn("[fd00::1]")),
		refuse("endpoint that is nearly an address", "spec.endpoints[3].host", "host 10.0.0.256 must be", storageNode, serveOn("fd00::1", "10.0.0.1", "A-1.example.", "10.0.0.256")),
		refuse("no domain", "spec.networkDomain", "should be at least 1 chars long", storageNode, func(n *aStorageNode) { n.Spec.NetworkDomain = "" }),
	}
}

func volumeRefusals() []refusal {
	const (
		setTogether = "ownerNode, poolGUID and networkDomain are set together"
		setOnce     = "ownerNode, poolGUID and networkDomain are immutable once set"
		fingerprint = "requestFingerprint must be set for provenance Dynamic and absent for Imported"
		adoption    = "provenance Imported needs adopts and capacity 0, and Dynamic neither"
	)
	restored := func() *aVolume {
		v := blockVolume()
		v.Spec.SourceSnapshot = &v1alpha1.SnapshotReference{Name: "s", UID: uidA}
		return v
	}
	cloned := func() *aVolume {
		v := blockVolume()
		v.Spec.SourceVolume = ptr.To(volumeRef())
		return v
	}
	toNFS := func(v *aVolume) {
		v.Spec.Type, v.Spec.Transport, v.Spec.FSType, v.Spec.VolBlockSize = v1alpha1.VolumeFilesystem, v1alpha1.ProtocolNFS, "", 0
		v.Spec.NFSExport = nfsExport()
	}
	return []refusal{
		keep("spec.capacity", "capacity may only grow, or go back to no less than status.actualCapacity", blockVolume, func(v *aVolume) { v.Spec.Capacity-- }),
		keep("spec", "accessMode is immutable", blockVolume, func(v *aVolume) { v.Spec.AccessMode = v1alpha1.ReadWriteOncePod }),
		refuse("filesystem on a block device with two writers", "spec", "accessMode ReadWriteMany of a block volume needs no fsType: a filesystem on a block device has one writer", blockVolume, func(v *aVolume) {
			v.Spec.AccessMode, v.Spec.FSType = v1alpha1.ReadWriteMany, v1alpha1.Ext4
		}),
		keep("spec", "type is immutable", blockVolume, toNFS),
		keep("spec", "transport is immutable", blockVolume, func(v *aVolume) { v.Spec.Transport = v1alpha1.ProtocolNVMeRDMA }),
		keep("spec", "fsType is immutable", blockVolume, func(v *aVolume) { v.Spec.FSType = v1alpha1.Ext4 }),
		keep("spec", "recordSize is immutable", nfsVolume, func(v *aVolume) { v.Spec.RecordSize = 16384 }),
		keep("spec", "thin is immutable", blockVolume, func(v *aVolume) { v.Spec.Thin = true }),
		keep("spec", "volBlockSize is immutable", blockVolume, func(v *aVolume) { v.Spec.VolBlockSize = 0 }),
		keep("spec", "provenance is immutable", blockVolume, func(v *aVolume) {
			v.Spec.Provenance, v.Spec.RequestFingerprint = v1alpha1.ProvenanceImported, ""
		}),
		keep("spec", "pool is immutable", blockVolume, func(v *aVolume) { v.Spec.Pool = "tank" }),
		keep("spec", "encryption is immutable", blockVolume, func(v *aVolume) { v.Spec.Encryption = &v1alpha1.Encryption{SecretName: "key"} }),
		keep("spec", "adopts is immutable", importedVolume, func(v *aVolume) { v.Spec.Adopts.Dataset = "other" }),
		refuse("imported with a size", "spec", adoption, importedVolume, func(v *aVolume) { v.Spec.Capacity = mib }),
		refuse("dynamic without a size", "spec", adoption, blockVolume, func(v *aVolume) { v.Spec.Capacity = 0 }),
		keep("spec", "sourceSnapshot is immutable", restored, func(v *aVolume) { v.Spec.SourceSnapshot = nil }),
		keep("spec", "sourceVolume is immutable", cloned, func(v *aVolume) { v.Spec.SourceVolume.UID = uidA }),
		keep("spec", "topology is immutable", blockVolume, func(v *aVolume) {
			v.Spec.Topology = &v1alpha1.TopologyRequirement{Requisite: []v1alpha1.DomainName{"rack-1"}}
		}),
		keep("spec", "requestFingerprint is immutable", blockVolume, func(v *aVolume) { v.Spec.RequestFingerprint = fingerprintB }),
		keep("spec", setOnce, placedVolume, func(v *aVolume) { v.Spec.OwnerNode = "storage-b" }),
		keep("spec", setOnce, placedVolume, func(v *aVolume) { v.Spec.PoolGUID = "2" }),
		keep("spec", setOnce, placedVolume, func(v *aVolume) { v.Spec.NetworkDomain = "rack-2" }),
		keep("spec", setOnce, placedVolume, func(v *aVolume) { v.Spec.OwnerNode, v.Spec.PoolGUID, v.Spec.NetworkDomain = "", "", "" }),
		refuse("owner without pool", "spec", setTogether, placedVolume, func(v *aVolume) { v.Spec.PoolGUID = "" }),
		refuse("owner without domain", "spec", setTogether, placedVolume, func(v *aVolume) { v.Spec.NetworkDomain = "" }),
		refuse("block over NFS", "spec", typeRule, blockVolume, func(v *aVolume) { v.Spec.Transport = v1alpha1.ProtocolNFS }),
		refuse("filesystem over NVMe", "spec", typeRule, nfsVolume, func(v *aVolume) { v.Spec.Transport = v1alpha1.ProtocolNVMeTCP }),
		refuse("filesystem without export", "spec", exportRule, nfsVolume, func(v *aVolume) { v.Spec.NFSExport = nil }),
		refuse("block with export", "spec", exportRule, blockVolume, func(v *aVolume) { v.Spec.NFSExport = nfsExport() }),
		refuse("filesystem with fsType", "spec", "fsType and volBlockSize need type block", nfsVolume, func(v *aVolume) { v.Spec.FSType = v1alpha1.Ext4 }),
		refuse("block with recordSize", "spec", "recordSize needs type filesystem", blockVolume, func(v *aVolume) { v.Spec.RecordSize = 16384 }),
		refuse("filesystem with volBlockSize", "spec", "fsType and volBlockSize need type block", nfsVolume, func(v *aVolume) { v.Spec.VolBlockSize = 4096 }),
		refuse("two sources", "spec", "at most one of sourceSnapshot and sourceVolume may be set", restored, func(v *aVolume) { v.Spec.SourceVolume = ptr.To(volumeRef()) }),
		refuse("a source with namespace", "spec.sourceVolume", namespaceRule, cloned, func(v *aVolume) { v.Spec.SourceVolume.Namespace = "default" }),
		refuse("a shared source", "spec.sourceVolume", sourceKindRule, cloned, func(v *aVolume) { share(v.Spec.SourceVolume) }),
		refuse("dynamic without fingerprint", "spec", fingerprint, blockVolume, func(v *aVolume) { v.Spec.RequestFingerprint = "" }),
		refuse("imported with fingerprint", "spec", fingerprint, blockVolume, func(v *aVolume) { v.Spec.Provenance = v1alpha1.ProvenanceImported }),
		refuse("an address that is no network", "spec.nfsExport.cidrs[0]", cidrRule, nfsVolume, func(v *aVolume) { v.Spec.NFSExport.CIDRs[0] = "10.0.0.1" }),
		refuse("an export to nobody", "spec.nfsExport.cidrs", "should have at least 1 items", nfsVolume, func(v *aVolume) { v.Spec.NFSExport.CIDRs = []string{} }),
		refuse("a block size that is no power of two", "spec.volBlockSize", "Unsupported value", blockVolume, func(v *aVolume) { v.Spec.VolBlockSize = 5000 }),
		refuse("unknown compression", "spec.compression", "should match", blockVolume, func(v *aVolume) { v.Spec.Compression = "zstd-20" }),
	}
}

func snapshotRefusals() []refusal {
	const immutable = "the spec of a snapshot is immutable"
	return []refusal{
		keep("spec", immutable, snapshot, func(s *aSnapshot) { s.Spec.Source.UID = uidA }),
		keep("spec", immutable, snapshot, func(s *aSnapshot) { s.Spec.NodeName = "storage-b" }),
		keep("spec", immutable, snapshot, func(s *aSnapshot) { s.Spec.MovedFrom, s.Spec.NodeName = "storage-c", "storage-b" }),
		keep("spec", immutable, snapshot, func(s *aSnapshot) { s.Spec.RequestFingerprint = fingerprintB }),
		refuse("a partition without namespace", "spec.source", namespaceRule, snapshot, func(s *aSnapshot) { s.Spec.Source.Kind = v1alpha1.KindNVMePartition }),
		refuse("an unknown kind of source", "spec.source.kind", "Unsupported value", snapshot, func(s *aSnapshot) { s.Spec.Source.Kind = "PersistentVolume" }),
		refuse("a shared source", "spec.source", sourceKindRule, snapshot, func(s *aSnapshot) { share(&s.Spec.Source) }),
	}
}

func importRefusals() []refusal {
	const immutable = "ownerNode, poolGUID, dataset, type and transport are immutable"
	return []refusal{
		keep("spec", immutable, blockImport, func(i *aImport) { i.Spec.OwnerNode = "storage-b" }),
		keep("spec", immutable, blockImport, func(i *aImport) { i.Spec.PoolGUID = "2" }),
		keep("spec", immutable, blockImport, func(i *aImport) { i.Spec.Dataset = "vms/disk-2" }),
		keep("spec", immutable, blockImport, func(i *aImport) { i.Spec.Transport = v1alpha1.ProtocolNVMeRDMA }),
		keep("spec", immutable, blockImport, func(i *aImport) {
			i.Spec.Type, i.Spec.Transport, i.Spec.NFSExport = v1alpha1.VolumeFilesystem, v1alpha1.ProtocolNFS, nfsExport()
		}),
		keep("spec", "fsType is immutable", blockImport, func(i *aImport) { i.Spec.FSType = v1alpha1.XFS }),
		keep("spec", "encryption is immutable", blockImport, func(i *aImport) { i.Spec.Encryption = &v1alpha1.Encryption{SecretName: "key"} }),
		keep("spec", "accessMode is immutable", blockImport, func(i *aImport) { i.Spec.AccessMode = v1alpha1.ReadWriteMany }),
		refuse("a filesystem for many", "spec", "fsType needs type block and an accessMode of one node", blockImport, func(i *aImport) {
			i.Spec.FSType, i.Spec.AccessMode = v1alpha1.XFS, v1alpha1.ReadOnlyMany
		}),
		keep("spec", "nfsExport is immutable", nfsImport, func(i *aImport) { i.Spec.NFSExport.CIDRs = []string{"10.1.0.0/24"} }),
		refuse("block over NFS", "spec", typeRule, blockImport, func(i *aImport) { i.Spec.Transport = v1alpha1.ProtocolNFS }),
		refuse("filesystem without export", "spec", exportRule, nfsImport, func(i *aImport) { i.Spec.NFSExport = nil }),
		refuse("an address that is no network", "spec.nfsExport.cidrs[1]", cidrRule, nfsImport, func(i *aImport) { i.Spec.NFSExport.CIDRs[1] = "fd00::1" }),
		refuse("a dataset above the pool", "spec.dataset", "should match", blockImport, func(i *aImport) { i.Spec.Dataset = "../other" }),
		refuse("a dataset that is an option", "spec.dataset", "should match", blockImport, func(i *aImport) { i.Spec.Dataset = "-r" }),
		refuse("a snapshot", "spec.dataset", "should match", blockImport, func(i *aImport) { i.Spec.Dataset = "vms/disk@snap" }),
	}
}

func poolAcceptances() []acceptance {
	return []acceptance{
		allow("another pool", usedStorageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs = append(n.Spec.AuthoritativePoolGUIDs, "7") }),
		allow("the removal of unused pools", storageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs = nil }),
		accept("one pool", storageNode),
		accept("drives alone", storageNode, func(n *aStorageNode) { n.Spec.AuthoritativePoolGUIDs = nil }),
		allow("disabled", storageNode, func(n *aStorageNode) { n.Spec.Enabled = ptr.To(false) }),
		accept("block", blockVolume),
		accept("block over rdma, raw", blockVolume, func(v *aVolume) { v.Spec.Transport, v.Spec.FSType = v1alpha1.ProtocolNVMeRDMA, "" }),
		accept("filesystem", nfsVolume),
		accept("restored", blockVolume, func(v *aVolume) { v.Spec.SourceSnapshot = &v1alpha1.SnapshotReference{Name: "s", UID: uidA} }),
		accept("cloned", blockVolume, func(v *aVolume) { v.Spec.SourceVolume = ptr.To(volumeRef()) }),
		accept("imported", importedVolume),
		allow("placed once", blockVolume, placeVolume),
		allow("moved", placedVolume, func(v *aVolume) { v.Spec.MovedFrom, v.Spec.OwnerNode = v.Spec.OwnerNode, "storage-b" }),
		allow("moved", snapshot, func(s *aSnapshot) { s.Spec.MovedFrom, s.Spec.NodeName = s.Spec.NodeName, "storage-b" }),
		allow("moved", blockImport, func(i *aImport) { i.Spec.MovedFrom, i.Spec.OwnerNode = i.Spec.OwnerNode, "storage-b" }),
		allow("grown", placedVolume, func(v *aVolume) { v.Spec.Capacity += 4 * mib }),
		allow("retained", blockVolume, func(v *aVolume) { v.Spec.DeletionPolicy = v1alpha1.DeletionRetain }),
		accept("of a volume", snapshot),
		accept("of a partition", snapshot, func(s *aSnapshot) { s.Spec.Source = partitionRef() }),
		accept("block", blockImport),
		accept("filesystem", nfsImport),
		allow("given up with its data", blockImport, func(i *aImport) { i.Spec.DeletionPolicy = v1alpha1.DeletionDelete }),
	}
}
