apiVersion: v1
items:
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
kind: List
metadata:
  resourceVersion: ""
