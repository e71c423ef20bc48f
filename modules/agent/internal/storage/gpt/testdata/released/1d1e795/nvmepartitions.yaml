apiVersion: v1
items:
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
kind: List
metadata:
  resourceVersion: ""
