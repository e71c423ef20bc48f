apiVersion: v1
items:
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2026-12-30T23:31:36Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0001
    namespace: distort-system
    resourceVersion: "19435"
    uid: b018b274-bc66-4a8a-8c43-0dfd34dbf717
  spec:
    serialNumber: DISTORT0001
  status:
    active: true
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:36Z"
      message: owns NVMeDevice storage-c967c9ed654617de in node storage
      observedGeneration: 1
      reason: Bound
      status: "True"
      type: Bound
    matchedDevice: storage-c967c9ed654617de
    nodeName: storage
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2026-12-30T23:31:36Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0002
    namespace: distort-system
    resourceVersion: "19441"
    uid: e8a4d122-82aa-481a-88b1-fa25653dc278
  spec:
    serialNumber: DISTORT0002
  status:
    active: true
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:36Z"
      message: owns NVMeDevice storage-46c6b4aba01575ce in node storage
      observedGeneration: 1
      reason: Bound
      status: "True"
      type: Bound
    matchedDevice: storage-46c6b4aba01575ce
    nodeName: storage
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2026-12-30T23:31:36Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0003
    namespace: distort-system
    resourceVersion: "19446"
    uid: 5d960155-7d8b-412b-be3f-276571edfb16
  spec:
    serialNumber: DISTORT0003
  status:
    active: true
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:36Z"
      message: owns NVMeDevice storage-5a6c712c89ea3d7e in node storage
      observedGeneration: 1
      reason: Bound
      status: "True"
      type: Bound
    matchedDevice: storage-5a6c712c89ea3d7e
    nodeName: storage
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2026-12-30T23:31:29Z"
    generation: 1
    name: storage-46c6b4aba01575ce
    resourceVersion: "19778"
    uid: fff02136-2c22-41bb-81dd-0847b84bef1f
  spec:
    model: QEMU NVMe Ctrl
    nodeName: storage
    pciAddress: "0000:02:00.0"
    serialNumber: DISTORT0002
    totalCapacity: 4248829952
  status:
    activeBackend: kernel
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: e8a4d122-82aa-481a-88b1-fa25653dc278
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: the drive has DISTORT's volume group distort_0680e71237fbb3ea
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 2906652672
    reservations:
    - name: pvc-1b6745ce-b7da-4bdb-8501-41eb72165f32
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: 4704aa6d-0fd5-472b-aeeb-499062819ec0
      volumeManager: lvm
    state: Claimed
    tally:
      count: 3
      digest: ae3901397f374e54
    volumeGroup:
      capacity: 4282384384
      volumeManager: lvm
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2026-12-30T23:31:29Z"
    generation: 1
    name: storage-5a6c712c89ea3d7e
    resourceVersion: "21122"
    uid: 5be19798-7bf9-453e-a0ad-311e30d30d39
  spec:
    model: QEMU NVMe Ctrl
    nodeName: storage
    pciAddress: "0000:03:00.0"
    serialNumber: DISTORT0003
    totalCapacity: 4248829952
  status:
    activeBackend: kernel
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: 5d960155-7d8b-412b-be3f-276571edfb16
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: the drive has DISTORT's volume group distort_59fe10de53abe018
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2026-12-30T23:31:56Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 2839543808
    state: Claimed
    tally:
      count: 2
      digest: 452df2d149d4b37a
    volumeGroup:
      capacity: 4248829952
      thinPool:
        dataPercent: 1
        metadataPercent: 10
      volumeManager: lvm-thin
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2026-12-30T23:31:28Z"
    generation: 1
    name: storage-c967c9ed654617de
    resourceVersion: "19821"
    uid: e7503ce0-4059-48bd-9a5f-1e3ba6bf4943
  spec:
    model: QEMU NVMe Ctrl
    nodeName: storage
    pciAddress: "0000:01:00.0"
    serialNumber: DISTORT0001
    totalCapacity: 4248829952
  status:
    activeBackend: kernel
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: b018b274-bc66-4a8a-8c43-0dfd34dbf717
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:28Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2026-12-30T23:31:28Z"
      message: the drive has DISTORT's partition table a8fa68fe-e05c-8cb4-a2ec-06591e8f8660
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2026-12-30T23:31:28Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 3577741312
    largestFreeExtent: 3615490048
    partitionLimit: 128
    reservations:
    - name: pvc-839a1f0b-9956-447c-8b9a-1de77461091c
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: 08a63346-5d08-4089-8306-f5a46f39dcd1
    state: Claimed
    tally:
      count: 1
      digest: ab4fc632e55551c6
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-1b6745ce-b7da-4bdb-8501-41eb72165f32:4704aa6d-0fd5-472b-aeeb-499062819ec0
      storage.distort.io/requested-by: e2e-upgrade/early-raw
    creationTimestamp: "2026-12-30T23:32:08Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-1b6745ce-b7da-4bdb-8501-41eb72165f32
    namespace: distort-system
    resourceVersion: "19744"
    uid: 4704aa6d-0fd5-472b-aeeb-499062819ec0
  spec:
    accessMode: ReadWriteOnce
    accessType: block
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: e8a4d122-82aa-481a-88b1-fa25653dc278
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0002
    requestFingerprint: adb1e0d7c62a19b3d1294b2a4fcdc649892add270df1113ea5df2901b9b2536c
    size: 335544320
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: lvm
  status:
    allocatedCapacity: 335544320
    backend:
      lvolName: vol-8085a45d4ebf39432dea2299dcc47221
      lvolUUID: cCI95c1HcHGckgrKC8wwoyTKDJyuBr4j
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: oj7jxQ8DdDcH3KWzF7pF8Xpm8eMuLp4q
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:09Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:32:09Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-30T23:32:09Z"
      message: linear logical volume vol-8085a45d4ebf39432dea2299dcc47221 (cCI95c1HcHGckgrKC8wwoyTKDJyuBr4j)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:32:09Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-8085a45d4ebf39432dea2299dcc47221
    logicalBlockSize: 512
    namespaceNGUID: 0a9793f2-bd68-84c2-88f5-b1b736e385ed
    namespaceUUID: 404fe358-0d70-8e57-b16a-545617f92517
    nqn: nqn.2026-02.io.distort:volume-vol-8085a45d4ebf39432dea2299dcc47221
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: Exported
    volumeHandle: partition:distort-system:pvc-1b6745ce-b7da-4bdb-8501-41eb72165f32:4704aa6d-0fd5-472b-aeeb-499062819ec0
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-42876c73-2009-44af-a327-2c0f7e9dee63:a850fd32-049d-4e26-9e04-4ff2b2543c89
      storage.distort.io/requested-by: e2e-upgrade/late-xfs
    creationTimestamp: "2026-12-30T23:31:39Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-42876c73-2009-44af-a327-2c0f7e9dee63
    namespace: distort-system
    resourceVersion: "20016"
    uid: a850fd32-049d-4e26-9e04-4ff2b2543c89
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: e8a4d122-82aa-481a-88b1-fa25653dc278
    filesystem: xfs
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0002
    requestFingerprint: 8180ec5e9b13a79555a46d1e5214acbc4fe3ca3a64d42f75372f576cefa0738e
    security:
      authentication: required
    size: 335544320
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: rdma
    volumeManager: lvm
  status:
    allocatedCapacity: 335544320
    backend:
      lvolName: vol-21afa711b3840e44299023b9e08bc40f
      lvolUUID: L7p9VXKgIdmhG2sXh2R6fEg2LA5Gkzpc
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: oj7jxQ8DdDcH3KWzF7pF8Xpm8eMuLp4q
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:42Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:31:42Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-30T23:31:42Z"
      message: linear logical volume vol-21afa711b3840e44299023b9e08bc40f (L7p9VXKgIdmhG2sXh2R6fEg2LA5Gkzpc)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:31:42Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-21afa711b3840e44299023b9e08bc40f
    filesystem:
      formatStartedAt: "2026-12-30T23:32:41Z"
      formattedAt: "2026-12-30T23:32:46Z"
      type: xfs
      uuid: 0bc6e56b-cbc6-8492-8908-d9f6bb4aebb1
    logicalBlockSize: 512
    namespaceNGUID: 57e0ae64-baa4-8340-83c0-a6e62a8efe86
    namespaceUUID: 417fa26e-a58f-8ba0-b5a9-a8e275f16108
    nqn: nqn.2026-02.io.distort:volume-vol-21afa711b3840e44299023b9e08bc40f
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    state: Exported
    volumeHandle: partition:distort-system:pvc-42876c73-2009-44af-a327-2c0f7e9dee63:a850fd32-049d-4e26-9e04-4ff2b2543c89
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-436ea988-d57b-4bea-8100-35e137698fb1:92875db3-3060-46b6-b7f3-e2151c03842a
      storage.distort.io/requested-by: e2e-upgrade/early-luks
    creationTimestamp: "2026-12-30T23:32:10Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-436ea988-d57b-4bea-8100-35e137698fb1
    namespace: distort-system
    resourceVersion: "21119"
    uid: 92875db3-3060-46b6-b7f3-e2151c03842a
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: 5d960155-7d8b-412b-be3f-276571edfb16
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0003
    requestFingerprint: aeeaea45f2ceb8cac016fd2dc1e4fa9cfe1c4cd5183c2487f71420f4b25fc23c
    security:
      encrypted: true
    size: 352321536
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: lvm-thin
  status:
    allocatedCapacity: 352321536
    backend:
      lvolName: vol-02910f43a1c4601309d2ccaca03468b2
      lvolUUID: gCJNnfEMCriCmV2vKdBZomfU5bJIP9ae
      lvstoreName: distort_59fe10de53abe018
      lvstoreUUID: RV3cTmOdGMwCBjn9eWp19oae0RFYKYSu
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:11Z"
      message: on node storage, drive DISTORT0003
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:32:11Z"
      message: claim distort-system/drive-distort0003 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-30T23:32:11Z"
      message: thin logical volume vol-02910f43a1c4601309d2ccaca03468b2 (gCJNnfEMCriCmV2vKdBZomfU5bJIP9ae)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:32:11Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-02910f43a1c4601309d2ccaca03468b2
    filesystem:
      formatStartedAt: "2026-12-30T23:33:44Z"
      formattedAt: "2026-12-30T23:34:13Z"
      type: ext4
      uuid: 609f3608-113e-8b24-b98d-ebfa0daa2709
    logicalBlockSize: 512
    namespaceNGUID: db6c29d5-eaf3-86a3-a301-8bf192e54ea7
    namespaceUUID: 5e853fb5-86ee-8974-ae42-41e2b6b8abe8
    nqn: nqn.2026-02.io.distort:volume-vol-02910f43a1c4601309d2ccaca03468b2
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    snapshotCapacity: 352321536
    state: Exported
    volumeHandle: partition:distort-system:pvc-436ea988-d57b-4bea-8100-35e137698fb1:92875db3-3060-46b6-b7f3-e2151c03842a
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-53c2cc55-a74b-43bd-8f4a-f5befd74d420:89b0e322-4757-4a25-834a-2a1900e039b5
      storage.distort.io/requested-by: e2e-upgrade/late-ext4
    creationTimestamp: "2026-12-30T23:31:37Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-53c2cc55-a74b-43bd-8f4a-f5befd74d420
    namespace: distort-system
    resourceVersion: "19915"
    uid: 89b0e322-4757-4a25-834a-2a1900e039b5
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: b018b274-bc66-4a8a-8c43-0dfd34dbf717
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0001
    requestFingerprint: d2fd499317bbb390025f3e100b1ad14f6ef2442140c1c1601d5826c3a2e5d4cb
    size: 335544320
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: partition
  status:
    allocatedCapacity: 335544320
    backend:
      partitionUUID: 0b66f71d-57cd-871f-aaca-be4709dfb0e1
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:38Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:31:38Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-30T23:31:38Z"
      message: partition vol-94a160d2bd4a655a24c5da67dd178265 (0b66f71d-57cd-871f-aaca-be4709dfb0e1)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:31:38Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-94a160d2bd4a655a24c5da67dd178265
    filesystem:
      formatStartedAt: "2026-12-30T23:32:27Z"
      formattedAt: "2026-12-30T23:32:29Z"
      type: ext4
      uuid: db832789-9dc3-8813-a3d6-2d4d16569c19
    logicalBlockSize: 512
    namespaceNGUID: d7776bde-07d8-8b53-869f-63ca14668f71
    namespaceUUID: d5c0d47a-fec6-8823-9ed6-b2c1335f6aea
    nqn: nqn.2026-02.io.distort:volume-vol-94a160d2bd4a655a24c5da67dd178265
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: Exported
    volumeHandle: partition:distort-system:pvc-53c2cc55-a74b-43bd-8f4a-f5befd74d420:89b0e322-4757-4a25-834a-2a1900e039b5
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-721b2e97-b5e3-44f4-b8f6-43ec7a3b2615:d3c778d8-f052-4c48-862c-5fc885220150
      storage.distort.io/requested-by: e2e-upgrade/early-xfs
    creationTimestamp: "2026-12-30T23:32:06Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-721b2e97-b5e3-44f4-b8f6-43ec7a3b2615
    namespace: distort-system
    resourceVersion: "20021"
    uid: d3c778d8-f052-4c48-862c-5fc885220150
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: e8a4d122-82aa-481a-88b1-fa25653dc278
    filesystem: xfs
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0002
    requestFingerprint: 8180ec5e9b13a79555a46d1e5214acbc4fe3ca3a64d42f75372f576cefa0738e
    security:
      authentication: required
    size: 335544320
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: rdma
    volumeManager: lvm
  status:
    allocatedCapacity: 335544320
    backend:
      lvolName: vol-76449a876470142dc9737c8b91038074
      lvolUUID: 6Le1b8AZH2pqPh75KczZBI5ZbdIlPuf2
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: oj7jxQ8DdDcH3KWzF7pF8Xpm8eMuLp4q
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:08Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:32:08Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-30T23:32:08Z"
      message: linear logical volume vol-76449a876470142dc9737c8b91038074 (6Le1b8AZH2pqPh75KczZBI5ZbdIlPuf2)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:32:08Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-76449a876470142dc9737c8b91038074
    filesystem:
      formatStartedAt: "2026-12-30T23:32:42Z"
      formattedAt: "2026-12-30T23:32:46Z"
      type: xfs
      uuid: 5fa9351c-6d03-85e2-b9d5-8af3e1254415
    logicalBlockSize: 512
    namespaceNGUID: 9ea776a1-9b0c-8b99-be38-ee0f0a55c41a
    namespaceUUID: cda7b6f7-478a-8af8-a68c-6c8a2d5f9a05
    nqn: nqn.2026-02.io.distort:volume-vol-76449a876470142dc9737c8b91038074
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    state: Exported
    volumeHandle: partition:distort-system:pvc-721b2e97-b5e3-44f4-b8f6-43ec7a3b2615:d3c778d8-f052-4c48-862c-5fc885220150
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-73c77f63-c808-46fd-9a1e-6877384dd687:736524aa-19bd-4819-9253-23d0e2cf3c28
      storage.distort.io/requested-by: e2e-upgrade/late-raw
    creationTimestamp: "2026-12-30T23:31:42Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-73c77f63-c808-46fd-9a1e-6877384dd687
    namespace: distort-system
    resourceVersion: "19537"
    uid: 736524aa-19bd-4819-9253-23d0e2cf3c28
  spec:
    accessMode: ReadWriteOnce
    accessType: block
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: e8a4d122-82aa-481a-88b1-fa25653dc278
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0002
    requestFingerprint: adb1e0d7c62a19b3d1294b2a4fcdc649892add270df1113ea5df2901b9b2536c
    size: 335544320
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: lvm
  status:
    allocatedCapacity: 335544320
    backend:
      lvolName: vol-904e88370d0130262998bf4728a2992d
      lvolUUID: kb2IZih8jheR02YcAl8CpolgtIGbMjli
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: oj7jxQ8DdDcH3KWzF7pF8Xpm8eMuLp4q
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:44Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:31:44Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-30T23:31:44Z"
      message: linear logical volume vol-904e88370d0130262998bf4728a2992d (kb2IZih8jheR02YcAl8CpolgtIGbMjli)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:31:44Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-904e88370d0130262998bf4728a2992d
    logicalBlockSize: 512
    namespaceNGUID: d23d63b0-583f-8535-970b-88954dd71d5e
    namespaceUUID: 5d07181b-540e-82f1-a4df-4a6f8965181d
    nqn: nqn.2026-02.io.distort:volume-vol-904e88370d0130262998bf4728a2992d
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: Exported
    volumeHandle: partition:distort-system:pvc-73c77f63-c808-46fd-9a1e-6877384dd687:736524aa-19bd-4819-9253-23d0e2cf3c28
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-82e5b83b-a632-4195-a6a1-2492b92f7c59:a6d50cf4-17f0-4cc7-9d57-9de09d95653b
      storage.distort.io/requested-by: e2e-upgrade/late-luks
    creationTimestamp: "2026-12-30T23:31:44Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-82e5b83b-a632-4195-a6a1-2492b92f7c59
    namespace: distort-system
    resourceVersion: "20920"
    uid: a6d50cf4-17f0-4cc7-9d57-9de09d95653b
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: 5d960155-7d8b-412b-be3f-276571edfb16
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0003
    requestFingerprint: aeeaea45f2ceb8cac016fd2dc1e4fa9cfe1c4cd5183c2487f71420f4b25fc23c
    security:
      encrypted: true
    size: 352321536
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: lvm-thin
  status:
    allocatedCapacity: 352321536
    backend:
      lvolName: vol-7791a666bee01e9bd692b1cfcabfbc50
      lvolUUID: I5VlI0hK1GId38VEA9qGglMyV1u7bZUV
      lvstoreName: distort_59fe10de53abe018
      lvstoreUUID: RV3cTmOdGMwCBjn9eWp19oae0RFYKYSu
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:50Z"
      message: on node storage, drive DISTORT0003
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:31:50Z"
      message: claim distort-system/drive-distort0003 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-30T23:31:50Z"
      message: thin logical volume vol-7791a666bee01e9bd692b1cfcabfbc50 (I5VlI0hK1GId38VEA9qGglMyV1u7bZUV)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:31:50Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-7791a666bee01e9bd692b1cfcabfbc50
    filesystem:
      formatStartedAt: "2026-12-30T23:33:47Z"
      formattedAt: "2026-12-30T23:34:11Z"
      type: ext4
      uuid: 6e39009c-34f2-8b1e-9456-5c473ca48674
    logicalBlockSize: 512
    namespaceNGUID: f28f733f-a19e-8640-a6d4-a83b9225379c
    namespaceUUID: 463d4f37-66c2-8479-9af9-470aca71fb42
    nqn: nqn.2026-02.io.distort:volume-vol-7791a666bee01e9bd692b1cfcabfbc50
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    snapshotCapacity: 352321536
    state: Exported
    volumeHandle: partition:distort-system:pvc-82e5b83b-a632-4195-a6a1-2492b92f7c59:a6d50cf4-17f0-4cc7-9d57-9de09d95653b
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-839a1f0b-9956-447c-8b9a-1de77461091c:08a63346-5d08-4089-8306-f5a46f39dcd1
      storage.distort.io/requested-by: e2e-upgrade/early-ext4
    creationTimestamp: "2026-12-30T23:32:05Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-839a1f0b-9956-447c-8b9a-1de77461091c
    namespace: distort-system
    resourceVersion: "19919"
    uid: 08a63346-5d08-4089-8306-f5a46f39dcd1
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: b018b274-bc66-4a8a-8c43-0dfd34dbf717
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0001
    requestFingerprint: d2fd499317bbb390025f3e100b1ad14f6ef2442140c1c1601d5826c3a2e5d4cb
    size: 335544320
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: partition
  status:
    allocatedCapacity: 335544320
    backend:
      partitionUUID: fef6c83a-ab4a-8b01-b4f7-bf6d1d15fdaa
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:05Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:32:05Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-30T23:32:05Z"
      message: partition vol-2fb74f2530d34a10b1a3258ae34d21a1 (fef6c83a-ab4a-8b01-b4f7-bf6d1d15fdaa)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:32:05Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-2fb74f2530d34a10b1a3258ae34d21a1
    filesystem:
      formatStartedAt: "2026-12-30T23:32:27Z"
      formattedAt: "2026-12-30T23:32:29Z"
      type: ext4
      uuid: 69f930b1-5850-8df5-8639-26762e286e3f
    logicalBlockSize: 512
    namespaceNGUID: 7117f62f-868d-8760-8429-817efd00f100
    namespaceUUID: ad744066-b3fa-8139-becd-e46817305f25
    nqn: nqn.2026-02.io.distort:volume-vol-2fb74f2530d34a10b1a3258ae34d21a1
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: Exported
    volumeHandle: partition:distort-system:pvc-839a1f0b-9956-447c-8b9a-1de77461091c:08a63346-5d08-4089-8306-f5a46f39dcd1
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:34:24Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-2a90e10fae84b21a7bcbaf340072b265
    namespace: distort-system
    resourceVersion: "20485"
    uid: edbfb129-0373-4083-95e2-5bfc694992d1
  spec:
    attachmentID: 7dfcff2c-59e0-44e6-b86b-ed19b491fd64
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: Volume
      name: pvc-8e8c05cc-284c-4e2e-82e6-f8686acb5abe
      uid: 92e37d8a-bb58-4d89-a832-7f92ddc4b330
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:34:35Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:34:35Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-30T23:34:42Z"
      formattedAt: "2026-12-30T23:34:47Z"
      type: ext4
      uuid: 9f17e6c3-a589-8759-bb83-a2dbbd5f8f7a
    hostNQN: nqn.2026-01.io.distort:host-7f356b3dca4f301eda8f2b323bf54af9
    observedAttachmentID: 7dfcff2c-59e0-44e6-b86b-ed19b491fd64
    observedHostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:32:57Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-462fb92372af94960d0fc85b65724e69
    namespace: distort-system
    resourceVersion: "20060"
    uid: 50ad2e65-e4c8-4d25-b239-4afe68595e12
  spec:
    attachmentID: 22e65ff7-700a-4296-87a6-5f83bc6be511
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-1b6745ce-b7da-4bdb-8501-41eb72165f32
      namespace: distort-system
      uid: 4704aa6d-0fd5-472b-aeeb-499062819ec0
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:57Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:32:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-036416b8acd0f342a4d4be8cc54f7a60
    observedAttachmentID: 22e65ff7-700a-4296-87a6-5f83bc6be511
    observedHostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:32:20Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-693fac42cc674f88a2f4bbe39a6ffeae
    namespace: distort-system
    resourceVersion: "19907"
    uid: ad8492a3-5429-4bc4-8b9f-acef07f7d4fb
  spec:
    attachmentID: 1251ce6c-6ead-49c7-b055-fd6a25ce2e25
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-53c2cc55-a74b-43bd-8f4a-f5befd74d420
      namespace: distort-system
      uid: 89b0e322-4757-4a25-834a-2a1900e039b5
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:22Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:32:22Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-30T23:32:27Z"
      formattedAt: "2026-12-30T23:32:29Z"
      type: ext4
      uuid: db832789-9dc3-8813-a3d6-2d4d16569c19
    hostNQN: nqn.2026-01.io.distort:host-cce7030af26d2e4b1096409125d90f21
    observedAttachmentID: 1251ce6c-6ead-49c7-b055-fd6a25ce2e25
    observedHostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:32:57Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-6f523f1d7d028f77cf79e411b21e6203
    namespace: distort-system
    resourceVersion: "20063"
    uid: cb532326-5d95-4167-83aa-f2191bdd6a6e
  spec:
    attachmentID: 3e214047-62f4-4456-80bd-d3feba120b9e
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-73c77f63-c808-46fd-9a1e-6877384dd687
      namespace: distort-system
      uid: 736524aa-19bd-4819-9253-23d0e2cf3c28
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:57Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:32:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-f4b6f1915ccd731794638a3e5bff8faa
    observedAttachmentID: 3e214047-62f4-4456-80bd-d3feba120b9e
    observedHostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:35:09Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-84db36f8952e0190a7f8fbfc104e4434
    namespace: distort-system
    resourceVersion: "20629"
    uid: edb28afd-b10a-4ed2-852f-baab359300e3
  spec:
    attachmentID: 6bf6b279-e5d7-489e-bd5a-d6de5b953506
    clientAddresses:
    - 10.77.0.11
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    nodeID: consumer-1
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-59890647-251a-4319-b2b7-5d7068735131
      uid: e5249b69-5a57-4b7d-bad7-738837cc6869
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:35:22Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: 6bf6b279-e5d7-489e-bd5a-d6de5b953506
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:33:06Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-921dfabac68b9ff623fc2d30675eadff
    namespace: distort-system
    resourceVersion: "20343"
    uid: da82879b-f6e6-40dd-b1fc-64cbdc95a37f
  spec:
    attachmentID: 49eadc49-275a-4fe9-9462-2c6e62e8f71d
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-436ea988-d57b-4bea-8100-35e137698fb1
      namespace: distort-system
      uid: 92875db3-3060-46b6-b7f3-e2151c03842a
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:33:07Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:33:07Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-30T23:33:44Z"
      formattedAt: "2026-12-30T23:34:13Z"
      type: ext4
      uuid: 609f3608-113e-8b24-b98d-ebfa0daa2709
    hostNQN: nqn.2026-01.io.distort:host-a86092d4cf2c4f530aca88e743feaa69
    observedAttachmentID: 49eadc49-275a-4fe9-9462-2c6e62e8f71d
    observedHostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:34:24Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-a853b1a4480ad7f1cbed87b1e77e8fd4
    namespace: distort-system
    resourceVersion: "20490"
    uid: 6e838d75-76e9-413a-9285-5c63b41908ba
  spec:
    attachmentID: e41c881c-f8b4-4df1-a052-e4c6765a88f5
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: Volume
      name: pvc-09629e63-db5c-49fc-ac6a-24283930a4aa
      uid: 5bb24517-46e4-4a4e-b4ae-11f3535affae
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:34:33Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:34:33Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-30T23:34:42Z"
      formattedAt: "2026-12-30T23:34:48Z"
      type: ext4
      uuid: d2a1aa6f-cca3-8729-9429-67339f2686cd
    hostNQN: nqn.2026-01.io.distort:host-6f4c80a1817663b186ef80d42d4450e9
    observedAttachmentID: e41c881c-f8b4-4df1-a052-e4c6765a88f5
    observedHostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:35:09Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-ca7dcc5ead5609ae683ac847c63fdb5e
    namespace: distort-system
    resourceVersion: "20620"
    uid: a5ead630-cf04-43e7-abff-61c795de8b16
  spec:
    attachmentID: 78645177-8c62-4a19-ae60-3fa5df2adb44
    clientAddresses:
    - 10.77.0.12
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    nodeID: consumer-2
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-3a257eae-d837-4011-979e-08891284f53b
      uid: ebb06079-5cb6-4600-8f76-83b01e374e92
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:35:21Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: 78645177-8c62-4a19-ae60-3fa5df2adb44
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:33:06Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-e8f66e82a0ad865e05d1a4e3200c12a2
    namespace: distort-system
    resourceVersion: "20336"
    uid: 6aba018e-d2d7-4c3d-920c-be79140de7ac
  spec:
    attachmentID: 5b81eb52-7e17-4066-837f-27fb5b7f9671
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-82e5b83b-a632-4195-a6a1-2492b92f7c59
      namespace: distort-system
      uid: a6d50cf4-17f0-4cc7-9d57-9de09d95653b
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:33:07Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:33:07Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-30T23:33:47Z"
      formattedAt: "2026-12-30T23:34:11Z"
      type: ext4
      uuid: 6e39009c-34f2-8b1e-9456-5c473ca48674
    hostNQN: nqn.2026-01.io.distort:host-16e213b4e293a9a72d00b28235a0849f
    observedAttachmentID: 5b81eb52-7e17-4066-837f-27fb5b7f9671
    observedHostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:32:36Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-ebf75c4ad96d44b525ef4cab4f2fc122
    namespace: distort-system
    resourceVersion: "19997"
    uid: e58f9619-bf78-4019-abd9-4aa4b706bdb4
  spec:
    attachmentID: d3fbed69-ae88-48b4-9c83-3b70f48b23db
    authentication: required
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-42876c73-2009-44af-a327-2c0f7e9dee63
      namespace: distort-system
      uid: a850fd32-049d-4e26-9e04-4ff2b2543c89
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:36Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:32:36Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-30T23:32:41Z"
      formattedAt: "2026-12-30T23:32:46Z"
      type: xfs
      uuid: 0bc6e56b-cbc6-8492-8908-d9f6bb4aebb1
    hostNQN: nqn.2026-01.io.distort:host-617038c14cffb23c9cbcaefaa3cd5c57
    observedAttachmentID: d3fbed69-ae88-48b4-9c83-3b70f48b23db
    observedHostPublicKey: L6Eas73fO/cr9tJq1Q/g9mwNUvMPOAgb9JEhC/DqtSc=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:32:20Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-ecb5ab995093b61ba420683123c11740
    namespace: distort-system
    resourceVersion: "19908"
    uid: d0fcc5a9-fd49-4420-b34c-e8252737e834
  spec:
    attachmentID: 6a3713ec-425d-4686-b8bb-410e1e8785ff
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-839a1f0b-9956-447c-8b9a-1de77461091c
      namespace: distort-system
      uid: 08a63346-5d08-4089-8306-f5a46f39dcd1
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:23Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:32:23Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-30T23:32:27Z"
      formattedAt: "2026-12-30T23:32:29Z"
      type: ext4
      uuid: 69f930b1-5850-8df5-8639-26762e286e3f
    hostNQN: nqn.2026-01.io.distort:host-9226b12883f7ab0e01c03adb0cfdf8af
    observedAttachmentID: 6a3713ec-425d-4686-b8bb-410e1e8785ff
    observedHostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2026-12-30T23:32:36Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-fe512fa490c6e09b0e687e3cd75298bc
    namespace: distort-system
    resourceVersion: "20004"
    uid: 62909b5d-2665-43cb-8c71-e873c7b1101a
  spec:
    attachmentID: e36b0ead-281d-4bb9-8802-30a74fbc805a
    authentication: required
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-721b2e97-b5e3-44f4-b8f6-43ec7a3b2615
      namespace: distort-system
      uid: d3c778d8-f052-4c48-862c-5fc885220150
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:36Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2026-12-30T23:32:36Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-30T23:32:42Z"
      formattedAt: "2026-12-30T23:32:46Z"
      type: xfs
      uuid: 5fa9351c-6d03-85e2-b9d5-8af3e1254415
    hostNQN: nqn.2026-01.io.distort:host-dd5340ddcb278ad9eac43736cea1ba10
    observedAttachmentID: e36b0ead-281d-4bb9-8802-30a74fbc805a
    observedHostPublicKey: zsRQXX7Xb/NKFMwzC4RSGanS9/Z7+Gvq8ISCo/L3GBs=
    targetPublicKey: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2026-12-30T23:31:30Z"
    generation: 1
    name: storage
    resourceVersion: "21181"
    uid: aa3caec0-b6c5-4193-93fc-2363e295c8da
  spec:
    nodeName: storage
    portals:
    - address: 10.77.0.10
      device: rxe0
      fabric: RoCEv2
      linkSpeed: 2500
      port: 4421
      transport: rdma
    - address: 10.77.0.10
      device: eth0
      fabric: TCP
      port: 4420
      transport: tcp
    volumeManagers:
    - lvm
    - lvm-thin
  status:
    activeExports: 8
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2026-12-30T23:31:29Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-30T23:32:33Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 9323937792
    lastHeartbeatTime: "2026-12-30T23:37:49Z"
    totalCapacity: 12746489856
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:609f3608-113e-8b24-b98d-ebfa0daa2709
      storage.distort.io/handle: snapshot::csi-4a375ab60211200e264c092a06b8b088:eee6b780-4104-4ff5-982e-dc0a989bd8f5
      storage.distort.io/requested-by: e2e-upgrade/early-luks
    creationTimestamp: "2026-12-30T23:37:18Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-4a375ab60211200e264c092a06b8b088
    resourceVersion: "21087"
    uid: eee6b780-4104-4ff5-982e-dc0a989bd8f5
  spec:
    encrypted: true
    nodeName: storage
    requestFingerprint: c0d5814673f0ccc60687fce155df4c8044064c88bf39d68aef1997f770bef7a5
    source:
      kind: NVMePartition
      name: pvc-436ea988-d57b-4bea-8100-35e137698fb1
      namespace: distort-system
      uid: 92875db3-3060-46b6-b7f3-e2151c03842a
  status:
    backendGUID: VYagX11EHZhi7BgfW7AQQvKCPkMofWfk
    backendName: distort_59fe10de53abe018/snap-c8b3166fb6749fdc9b310bb90df0b478
    conditions:
    - lastTransitionTime: "2026-12-30T23:37:25Z"
      message: snapshot distort_59fe10de53abe018/snap-c8b3166fb6749fdc9b310bb90df0b478
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2026-12-30T23:37:19Z"
    filesystem:
      formatStartedAt: "2026-12-30T23:33:44Z"
      formattedAt: "2026-12-30T23:34:13Z"
      type: ext4
      uuid: 609f3608-113e-8b24-b98d-ebfa0daa2709
    readyToUse: true
    size: 352321536
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:d2a1aa6f-cca3-8729-9429-67339f2686cd
      storage.distort.io/handle: snapshot::csi-5ff367dab846dfe3864f6596b6f6a97e:569b2095-bb16-4172-954b-fe698d1ed1a5
      storage.distort.io/requested-by: e2e-upgrade/early-zvol
    creationTimestamp: "2026-12-30T23:37:28Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-5ff367dab846dfe3864f6596b6f6a97e
    resourceVersion: "21345"
    uid: 569b2095-bb16-4172-954b-fe698d1ed1a5
  spec:
    nodeName: storage
    requestFingerprint: eb6b3c5c6a925112d99fc34c6ce5220c142f8db7eedb121e8bc296a7ec494138
    source:
      kind: Volume
      name: pvc-09629e63-db5c-49fc-ac6a-24283930a4aa
      uid: 5bb24517-46e4-4a4e-b4ae-11f3535affae
  status:
    backendGUID: "3201270860373768244"
    backendName: tank/distort/block/vol-d06493828c39d20c082dc4ce001685dd@snap-d72d6fce0c16e9c1002c462b8a34514c
    conditions:
    - lastTransitionTime: "2026-12-30T23:38:39Z"
      message: snapshot tank/distort/block/vol-d06493828c39d20c082dc4ce001685dd@snap-d72d6fce0c16e9c1002c462b8a34514c
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2026-12-30T23:38:23Z"
    filesystem:
      formatStartedAt: "2026-12-30T23:34:42Z"
      formattedAt: "2026-12-30T23:34:48Z"
      type: ext4
      uuid: d2a1aa6f-cca3-8729-9429-67339f2686cd
    poolGUID: "16864321042630990726"
    readyToUse: true
    size: 335544320
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:9f17e6c3-a589-8759-bb83-a2dbbd5f8f7a
      storage.distort.io/handle: snapshot::csi-68ac919ed1e93642e3362f280d5c339f:74652939-d1bf-4342-a3fc-92607393d1c3
      storage.distort.io/requested-by: e2e-upgrade/late-zvol
    creationTimestamp: "2026-12-30T23:36:40Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-68ac919ed1e93642e3362f280d5c339f
    resourceVersion: "21031"
    uid: 74652939-d1bf-4342-a3fc-92607393d1c3
  spec:
    nodeName: storage
    requestFingerprint: 40e6bbfe08d523457590682fb270236eb5c0695e16f52a3aa566ec3064240e00
    source:
      kind: Volume
      name: pvc-8e8c05cc-284c-4e2e-82e6-f8686acb5abe
      uid: 92e37d8a-bb58-4d89-a832-7f92ddc4b330
  status:
    backendGUID: "2728372394608380772"
    backendName: tank/distort/block/vol-0104bd5b121412d72b335eeb12d81fa8@snap-ca476da88853a9cd006326ed15e284c7
    conditions:
    - lastTransitionTime: "2026-12-30T23:37:15Z"
      message: snapshot tank/distort/block/vol-0104bd5b121412d72b335eeb12d81fa8@snap-ca476da88853a9cd006326ed15e284c7
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2026-12-30T23:37:13Z"
    filesystem:
      formatStartedAt: "2026-12-30T23:34:42Z"
      formattedAt: "2026-12-30T23:34:47Z"
      type: ext4
      uuid: 9f17e6c3-a589-8759-bb83-a2dbbd5f8f7a
    poolGUID: "16864321042630990726"
    readyToUse: true
    size: 335544320
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:6e39009c-34f2-8b1e-9456-5c473ca48674
      storage.distort.io/handle: snapshot::csi-e8f9aca37821364480201bc6db835850:f84744ea-1138-4fea-9f6d-270039573f20
      storage.distort.io/requested-by: e2e-upgrade/late-luks
    creationTimestamp: "2026-12-30T23:36:14Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-e8f9aca37821364480201bc6db835850
    resourceVersion: "20885"
    uid: f84744ea-1138-4fea-9f6d-270039573f20
  spec:
    encrypted: true
    nodeName: storage
    requestFingerprint: 4f9429a4d29fa95fd1bd1ad1449dd2cea5954e8708615afcff8ba7ad42cb59c5
    source:
      kind: NVMePartition
      name: pvc-82e5b83b-a632-4195-a6a1-2492b92f7c59
      namespace: distort-system
      uid: a6d50cf4-17f0-4cc7-9d57-9de09d95653b
  status:
    backendGUID: iqruB3NJudy0lhwofUGuRsG4lpsYpcdD
    backendName: distort_59fe10de53abe018/snap-5e489300a8f2696cd8f1d23234a0410d
    conditions:
    - lastTransitionTime: "2026-12-30T23:36:36Z"
      message: snapshot distort_59fe10de53abe018/snap-5e489300a8f2696cd8f1d23234a0410d
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2026-12-30T23:36:26Z"
    filesystem:
      formatStartedAt: "2026-12-30T23:33:47Z"
      formattedAt: "2026-12-30T23:34:11Z"
      type: ext4
      uuid: 6e39009c-34f2-8b1e-9456-5c473ca48674
    readyToUse: true
    size: 352321536
