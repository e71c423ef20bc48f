apiVersion: v1
items:
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2027-01-04T19:55:59Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0001
    namespace: distort-system
    resourceVersion: "1222"
    uid: 6adc6841-8577-4643-a2eb-f4301a844014
  spec:
    serialNumber: DISTORT0001
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:55:59Z"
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
    creationTimestamp: "2027-01-04T19:55:59Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0002
    namespace: distort-system
    resourceVersion: "1226"
    uid: 1e747100-bdc3-4d04-8423-84c34236e3f8
  spec:
    serialNumber: DISTORT0002
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:55:59Z"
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
    creationTimestamp: "2027-01-04T19:55:59Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0003
    namespace: distort-system
    resourceVersion: "1230"
    uid: a42c2456-ad01-4d4c-ae5f-6e0333a23b79
  spec:
    serialNumber: DISTORT0003
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:55:59Z"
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
    creationTimestamp: "2027-01-04T19:55:37Z"
    generation: 1
    name: storage-46c6b4aba01575ce
    resourceVersion: "1551"
    uid: 42cbbf5f-4450-4230-b8a1-eeb805f6e83e
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage
    pciAddress: "0000:02:00.0"
    serialNumber: DISTORT0002
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    activeBackend: kernel
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: 1e747100-bdc3-4d04-8423-84c34236e3f8
    conditions:
    - lastTransitionTime: "2027-01-04T19:55:37Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:55:37Z"
      message: the drive has DISTORT's volume group distort_0680e71237fbb3ea
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:55:37Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:55:37Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 2906652672
    freeText: 2.7Gi
    reservations:
    - name: pvc-3f19f9ad-0f5d-4aaa-990f-f814594a900d
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: 52ec3492-f0e0-44bf-8237-a52a119be61e
      volumeManager: lvm
    state: Claimed
    tally:
      count: 3
      digest: 59261eb70752d058
    volumeGroup:
      capacity: 4282384384
      volumeManager: lvm
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:55:38Z"
    generation: 1
    name: storage-5a6c712c89ea3d7e
    resourceVersion: "2360"
    uid: e7b7f393-f72f-4c30-8b78-c644a4a42bb7
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage
    pciAddress: "0000:03:00.0"
    serialNumber: DISTORT0003
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    activeBackend: kernel
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: a42c2456-ad01-4d4c-ae5f-6e0333a23b79
    conditions:
    - lastTransitionTime: "2027-01-04T19:55:38Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:55:38Z"
      message: the drive has DISTORT's volume group distort_59fe10de53abe018
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:55:38Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:55:38Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2027-01-04T19:56:16Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 3476815872
    freeText: 3.2Gi
    state: Claimed
    tally:
      count: 2
      digest: 78b730e62d611d22
    volumeGroup:
      capacity: 4248829952
      thinPool:
        dataPercent: 1
        metadataPercent: 10
      volumeManager: lvm-thin
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:55:37Z"
    generation: 1
    name: storage-c967c9ed654617de
    resourceVersion: "1590"
    uid: f95480ac-a6a9-47af-a107-e407184985a0
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage
    pciAddress: "0000:01:00.0"
    serialNumber: DISTORT0001
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    activeBackend: kernel
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: 6adc6841-8577-4643-a2eb-f4301a844014
    conditions:
    - lastTransitionTime: "2027-01-04T19:55:37Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:55:37Z"
      message: the drive has DISTORT's partition table a8fa68fe-e05c-8cb4-a2ec-06591e8f8660
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:55:37Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:55:37Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 3577741312
    freeText: 3.3Gi
    largestFreeExtent: 3615490048
    partitionLimit: 128
    reservations:
    - name: pvc-a1ae6953-307e-419a-9eeb-c6801157cab2
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: d0922541-6fa1-447e-9f73-75bc61df3645
    state: Claimed
    tally:
      count: 1
      digest: 2b97c55186fa49bb
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-2da1961d-9e7d-4556-be86-9d76d2cfb69e:944d8952-e057-48c5-a51c-9b466c26a469
      storage.distort.io/requested-by: e2e-upgrade/late-xfs
    creationTimestamp: "2027-01-04T19:56:01Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-2da1961d-9e7d-4556-be86-9d76d2cfb69e
    namespace: distort-system
    resourceVersion: "1771"
    uid: 944d8952-e057-48c5-a51c-9b466c26a469
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: 1e747100-bdc3-4d04-8423-84c34236e3f8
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
      lvolName: vol-680514759f5e62175099ea5fd49480d8
      lvolUUID: VRFGLSCZcPKhyxiKt2K84BciS23Fv8oD
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: zTEAufJYQTSn2EmwYKuu9KNg3S6CEM25
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:05Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:05Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:56:05Z"
      message: linear logical volume vol-680514759f5e62175099ea5fd49480d8 (VRFGLSCZcPKhyxiKt2K84BciS23Fv8oD)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:05Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-680514759f5e62175099ea5fd49480d8
    filesystem:
      formatStartedAt: "2027-01-04T19:57:01Z"
      formattedAt: "2027-01-04T19:57:03Z"
      type: xfs
      uuid: bbd4fb49-bb07-8ff2-aa80-9b990b1cb2a1
    logicalBlockSize: 512
    namespaceNGUID: 5596fff2-cd19-8c37-b2e0-23b857825968
    namespaceUUID: 2850378a-d008-86aa-bd6d-9b9af4bb7b5a
    nqn: nqn.2026-02.io.distort:volume-vol-680514759f5e62175099ea5fd49480d8
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-2da1961d-9e7d-4556-be86-9d76d2cfb69e:944d8952-e057-48c5-a51c-9b466c26a469
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-3f19f9ad-0f5d-4aaa-990f-f814594a900d:52ec3492-f0e0-44bf-8237-a52a119be61e
      storage.distort.io/requested-by: e2e-upgrade/early-raw
    creationTimestamp: "2027-01-04T19:56:26Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-3f19f9ad-0f5d-4aaa-990f-f814594a900d
    namespace: distort-system
    resourceVersion: "1516"
    uid: 52ec3492-f0e0-44bf-8237-a52a119be61e
  spec:
    accessMode: ReadWriteOnce
    accessType: block
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: 1e747100-bdc3-4d04-8423-84c34236e3f8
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
      lvolName: vol-cdc9b54fbd825576e36e61fa9d44a34f
      lvolUUID: NLoya43Kszdf9bm63iDQJYhPQECJ5Q9A
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: zTEAufJYQTSn2EmwYKuu9KNg3S6CEM25
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:27Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:27Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:56:27Z"
      message: linear logical volume vol-cdc9b54fbd825576e36e61fa9d44a34f (NLoya43Kszdf9bm63iDQJYhPQECJ5Q9A)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:27Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-cdc9b54fbd825576e36e61fa9d44a34f
    logicalBlockSize: 512
    namespaceNGUID: d636a3e5-561b-81c6-aed6-3a660fe837d5
    namespaceUUID: 4c109f76-ecf5-80d1-8384-0473cfbe8c38
    nqn: nqn.2026-02.io.distort:volume-vol-cdc9b54fbd825576e36e61fa9d44a34f
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-3f19f9ad-0f5d-4aaa-990f-f814594a900d:52ec3492-f0e0-44bf-8237-a52a119be61e
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/early-luks","t":1799092589,"s":"e2e-upgrade/luks"}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4:c9546fbd-0f87-4948-b4e9-f17b262fdbd9
      storage.distort.io/requested-by: e2e-upgrade/early-luks
    creationTimestamp: "2027-01-04T19:56:27Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4
    namespace: distort-system
    resourceVersion: "2357"
    uid: c9546fbd-0f87-4948-b4e9-f17b262fdbd9
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: a42c2456-ad01-4d4c-ae5f-6e0333a23b79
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
      lvolName: vol-a5b1e42b4a5694d657fedfaa770af312
      lvolUUID: d4oeed1D6L6cEuqBveLare19o7HdnrHK
      lvstoreName: distort_59fe10de53abe018
      lvstoreUUID: S80x2Eky9hKzcdPpAyDCjAb51sVqcRzu
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:28Z"
      message: on node storage, drive DISTORT0003
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:28Z"
      message: claim distort-system/drive-distort0003 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:56:28Z"
      message: thin logical volume vol-a5b1e42b4a5694d657fedfaa770af312 (d4oeed1D6L6cEuqBveLare19o7HdnrHK)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:28Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-a5b1e42b4a5694d657fedfaa770af312
    filesystem:
      formatStartedAt: "2027-01-04T19:57:37Z"
      formattedAt: "2027-01-04T19:57:47Z"
      type: ext4
      uuid: 4949d27d-e05c-8834-82fc-abaf186ff92c
    logicalBlockSize: 512
    namespaceNGUID: 397753be-f1f6-8283-b705-2a0040d14e6f
    namespaceUUID: 1f5a3181-a3e3-8841-a0ae-6d5d31d3c554
    nqn: nqn.2026-02.io.distort:volume-vol-a5b1e42b4a5694d657fedfaa770af312
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 336Mi
    snapshotCapacity: 33685504
    state: Exported
    volumeHandle: partition:distort-system:pvc-3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4:c9546fbd-0f87-4948-b4e9-f17b262fdbd9
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-4d39c05c-abb9-4ee2-81d4-7962655e6c8a:8000fac5-e75b-4819-9b53-085b88ad5e9a
      storage.distort.io/requested-by: e2e-upgrade/late-raw
    creationTimestamp: "2027-01-04T19:56:05Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-4d39c05c-abb9-4ee2-81d4-7962655e6c8a
    namespace: distort-system
    resourceVersion: "1327"
    uid: 8000fac5-e75b-4819-9b53-085b88ad5e9a
  spec:
    accessMode: ReadWriteOnce
    accessType: block
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: 1e747100-bdc3-4d04-8423-84c34236e3f8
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
      lvolName: vol-e7daef8cfba90c598cbd9da17f536df9
      lvolUUID: qllYcYH7kPDISQ7b83ddpnSA70PjZVrc
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: zTEAufJYQTSn2EmwYKuu9KNg3S6CEM25
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:06Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:06Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:56:06Z"
      message: linear logical volume vol-e7daef8cfba90c598cbd9da17f536df9 (qllYcYH7kPDISQ7b83ddpnSA70PjZVrc)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:06Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-e7daef8cfba90c598cbd9da17f536df9
    logicalBlockSize: 512
    namespaceNGUID: 4be0d18c-93f5-837b-85d7-251a7d2718eb
    namespaceUUID: b2505975-73d3-8adf-abc3-dbf061a5020b
    nqn: nqn.2026-02.io.distort:volume-vol-e7daef8cfba90c598cbd9da17f536df9
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-4d39c05c-abb9-4ee2-81d4-7962655e6c8a:8000fac5-e75b-4819-9b53-085b88ad5e9a
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-71dde41f-bb3e-4eb3-ab21-c108a1d92e9f:f2dd230f-6384-4152-9874-364ec47a5233
      storage.distort.io/requested-by: e2e-upgrade/late-ext4
    creationTimestamp: "2027-01-04T19:55:59Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-71dde41f-bb3e-4eb3-ab21-c108a1d92e9f
    namespace: distort-system
    resourceVersion: "1685"
    uid: f2dd230f-6384-4152-9874-364ec47a5233
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: 6adc6841-8577-4643-a2eb-f4301a844014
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
      partitionUUID: 4c241279-3a01-8d68-8a85-268fa37ffcc6
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:01Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:01Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:56:01Z"
      message: partition vol-9992040c30f070eed09b95e0cd4c76b3 (4c241279-3a01-8d68-8a85-268fa37ffcc6)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:01Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-9992040c30f070eed09b95e0cd4c76b3
    filesystem:
      formatStartedAt: "2027-01-04T19:56:44Z"
      formattedAt: "2027-01-04T19:56:46Z"
      type: ext4
      uuid: 1d4bd2f7-867d-81f8-bb7d-a876bab14fd7
    logicalBlockSize: 512
    namespaceNGUID: 032176da-90e8-821c-bc45-ef5adb0404ed
    namespaceUUID: e52cfde2-7bba-8e2f-a487-dcad1bf64ff5
    nqn: nqn.2026-02.io.distort:volume-vol-9992040c30f070eed09b95e0cd4c76b3
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-71dde41f-bb3e-4eb3-ab21-c108a1d92e9f:f2dd230f-6384-4152-9874-364ec47a5233
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/late-luks","t":1799092572,"s":"e2e-upgrade/luks"}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-9bd892ac-f207-4c53-8900-3ddf43568cc1:d8ed46bc-fd42-41af-8d29-d62461406093
      storage.distort.io/requested-by: e2e-upgrade/late-luks
    creationTimestamp: "2027-01-04T19:56:06Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-9bd892ac-f207-4c53-8900-3ddf43568cc1
    namespace: distort-system
    resourceVersion: "2265"
    uid: d8ed46bc-fd42-41af-8d29-d62461406093
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: a42c2456-ad01-4d4c-ae5f-6e0333a23b79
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
      lvolName: vol-07b8ad74384d6f03a0f534693e16cded
      lvolUUID: 1glSBwcEqmYn8vzUmneD1gdU75yB73pX
      lvstoreName: distort_59fe10de53abe018
      lvstoreUUID: S80x2Eky9hKzcdPpAyDCjAb51sVqcRzu
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:12Z"
      message: on node storage, drive DISTORT0003
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:12Z"
      message: claim distort-system/drive-distort0003 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:56:12Z"
      message: thin logical volume vol-07b8ad74384d6f03a0f534693e16cded (1glSBwcEqmYn8vzUmneD1gdU75yB73pX)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:12Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-07b8ad74384d6f03a0f534693e16cded
    filesystem:
      formatStartedAt: "2027-01-04T19:57:39Z"
      formattedAt: "2027-01-04T19:57:49Z"
      type: ext4
      uuid: 077c325c-c082-8150-9b6f-9eda2e0c96a7
    logicalBlockSize: 512
    namespaceNGUID: eb1b86a1-1c52-8101-87d4-6cb645b45397
    namespaceUUID: e2f82657-1f00-8b91-b0eb-918cf2903a97
    nqn: nqn.2026-02.io.distort:volume-vol-07b8ad74384d6f03a0f534693e16cded
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 336Mi
    snapshotCapacity: 33685504
    state: Exported
    volumeHandle: partition:distort-system:pvc-9bd892ac-f207-4c53-8900-3ddf43568cc1:d8ed46bc-fd42-41af-8d29-d62461406093
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-a1ae6953-307e-419a-9eeb-c6801157cab2:d0922541-6fa1-447e-9f73-75bc61df3645
      storage.distort.io/requested-by: e2e-upgrade/early-ext4
    creationTimestamp: "2027-01-04T19:56:23Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-a1ae6953-307e-419a-9eeb-c6801157cab2
    namespace: distort-system
    resourceVersion: "1691"
    uid: d0922541-6fa1-447e-9f73-75bc61df3645
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: 6adc6841-8577-4643-a2eb-f4301a844014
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
      partitionUUID: 9c5c6f04-9a26-8b30-935d-3458f8a9a086
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:23Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:23Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:56:23Z"
      message: partition vol-a119faf6684afb1c79a7735052bee9c5 (9c5c6f04-9a26-8b30-935d-3458f8a9a086)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:23Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-a119faf6684afb1c79a7735052bee9c5
    filesystem:
      formatStartedAt: "2027-01-04T19:56:44Z"
      formattedAt: "2027-01-04T19:56:46Z"
      type: ext4
      uuid: 3bd849cc-7152-81ea-84c5-1f1b79930728
    logicalBlockSize: 512
    namespaceNGUID: 9d506a73-f968-8ece-98a8-53ea88cca9e8
    namespaceUUID: 0c73b2b7-5105-837c-8d34-b6501506667c
    nqn: nqn.2026-02.io.distort:volume-vol-a119faf6684afb1c79a7735052bee9c5
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-a1ae6953-307e-419a-9eeb-c6801157cab2:d0922541-6fa1-447e-9f73-75bc61df3645
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-d22f45c1-223f-4e87-ae81-ddc6e72fc26a:b84f953c-b738-488b-b47e-08d07cd44234
      storage.distort.io/requested-by: e2e-upgrade/early-xfs
    creationTimestamp: "2027-01-04T19:56:24Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-d22f45c1-223f-4e87-ae81-ddc6e72fc26a
    namespace: distort-system
    resourceVersion: "1779"
    uid: b84f953c-b738-488b-b47e-08d07cd44234
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: 1e747100-bdc3-4d04-8423-84c34236e3f8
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
      lvolName: vol-c4921843942d2e3dfb1248e838a9aabd
      lvolUUID: Rv6zkzLFpcyezBHoYeR3vaA3GAp7oTYb
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: zTEAufJYQTSn2EmwYKuu9KNg3S6CEM25
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:25Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:25Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:56:25Z"
      message: linear logical volume vol-c4921843942d2e3dfb1248e838a9aabd (Rv6zkzLFpcyezBHoYeR3vaA3GAp7oTYb)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:25Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-c4921843942d2e3dfb1248e838a9aabd
    filesystem:
      formatStartedAt: "2027-01-04T19:57:02Z"
      formattedAt: "2027-01-04T19:57:04Z"
      type: xfs
      uuid: 016898f4-fff5-8e2f-a6d3-c9e956884aa5
    logicalBlockSize: 512
    namespaceNGUID: 716dfd35-f3d4-8820-8afd-d0043a4f3ff9
    namespaceUUID: d1a36be3-781b-804b-b58d-a0e8f4b97717
    nqn: nqn.2026-02.io.distort:volume-vol-c4921843942d2e3dfb1248e838a9aabd
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-d22f45c1-223f-4e87-ae81-ddc6e72fc26a:b84f953c-b738-488b-b47e-08d07cd44234
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-04T19:57:11Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-0381e9354de89d3da6d202d89b7b2f9a
    namespace: distort-system
    resourceVersion: "1821"
    uid: f3acbd23-daee-478e-8898-adc6374ca3af
  spec:
    attachmentID: 87d5fb5c-a7f9-44b9-ba65-c8204b206d4d
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-3f19f9ad-0f5d-4aaa-990f-f814594a900d
      namespace: distort-system
      uid: 52ec3492-f0e0-44bf-8237-a52a119be61e
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:57:11Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:57:11Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-e9941729a78b2162868ff264fc0fe47b
    observedAttachmentID: 87d5fb5c-a7f9-44b9-ba65-c8204b206d4d
    observedHostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/flush-request: "1"
    creationTimestamp: "2027-01-04T19:57:56Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-147d63e100761faa96fa5ea340867ed5
    namespace: distort-system
    resourceVersion: "2262"
    uid: 9cb966ef-63b2-4292-88c7-104e6942b8b0
  spec:
    attachmentID: 4d181c1f-4a60-41e2-8ba2-669cfb3576b6
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: Volume
      name: pvc-d8829820-4170-4cf2-941e-e423286989d7
      uid: 1293c9ec-0f29-48f4-b2de-2b4a9e7b00da
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:57:58Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:57:58Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:58:03Z"
      formattedAt: "2027-01-04T19:58:06Z"
      type: ext4
      uuid: fba82b31-6e76-868e-be27-2faf73acd055
    flush:
      request: 1
    hostNQN: nqn.2026-01.io.distort:host-26693e1e82f5d5c6f67ea978fc562bd8
    observedAttachmentID: 4d181c1f-4a60-41e2-8ba2-669cfb3576b6
    observedHostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-04T19:58:11Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-48e1f1894508e9cd44be7475cf5095c0
    namespace: distort-system
    resourceVersion: "2129"
    uid: 20d78205-ee00-4a38-a2ca-3b6828bacf5e
  spec:
    attachmentID: b20923f3-4e11-45d2-8916-1f2d08f5354b
    clientAddresses:
    - 10.77.0.11
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    nodeID: consumer-1
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-76d46f55-b92a-489e-9664-211541464cfc
      uid: 04a1f7ab-29a0-430c-94da-3f12f5e306d1
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:58:15Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: b20923f3-4e11-45d2-8916-1f2d08f5354b
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/flush-request: "1"
    creationTimestamp: "2027-01-04T19:57:20Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-97a4e612aef435bfd4c00694322ca7af
    namespace: distort-system
    resourceVersion: "2304"
    uid: 9f93b26d-139e-4022-b374-3d90f642192b
  spec:
    attachmentID: ae826b1b-64aa-4a36-8b1f-4ff5507f4c68
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4
      namespace: distort-system
      uid: c9546fbd-0f87-4948-b4e9-f17b262fdbd9
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:57:20Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:57:20Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:57:37Z"
      formattedAt: "2027-01-04T19:57:47Z"
      type: ext4
      uuid: 4949d27d-e05c-8834-82fc-abaf186ff92c
    flush:
      request: 1
    hostNQN: nqn.2026-01.io.distort:host-318d1db213a84c7e8fb69dd2489b8c65
    observedAttachmentID: ae826b1b-64aa-4a36-8b1f-4ff5507f4c68
    observedHostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
    writeCache: 08425f88-0e77-4985-b0b6-2dcf2ddda1d7/08425f88-0e77-4985-b0b6-2dcf2ddda1d7/12.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/flush-request: "1"
    creationTimestamp: "2027-01-04T19:57:20Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-9b6904252c4b590862f27a68a8d2b99a
    namespace: distort-system
    resourceVersion: "2222"
    uid: a2864266-01aa-4aee-b966-f37a2d5f27f9
  spec:
    attachmentID: c02b7668-77d1-4d7c-8b9e-5352203e58b4
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-9bd892ac-f207-4c53-8900-3ddf43568cc1
      namespace: distort-system
      uid: d8ed46bc-fd42-41af-8d29-d62461406093
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:57:20Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:57:20Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:57:39Z"
      formattedAt: "2027-01-04T19:57:49Z"
      type: ext4
      uuid: 077c325c-c082-8150-9b6f-9eda2e0c96a7
    flush:
      request: 1
    hostNQN: nqn.2026-01.io.distort:host-398907e7db9f13f3c77202e3ff5e628d
    observedAttachmentID: c02b7668-77d1-4d7c-8b9e-5352203e58b4
    observedHostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
    writeCache: 08425f88-0e77-4985-b0b6-2dcf2ddda1d7/08425f88-0e77-4985-b0b6-2dcf2ddda1d7/12.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-04T19:56:35Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-a0297cf325f4b06e9efddeaef5e57399
    namespace: distort-system
    resourceVersion: "1680"
    uid: ab1dd1c5-a4d0-420f-8577-7c7edbf669de
  spec:
    attachmentID: 21b73b47-3577-4912-8e7a-5e17b187af97
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-71dde41f-bb3e-4eb3-ab21-c108a1d92e9f
      namespace: distort-system
      uid: f2dd230f-6384-4152-9874-364ec47a5233
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:35Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:56:35Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:56:44Z"
      formattedAt: "2027-01-04T19:56:46Z"
      type: ext4
      uuid: 1d4bd2f7-867d-81f8-bb7d-a876bab14fd7
    hostNQN: nqn.2026-01.io.distort:host-77fcf4e19bd0d38f5c590ab54d9a53c3
    observedAttachmentID: 21b73b47-3577-4912-8e7a-5e17b187af97
    observedHostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-04T19:56:56Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-c84648f07ac808e5b5ebbe02f9eb03ae
    namespace: distort-system
    resourceVersion: "1768"
    uid: d3b55642-781e-4759-8dbe-864c7f5da1a9
  spec:
    attachmentID: 4d25b2b8-fdb0-438e-9107-094b649976ff
    authentication: required
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-2da1961d-9e7d-4556-be86-9d76d2cfb69e
      namespace: distort-system
      uid: 944d8952-e057-48c5-a51c-9b466c26a469
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:57Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:56:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:57:01Z"
      formattedAt: "2027-01-04T19:57:03Z"
      type: xfs
      uuid: bbd4fb49-bb07-8ff2-aa80-9b990b1cb2a1
    hostNQN: nqn.2026-01.io.distort:host-2b4fa52e1a3398566dde6dcc0bf518a0
    observedAttachmentID: 4d25b2b8-fdb0-438e-9107-094b649976ff
    observedHostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-04T19:58:11Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-e33f5765da173e413ca619a3cff2fed2
    namespace: distort-system
    resourceVersion: "2124"
    uid: 291d6df0-52fd-4957-b335-22029979df98
  spec:
    attachmentID: 3ecf8c25-d759-4142-be5d-2deaff8cff1f
    clientAddresses:
    - 10.77.0.12
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    nodeID: consumer-2
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-efcb37c0-b5f3-4335-8a32-e52e71e5362b
      uid: 13c44e79-f05b-4156-b79d-b39bd43a89f9
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:58:14Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: 3ecf8c25-d759-4142-be5d-2deaff8cff1f
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-04T19:56:56Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-e8209472a17485d803024edcd2b55362
    namespace: distort-system
    resourceVersion: "1777"
    uid: 44d2742c-2d11-477b-b750-e40fcb954071
  spec:
    attachmentID: c9c7cc92-8c7d-43a7-a456-ce5d1a8e2e08
    authentication: required
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-d22f45c1-223f-4e87-ae81-ddc6e72fc26a
      namespace: distort-system
      uid: b84f953c-b738-488b-b47e-08d07cd44234
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:57Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:56:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:57:02Z"
      formattedAt: "2027-01-04T19:57:04Z"
      type: xfs
      uuid: 016898f4-fff5-8e2f-a6d3-c9e956884aa5
    hostNQN: nqn.2026-01.io.distort:host-75a92d345e39fa5021195a39e71cd639
    observedAttachmentID: c9c7cc92-8c7d-43a7-a456-ce5d1a8e2e08
    observedHostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-04T19:57:11Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-e9700f4d0f2aa104f9e23190f56a8461
    namespace: distort-system
    resourceVersion: "1818"
    uid: 8a7a788e-ef1b-4fb9-8590-df2593b7210f
  spec:
    attachmentID: 3679d5a6-7b4b-4617-8a16-aed3c2a50200
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-4d39c05c-abb9-4ee2-81d4-7962655e6c8a
      namespace: distort-system
      uid: 8000fac5-e75b-4819-9b53-085b88ad5e9a
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:57:11Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:57:11Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-b0412498a3decd4da70d86ab8f9a4700
    observedAttachmentID: 3679d5a6-7b4b-4617-8a16-aed3c2a50200
    observedHostPublicKey: serp8uWzhXf5LjSvJiYLUsyLnIDgD+P5fRViiNxIHkc=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-04T19:56:35Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-ee93c05a3378ee5b5a168f989ee4904e
    namespace: distort-system
    resourceVersion: "1683"
    uid: e2df03f8-ccf8-4bde-b215-3e62fe44350e
  spec:
    attachmentID: 6cf9efe8-8873-422c-be10-c3c6701d9180
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-a1ae6953-307e-419a-9eeb-c6801157cab2
      namespace: distort-system
      uid: d0922541-6fa1-447e-9f73-75bc61df3645
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:56:36Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:56:36Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:56:44Z"
      formattedAt: "2027-01-04T19:56:46Z"
      type: ext4
      uuid: 3bd849cc-7152-81ea-84c5-1f1b79930728
    hostNQN: nqn.2026-01.io.distort:host-cfbfe7d2a8b4c4e338148340c68155ef
    observedAttachmentID: 6cf9efe8-8873-422c-be10-c3c6701d9180
    observedHostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/flush-request: "1"
    creationTimestamp: "2027-01-04T19:57:56Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-f3fb5f55e3fe6d35ab3d866d6a980258
    namespace: distort-system
    resourceVersion: "2348"
    uid: f75545b3-75f5-4af5-a16f-346e622b0471
  spec:
    attachmentID: 3430d819-d6db-49cd-90c5-189e1abe6d75
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: Volume
      name: pvc-0d731e9f-f07d-4ed9-821a-ac46321e62cd
      uid: 5e7f53ca-03bd-42c5-8e02-995d5d2473ce
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:57:58Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:57:58Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:58:01Z"
      formattedAt: "2027-01-04T19:58:03Z"
      type: ext4
      uuid: a36e7ffc-9cab-8ed1-805c-ea987045cf41
    flush:
      request: 1
    hostNQN: nqn.2026-01.io.distort:host-56b67e9b6507c18f2b73382802e08e92
    observedAttachmentID: 3430d819-d6db-49cd-90c5-189e1abe6d75
    observedHostPublicKey: C0SpYlH8cemtF9fXmbfg9k2yK0NbHAOpOAMaIDBB9zI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2027-01-04T19:55:38Z"
    generation: 1
    name: storage
    resourceVersion: "2359"
    uid: 29d2fbf8-830f-46ee-ba89-a7f29e31c45a
  spec:
    nodeLabels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: storage
      kubernetes.io/os: linux
      lab.distort.io/guest: "true"
      lab.distort.io/role: storage
      storage.distort.io/storage-node: "true"
      topology.storage.distort.io/network-domain: default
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
    - lastTransitionTime: "2027-01-04T19:55:38Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2027-01-04T19:55:38Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2027-01-04T19:55:38Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2027-01-04T19:55:38Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T19:56:16Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 9961209856
    freeText: 9.3Gi
    lastHeartbeatTime: "2027-01-04T19:56:36Z"
    totalCapacity: 12746489856
    totalText: 11.9Gi
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/consistency: Flushed
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:077c325c-c082-8150-9b6f-9eda2e0c96a7
      storage.distort.io/handle: snapshot::csi-5306382ce87ca611b81441243ab0539f:0b716dc2-f425-4e60-aa97-fef687b21027
      storage.distort.io/requested-by: e2e-upgrade/late-luks
      storage.distort.io/restore-size: "335544320"
    creationTimestamp: "2027-01-04T19:58:39Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-5306382ce87ca611b81441243ab0539f
    resourceVersion: "2233"
    uid: 0b716dc2-f425-4e60-aa97-fef687b21027
  spec:
    encrypted: true
    nodeName: storage
    requestFingerprint: ea159c8f4c7decc848ac1f03c7fbc1f55372e9bffbde113a1ea58bb6b037f55e
    source:
      kind: NVMePartition
      name: pvc-9bd892ac-f207-4c53-8900-3ddf43568cc1
      namespace: distort-system
      uid: d8ed46bc-fd42-41af-8d29-d62461406093
  status:
    backendGUID: pIM3eN8z0B4iecJCu40sReqxLr8A62S1
    backendName: distort_59fe10de53abe018/snap-e64bc7875f4d94720c53f0cf3a812fb6
    conditions:
    - lastTransitionTime: "2027-01-04T19:58:41Z"
      message: snapshot distort_59fe10de53abe018/snap-e64bc7875f4d94720c53f0cf3a812fb6
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2027-01-04T19:58:40Z"
    filesystem:
      formatStartedAt: "2027-01-04T19:57:39Z"
      formattedAt: "2027-01-04T19:57:49Z"
      type: ext4
      uuid: 077c325c-c082-8150-9b6f-9eda2e0c96a7
    readyToUse: true
    size: 352321536
    sizeText: 336Mi
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/consistency: Flushed
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:fba82b31-6e76-868e-be27-2faf73acd055
      storage.distort.io/handle: snapshot::csi-88c2bbea5ce75e242520e940a77761b3:752a7bb5-8dd0-4386-b363-1a5e9236fae0
      storage.distort.io/requested-by: e2e-upgrade/late-zvol
      storage.distort.io/restore-size: "335544320"
    creationTimestamp: "2027-01-04T19:58:44Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-88c2bbea5ce75e242520e940a77761b3
    resourceVersion: "2279"
    uid: 752a7bb5-8dd0-4386-b363-1a5e9236fae0
  spec:
    nodeName: storage
    requestFingerprint: bad49261ed29b1154704bb7782f7682f1f2075b8a252726a4bdb8a5d807194f0
    source:
      kind: Volume
      name: pvc-d8829820-4170-4cf2-941e-e423286989d7
      uid: 1293c9ec-0f29-48f4-b2de-2b4a9e7b00da
  status:
    backendGUID: "8316132921326330609"
    backendName: tank/distort/block/vol-03eca7ae80965918f07d2f1351976e7a@snap-dab2416324dc23ae5dc41745a4605bc7
    conditions:
    - lastTransitionTime: "2027-01-04T19:58:48Z"
      message: snapshot tank/distort/block/vol-03eca7ae80965918f07d2f1351976e7a@snap-dab2416324dc23ae5dc41745a4605bc7
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2027-01-04T19:58:47Z"
    filesystem:
      formatStartedAt: "2027-01-04T19:58:03Z"
      formattedAt: "2027-01-04T19:58:06Z"
      type: ext4
      uuid: fba82b31-6e76-868e-be27-2faf73acd055
    poolGUID: "9092140832873773530"
    readyToUse: true
    size: 335544320
    sizeText: 320Mi
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/consistency: Flushed
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:4949d27d-e05c-8834-82fc-abaf186ff92c
      storage.distort.io/handle: snapshot::csi-9f59889f1139409fe3878dc31d970059:5e33b30d-84da-4186-99a2-b38f1a1635ea
      storage.distort.io/requested-by: e2e-upgrade/early-luks
      storage.distort.io/restore-size: "335544320"
    creationTimestamp: "2027-01-04T19:58:51Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-9f59889f1139409fe3878dc31d970059
    resourceVersion: "2322"
    uid: 5e33b30d-84da-4186-99a2-b38f1a1635ea
  spec:
    encrypted: true
    nodeName: storage
    requestFingerprint: d3a3e1ffb307fe29aa29528c11c46506f7fe70b3e9034d970cadb5cdb2293089
    source:
      kind: NVMePartition
      name: pvc-3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4
      namespace: distort-system
      uid: c9546fbd-0f87-4948-b4e9-f17b262fdbd9
  status:
    backendGUID: VC1kpC2i2qhWe4WiCvD0C77dVLptBBNR
    backendName: distort_59fe10de53abe018/snap-eee23254ab19b52de8315fa0040bb57d
    conditions:
    - lastTransitionTime: "2027-01-04T19:58:54Z"
      message: snapshot distort_59fe10de53abe018/snap-eee23254ab19b52de8315fa0040bb57d
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2027-01-04T19:58:51Z"
    filesystem:
      formatStartedAt: "2027-01-04T19:57:37Z"
      formattedAt: "2027-01-04T19:57:47Z"
      type: ext4
      uuid: 4949d27d-e05c-8834-82fc-abaf186ff92c
    readyToUse: true
    size: 352321536
    sizeText: 336Mi
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/consistency: Flushed
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:a36e7ffc-9cab-8ed1-805c-ea987045cf41
      storage.distort.io/handle: snapshot::csi-e7100eb6a1a44c31916807cb90846845:c7a45b58-2a3a-4c42-86f1-a818151fe266
      storage.distort.io/requested-by: e2e-upgrade/early-zvol
      storage.distort.io/restore-size: "335544320"
    creationTimestamp: "2027-01-04T19:58:57Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-e7100eb6a1a44c31916807cb90846845
    resourceVersion: "2365"
    uid: c7a45b58-2a3a-4c42-86f1-a818151fe266
  spec:
    nodeName: storage
    requestFingerprint: 154f1b0764a4d2bd1c3bdb2b5a37405ccb3edf3f2bb62dbc3689807e35c05587
    source:
      kind: Volume
      name: pvc-0d731e9f-f07d-4ed9-821a-ac46321e62cd
      uid: 5e7f53ca-03bd-42c5-8e02-995d5d2473ce
  status:
    backendGUID: "6663169822405206283"
    backendName: tank/distort/block/vol-b41828a1ed3f148a8fe285a7737b16c2@snap-874b57f16b14a8d965344a348bbd0d12
    conditions:
    - lastTransitionTime: "2027-01-04T19:59:00Z"
      message: snapshot tank/distort/block/vol-b41828a1ed3f148a8fe285a7737b16c2@snap-874b57f16b14a8d965344a348bbd0d12
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2027-01-04T19:59:00Z"
    filesystem:
      formatStartedAt: "2027-01-04T19:58:01Z"
      formattedAt: "2027-01-04T19:58:03Z"
      type: ext4
      uuid: a36e7ffc-9cab-8ed1-805c-ea987045cf41
    poolGUID: "9092140832873773530"
    readyToUse: true
    size: 335544320
    sizeText: 320Mi
