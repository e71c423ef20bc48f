# What volume manager lvm-thin claims in Kubernetes' external storage suite.
StorageClass: {FromFile: class.yaml}
SnapshotClass: {FromName: true}
VolumeAttributesClass: {FromFile: attributes.yaml}
DriverInfo:
  Name: storage.distort.io
  SupportedSizeRange: {Min: 320Mi, Max: 2Gi}
  SupportedFsType: {"": {}, ext4: {}, xfs: {}}
  SupportedMountOption: {noatime: {}, discard: {}}
  TopologyKeys: [topology.storage.distort.io/network-domain]
  StressTestOptions: {NumPods: 4, NumRestarts: 2}
  VolumeSnapshotStressTestOptions: {NumPods: 2, NumSnapshots: 3}
  Capabilities:
    persistence: true
    block: true
    fsGroup: true
    exec: true
    multipods: true
    RWX: true
    capReadOnlyMany: true
    readWriteOncePod: true
    snapshotDataSource: true
    pvcDataSource: true
    controllerExpansion: true
    nodeExpansion: true
    onlineExpansion: true
    offlineExpansion: true
    volumeLimits: true
    topology: true
    capacity: true
# Long enough for emulated nodes.
Timeouts: {PodStart: 10m, PodStartShort: 6m, PodStartSlow: 20m, PodDelete: 10m, ClaimProvisionShort: 4m, ClaimBound: 6m, PVReclaim: 6m}