- apiVersion: storage.distort.io/v1alpha1
  kind: StorageNode
  metadata:
    creationTimestamp: "2026-12-30T23:31:35Z"
    generation: 1
    name: storage
    resourceVersion: "21326"
    uid: 7ef543b7-64c5-457f-af33-8b1dd5a97102
  spec:
    authoritativePoolGUIDs:
    - "16864321042630990726"
    enabled: true
    networkDomain: default
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T23:38:32Z"
      message: 'sample pool 16864321042630990726 (tank): pool "16864321042630990726":
        another change is still running: context deadline exceeded'
      observedGeneration: 1
      reason: CapacityAccountingFailed
      status: "False"
      type: Ready
    - lastTransitionTime: "2026-12-30T23:31:36Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    endpoints:
    - host: 10.77.0.10
      port: 4420
      protocol: nvme-tcp
    - host: 10.77.0.10
      port: 4421
      protocol: nvme-rdma
    - host: 10.77.0.10
      port: 2049
      protocol: nfs
    lastObservedTime: "2026-12-30T23:38:32Z"
    observedGeneration: 1
    pools:
    - capacityObservedAt: "2026-12-30T23:32:26Z"
      freeBytes: 1459617792
      guid: "16864321042630990726"
      name: tank
      sampleGeneration: 6
    reachableFrom:
    - default
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-09629e63-db5c-49fc-ac6a-24283930a4aa:5bb24517-46e4-4a4e-b4ae-11f3535affae
      storage.distort.io/requested-by: e2e-upgrade/early-zvol
    creationTimestamp: "2026-12-30T23:32:12Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-09629e63-db5c-49fc-ac6a-24283930a4aa
    resourceVersion: "20610"
    uid: 5bb24517-46e4-4a4e-b4ae-11f3535affae
  spec:
    accessMode: ReadWriteOnce
    capacity: 335544320
    deletionPolicy: Delete
    fsType: ext4
    networkDomain: default
    ownerNode: storage
    poolGUID: "16864321042630990726"
    provenance: Dynamic
    requestFingerprint: 1831a6d40082ab4ef1481d6e4b624c26f844baa64db508708450bd0a6f584602
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: nvme-tcp
    type: block
  status:
    accountedGeneration: 5
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:14Z"
      message: on node storage, pool 16864321042630990726
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:32:14Z"
      message: ZFS volume tank/distort/block/vol-d06493828c39d20c082dc4ce001685dd
        (2728934046632224614) exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:32:14Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "2728934046632224614"
    datasetPath: tank/distort/block/vol-d06493828c39d20c082dc4ce001685dd
    deviceGUID: 844de680-054d-8426-80f5-3696ae1342fc
    filesystem:
      formatStartedAt: "2026-12-30T23:34:42Z"
      formattedAt: "2026-12-30T23:34:48Z"
      type: ext4
      uuid: d2a1aa6f-cca3-8729-9429-67339f2686cd
    portalHost: 10.77.0.10
    portalPort: 4420
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: ReadyToPublish
    targetNQN: nqn.2026-02.io.distort:volume-vol-d06493828c39d20c082dc4ce001685dd
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-3a257eae-d837-4011-979e-08891284f53b:ebb06079-5cb6-4600-8f76-83b01e374e92
      storage.distort.io/requested-by: e2e-upgrade/late-nfs
    creationTimestamp: "2026-12-30T23:31:59Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-3a257eae-d837-4011-979e-08891284f53b
    resourceVersion: "19665"
    uid: ebb06079-5cb6-4600-8f76-83b01e374e92
  spec:
    accessMode: ReadWriteMany
    capacity: 335544320
    deletionPolicy: Delete
    networkDomain: default
    nfsExport:
      accessMode: rw
      cidrs:
      - 0.0.0.0/0
      - ::/0
      rootSquash: true
    ownerNode: storage
    poolGUID: "16864321042630990726"
    provenance: Dynamic
    requestFingerprint: 75f74aec22b094a94938802ce91e37bb7fd3850dcbc9e0947908c7ae87e49ab8
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: nfs
    type: filesystem
  status:
    accountedGeneration: 4
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:04Z"
      message: on node storage, pool 16864321042630990726
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:32:04Z"
      message: ZFS volume tank/distort/fs/vol-35850dd5b87201d21f6a329fad4a7f95 (16473754621528720844)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:32:04Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "16473754621528720844"
    datasetPath: tank/distort/fs/vol-35850dd5b87201d21f6a329fad4a7f95
    exportPath: /var/lib/distort/nfs/vol-35850dd5b87201d21f6a329fad4a7f95
    nfsServer: 10.77.0.10
    portals:
    - address: 10.77.0.10
      port: 2049
      transport: tcp
    state: ReadyToPublish
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-59890647-251a-4319-b2b7-5d7068735131:e5249b69-5a57-4b7d-bad7-738837cc6869
      storage.distort.io/requested-by: e2e-upgrade/early-nfs
    creationTimestamp: "2026-12-30T23:32:14Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-59890647-251a-4319-b2b7-5d7068735131
    resourceVersion: "19837"
    uid: e5249b69-5a57-4b7d-bad7-738837cc6869
  spec:
    accessMode: ReadWriteMany
    capacity: 335544320
    deletionPolicy: Delete
    networkDomain: default
    nfsExport:
      accessMode: rw
      cidrs:
      - 0.0.0.0/0
      - ::/0
      rootSquash: true
    ownerNode: storage
    poolGUID: "16864321042630990726"
    provenance: Dynamic
    requestFingerprint: 75f74aec22b094a94938802ce91e37bb7fd3850dcbc9e0947908c7ae87e49ab8
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: nfs
    type: filesystem
  status:
    accountedGeneration: 6
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2026-12-30T23:32:19Z"
      message: on node storage, pool 16864321042630990726
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:32:19Z"
      message: ZFS volume tank/distort/fs/vol-0966dcc0c9f6de5de85831e0127763ac (10052331943468735149)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:32:19Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "10052331943468735149"
    datasetPath: tank/distort/fs/vol-0966dcc0c9f6de5de85831e0127763ac
    exportPath: /var/lib/distort/nfs/vol-0966dcc0c9f6de5de85831e0127763ac
    nfsServer: 10.77.0.10
    portals:
    - address: 10.77.0.10
      port: 2049
      transport: tcp
    state: ReadyToPublish
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-8e8c05cc-284c-4e2e-82e6-f8686acb5abe:92e37d8a-bb58-4d89-a832-7f92ddc4b330
      storage.distort.io/requested-by: e2e-upgrade/late-zvol
    creationTimestamp: "2026-12-30T23:31:50Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-8e8c05cc-284c-4e2e-82e6-f8686acb5abe
    resourceVersion: "20588"
    uid: 92e37d8a-bb58-4d89-a832-7f92ddc4b330
  spec:
    accessMode: ReadWriteOnce
    capacity: 335544320
    deletionPolicy: Delete
    fsType: ext4
    networkDomain: default
    ownerNode: storage
    poolGUID: "16864321042630990726"
    provenance: Dynamic
    requestFingerprint: 1831a6d40082ab4ef1481d6e4b624c26f844baa64db508708450bd0a6f584602
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: nvme-tcp
    type: block
  status:
    accountedGeneration: 3
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2026-12-30T23:31:59Z"
      message: on node storage, pool 16864321042630990726
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-30T23:31:59Z"
      message: ZFS volume tank/distort/block/vol-0104bd5b121412d72b335eeb12d81fa8
        (17456814092013179168) exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-30T23:31:59Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "17456814092013179168"
    datasetPath: tank/distort/block/vol-0104bd5b121412d72b335eeb12d81fa8
    deviceGUID: 9591cad2-763d-8784-9d09-f7fef6f91a41
    filesystem:
      formatStartedAt: "2026-12-30T23:34:42Z"
      formattedAt: "2026-12-30T23:34:47Z"
      type: ext4
      uuid: 9f17e6c3-a589-8759-bb83-a2dbbd5f8f7a
    portalHost: 10.77.0.10
    portalPort: 4420
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: ReadyToPublish
    targetNQN: nqn.2026-02.io.distort:volume-vol-0104bd5b121412d72b335eeb12d81fa8
kind: List
metadata:
  resourceVersion: ""