- apiVersion: storage.distort.io/v1alpha1
  kind: StorageNode
  metadata:
    creationTimestamp: "2027-01-04T19:55:57Z"
    generation: 1
    name: storage
    resourceVersion: "1658"
    uid: 1467e559-2402-4a99-9e8c-1ba5505c1667
  spec:
    authoritativePoolGUIDs:
    - "9092140832873773530"
    enabled: true
    networkDomain: default
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:55:58Z"
      message: ""
      observedGeneration: 1
      reason: ObservationSucceeded
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T19:55:58Z"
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
    lastObservedTime: "2027-01-04T19:56:40Z"
    observedGeneration: 1
    pools:
    - capacityObservedAt: "2027-01-04T19:56:40Z"
      freeBytes: 1459617792
      guid: "9092140832873773530"
      inUse: true
      name: tank
      ready: true
      sampleGeneration: 6
    reachableFrom:
    - default
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-0d731e9f-f07d-4ed9-821a-ac46321e62cd:5e7f53ca-03bd-42c5-8e02-995d5d2473ce
      storage.distort.io/requested-by: e2e-upgrade/early-zvol
    creationTimestamp: "2027-01-04T19:56:29Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-0d731e9f-f07d-4ed9-821a-ac46321e62cd
    resourceVersion: "2090"
    uid: 5e7f53ca-03bd-42c5-8e02-995d5d2473ce
  spec:
    accessMode: ReadWriteOnce
    capacity: 335544320
    deletionPolicy: Delete
    fsType: ext4
    networkDomain: default
    ownerNode: storage
    poolGUID: "9092140832873773530"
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
    - lastTransitionTime: "2027-01-04T19:56:30Z"
      message: on node storage, pool 9092140832873773530
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:30Z"
      message: ZFS volume tank/distort/block/vol-b41828a1ed3f148a8fe285a7737b16c2
        (8191162222724278814) exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:30Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "8191162222724278814"
    datasetPath: tank/distort/block/vol-b41828a1ed3f148a8fe285a7737b16c2
    deviceGUID: 1b241928-e4cd-8676-9890-48d8190c456e
    filesystem:
      formatStartedAt: "2027-01-04T19:58:01Z"
      formattedAt: "2027-01-04T19:58:03Z"
      type: ext4
      uuid: a36e7ffc-9cab-8ed1-805c-ea987045cf41
    portalHost: 10.77.0.10
    portalPort: 4420
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: ReadyToPublish
    targetNQN: nqn.2026-02.io.distort:volume-vol-b41828a1ed3f148a8fe285a7737b16c2
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-76d46f55-b92a-489e-9664-211541464cfc:04a1f7ab-29a0-430c-94da-3f12f5e306d1
      storage.distort.io/requested-by: e2e-upgrade/early-nfs
    creationTimestamp: "2027-01-04T19:56:31Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-76d46f55-b92a-489e-9664-211541464cfc
    resourceVersion: "1599"
    uid: 04a1f7ab-29a0-430c-94da-3f12f5e306d1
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
    poolGUID: "9092140832873773530"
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
    - lastTransitionTime: "2027-01-04T19:56:34Z"
      message: on node storage, pool 9092140832873773530
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:34Z"
      message: ZFS volume tank/distort/fs/vol-c47e49dbd51a8ab61178c6c30ce5e8cb (7038305444681117656)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:34Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "7038305444681117656"
    datasetPath: tank/distort/fs/vol-c47e49dbd51a8ab61178c6c30ce5e8cb
    exportPath: /var/lib/distort/nfs/vol-c47e49dbd51a8ab61178c6c30ce5e8cb
    nfsServer: 10.77.0.10
    portals:
    - address: 10.77.0.10
      port: 2049
      transport: tcp
    sizeText: 320Mi
    state: ReadyToPublish
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-d8829820-4170-4cf2-941e-e423286989d7:1293c9ec-0f29-48f4-b2de-2b4a9e7b00da
      storage.distort.io/requested-by: e2e-upgrade/late-zvol
    creationTimestamp: "2027-01-04T19:56:12Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-d8829820-4170-4cf2-941e-e423286989d7
    resourceVersion: "2092"
    uid: 1293c9ec-0f29-48f4-b2de-2b4a9e7b00da
  spec:
    accessMode: ReadWriteOnce
    capacity: 335544320
    deletionPolicy: Delete
    fsType: ext4
    networkDomain: default
    ownerNode: storage
    poolGUID: "9092140832873773530"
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
    - lastTransitionTime: "2027-01-04T19:56:19Z"
      message: on node storage, pool 9092140832873773530
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:19Z"
      message: ZFS volume tank/distort/block/vol-03eca7ae80965918f07d2f1351976e7a
        (7832656188748019656) exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:19Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "7832656188748019656"
    datasetPath: tank/distort/block/vol-03eca7ae80965918f07d2f1351976e7a
    deviceGUID: 74b4c80d-7642-8b86-9b81-d7791a7db895
    filesystem:
      formatStartedAt: "2027-01-04T19:58:03Z"
      formattedAt: "2027-01-04T19:58:06Z"
      type: ext4
      uuid: fba82b31-6e76-868e-be27-2faf73acd055
    portalHost: 10.77.0.10
    portalPort: 4420
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: ReadyToPublish
    targetNQN: nqn.2026-02.io.distort:volume-vol-03eca7ae80965918f07d2f1351976e7a
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-efcb37c0-b5f3-4335-8a32-e52e71e5362b:13c44e79-f05b-4156-b79d-b39bd43a89f9
      storage.distort.io/requested-by: e2e-upgrade/late-nfs
    creationTimestamp: "2027-01-04T19:56:19Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-efcb37c0-b5f3-4335-8a32-e52e71e5362b
    resourceVersion: "1443"
    uid: 13c44e79-f05b-4156-b79d-b39bd43a89f9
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
    poolGUID: "9092140832873773530"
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
    - lastTransitionTime: "2027-01-04T19:56:22Z"
      message: on node storage, pool 9092140832873773530
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:56:22Z"
      message: ZFS volume tank/distort/fs/vol-378abe620305c92df555aae28ab27974 (15201427524258129370)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:56:22Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "15201427524258129370"
    datasetPath: tank/distort/fs/vol-378abe620305c92df555aae28ab27974
    exportPath: /var/lib/distort/nfs/vol-378abe620305c92df555aae28ab27974
    nfsServer: 10.77.0.10
    portals:
    - address: 10.77.0.10
      port: 2049
      transport: tcp
    sizeText: 320Mi
    state: ReadyToPublish
kind: List
metadata:
  resourceVersion: ""
