apiVersion: v1
items:
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2027-01-02T07:56:54Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0001
    namespace: distort-system
    resourceVersion: "1156"
    uid: a5a8f02f-4ac5-4265-aa34-149b91b3c17d
  spec:
    serialNumber: DISTORT0001
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:54Z"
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
    creationTimestamp: "2027-01-02T07:56:54Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0002
    namespace: distort-system
    resourceVersion: "1160"
    uid: acf64119-cc97-445a-a1dc-e5aec7d1a3b6
  spec:
    serialNumber: DISTORT0002
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:54Z"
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
    creationTimestamp: "2027-01-02T07:56:54Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0003
    namespace: distort-system
    resourceVersion: "1164"
    uid: 5905ea8e-3b6c-4c3d-9655-db73ef79a44a
  spec:
    serialNumber: DISTORT0003
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:54Z"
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
    creationTimestamp: "2027-01-02T07:56:36Z"
    generation: 1
    name: storage-46c6b4aba01575ce
    resourceVersion: "1441"
    uid: 80d30ffb-91d9-4022-a1ba-b215b78d0dcf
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
      uid: acf64119-cc97-445a-a1dc-e5aec7d1a3b6
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: the drive has DISTORT's volume group distort_0680e71237fbb3ea
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 2906652672
    freeText: 2.7Gi
    reservations:
    - name: pvc-ee999e23-1bdc-4560-9d9f-59f850f6075b
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: 1ee2486d-5b4c-48c1-9639-75fb5ce544c3
      volumeManager: lvm
    state: Claimed
    tally:
      count: 3
      digest: 27b4ac21183b322c
    volumeGroup:
      capacity: 4282384384
      volumeManager: lvm
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-02T07:56:36Z"
    generation: 1
    name: storage-5a6c712c89ea3d7e
    resourceVersion: "2017"
    uid: 93bf93b2-a1d2-4413-ae92-d2a2d90724f7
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
      uid: 5905ea8e-3b6c-4c3d-9655-db73ef79a44a
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: the drive has DISTORT's volume group distort_59fe10de53abe018
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2027-01-02T07:57:14Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 3476946944
    freeText: 3.2Gi
    state: Claimed
    tally:
      count: 2
      digest: 34bc4ee705cbbd41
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
    creationTimestamp: "2027-01-02T07:56:36Z"
    generation: 1
    name: storage-c967c9ed654617de
    resourceVersion: "1440"
    uid: 3fc7f59a-0899-4e98-88dc-9ab53c8b3263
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
      uid: a5a8f02f-4ac5-4265-aa34-149b91b3c17d
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: the drive has DISTORT's partition table a8fa68fe-e05c-8cb4-a2ec-06591e8f8660
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:56:36Z"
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
    - name: pvc-c836c930-6ec8-4488-aee7-5decca630150
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: 58060154-ee94-46b3-ab13-1002a101f8b5
    state: Claimed
    tally:
      count: 1
      digest: fa6f9babf300528b
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/late-luks","t":1798876623,"s":"e2e-upgrade/luks"}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-005c4d32-0461-44ec-ab52-be063078bb33:80356426-95f7-441f-8552-21f3aa922a03
      storage.distort.io/requested-by: e2e-upgrade/late-luks
    creationTimestamp: "2027-01-02T07:56:59Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-005c4d32-0461-44ec-ab52-be063078bb33
    namespace: distort-system
    resourceVersion: "1946"
    uid: 80356426-95f7-441f-8552-21f3aa922a03
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: 5905ea8e-3b6c-4c3d-9655-db73ef79a44a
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
      lvolName: vol-3bf2b30be0d9d78aaac5cec5d69b08a2
      lvolUUID: DgANYfjyexRDzxwTQQ7iQOtPsiDFVpc1
      lvstoreName: distort_59fe10de53abe018
      lvstoreUUID: UbUcqscptJONSR5vRbtc5lz5cUd5oCm1
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:03Z"
      message: on node storage, drive DISTORT0003
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:03Z"
      message: claim distort-system/drive-distort0003 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:57:03Z"
      message: thin logical volume vol-3bf2b30be0d9d78aaac5cec5d69b08a2 (DgANYfjyexRDzxwTQQ7iQOtPsiDFVpc1)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:03Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-3bf2b30be0d9d78aaac5cec5d69b08a2
    filesystem:
      formatStartedAt: "2027-01-02T07:57:48Z"
      formattedAt: "2027-01-02T07:57:54Z"
      type: ext4
      uuid: ca844b94-62fb-8255-935c-ede71be0474d
    logicalBlockSize: 512
    namespaceNGUID: 27bc88c8-4556-8738-97cf-3ab4eff085dc
    namespaceUUID: 695ba34a-2c55-84e8-b7c2-9bd520d89262
    nqn: nqn.2026-02.io.distort:volume-vol-3bf2b30be0d9d78aaac5cec5d69b08a2
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 336Mi
    snapshotCapacity: 33619968
    state: Exported
    volumeHandle: partition:distort-system:pvc-005c4d32-0461-44ec-ab52-be063078bb33:80356426-95f7-441f-8552-21f3aa922a03
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/early-luks","t":1798876633,"s":"e2e-upgrade/luks"}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca:36578930-63b0-460e-878c-33a416138dcf
      storage.distort.io/requested-by: e2e-upgrade/early-luks
    creationTimestamp: "2027-01-02T07:57:11Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca
    namespace: distort-system
    resourceVersion: "2015"
    uid: 36578930-63b0-460e-878c-33a416138dcf
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: 5905ea8e-3b6c-4c3d-9655-db73ef79a44a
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
      lvolName: vol-cf9dd3dfcbe0117fcf8bd6200cc42863
      lvolUUID: N5ZKl9CFccy7tKtH5Qe5Kevl3d72MXJc
      lvstoreName: distort_59fe10de53abe018
      lvstoreUUID: UbUcqscptJONSR5vRbtc5lz5cUd5oCm1
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:13Z"
      message: on node storage, drive DISTORT0003
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:13Z"
      message: claim distort-system/drive-distort0003 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:57:13Z"
      message: thin logical volume vol-cf9dd3dfcbe0117fcf8bd6200cc42863 (N5ZKl9CFccy7tKtH5Qe5Kevl3d72MXJc)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:13Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-cf9dd3dfcbe0117fcf8bd6200cc42863
    filesystem:
      formatStartedAt: "2027-01-02T07:57:49Z"
      formattedAt: "2027-01-02T07:57:56Z"
      type: ext4
      uuid: 50032e22-754f-81ec-a8dc-80b74e42aab8
    logicalBlockSize: 512
    namespaceNGUID: 3f6cb2f2-ebf8-878c-a4c8-859ed572d2ab
    namespaceUUID: 7434805e-0582-8691-9b57-40550a1723da
    nqn: nqn.2026-02.io.distort:volume-vol-cf9dd3dfcbe0117fcf8bd6200cc42863
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 336Mi
    snapshotCapacity: 33619968
    state: Exported
    volumeHandle: partition:distort-system:pvc-04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca:36578930-63b0-460e-878c-33a416138dcf
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-8572fa96-15cc-40ab-8c4c-579900e1685e:250a9ef8-ac13-49a4-b6ef-02382603e7c5
      storage.distort.io/requested-by: e2e-upgrade/late-xfs
    creationTimestamp: "2027-01-02T07:56:56Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-8572fa96-15cc-40ab-8c4c-579900e1685e
    namespace: distort-system
    resourceVersion: "1604"
    uid: 250a9ef8-ac13-49a4-b6ef-02382603e7c5
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: acf64119-cc97-445a-a1dc-e5aec7d1a3b6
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
      lvolName: vol-285f23b0e1017a6e91ba8d2cb9549b6d
      lvolUUID: S62xlhQfvS6bW0ZgqFOdMnlRm5GiimMg
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: ijv6epZdVMWFcOiRIoVnyFSGbKATn3Ul
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:58Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:56:58Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:56:58Z"
      message: linear logical volume vol-285f23b0e1017a6e91ba8d2cb9549b6d (S62xlhQfvS6bW0ZgqFOdMnlRm5GiimMg)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:56:58Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-285f23b0e1017a6e91ba8d2cb9549b6d
    filesystem:
      formatStartedAt: "2027-01-02T07:57:27Z"
      formattedAt: "2027-01-02T07:57:29Z"
      type: xfs
      uuid: b7400748-85c5-83e9-879f-be98a8c16422
    logicalBlockSize: 512
    namespaceNGUID: a10376b3-c0ff-8aae-ac72-dd79bbc4c277
    namespaceUUID: 9b12841b-d2e4-8abc-9125-c50daeb3bd42
    nqn: nqn.2026-02.io.distort:volume-vol-285f23b0e1017a6e91ba8d2cb9549b6d
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-8572fa96-15cc-40ab-8c4c-579900e1685e:250a9ef8-ac13-49a4-b6ef-02382603e7c5
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-8c7e87ac-6319-4976-b6ba-42087e2fafb4:6afceb0d-7d14-4fc2-b201-4dfc4898b7f9
      storage.distort.io/requested-by: e2e-upgrade/late-ext4
    creationTimestamp: "2027-01-02T07:56:54Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-8c7e87ac-6319-4976-b6ba-42087e2fafb4
    namespace: distort-system
    resourceVersion: "1551"
    uid: 6afceb0d-7d14-4fc2-b201-4dfc4898b7f9
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: a5a8f02f-4ac5-4265-aa34-149b91b3c17d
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
      partitionUUID: ffb67cde-c0e4-8240-b7e9-d10934e1474c
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:56Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:56:56Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:56:56Z"
      message: partition vol-47a40bf90ecd7b498a49817353a351f2 (ffb67cde-c0e4-8240-b7e9-d10934e1474c)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:56:56Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-47a40bf90ecd7b498a49817353a351f2
    filesystem:
      formatStartedAt: "2027-01-02T07:57:20Z"
      formattedAt: "2027-01-02T07:57:21Z"
      type: ext4
      uuid: af178d5f-8eb9-803f-88fd-25f638b9c1c1
    logicalBlockSize: 512
    namespaceNGUID: 91d1cdc4-84c9-87ef-a36e-4da1557df51c
    namespaceUUID: 2cfb1ba2-04cf-8bd0-be60-9cac9ac4d093
    nqn: nqn.2026-02.io.distort:volume-vol-47a40bf90ecd7b498a49817353a351f2
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-8c7e87ac-6319-4976-b6ba-42087e2fafb4:6afceb0d-7d14-4fc2-b201-4dfc4898b7f9
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-c836c930-6ec8-4488-aee7-5decca630150:58060154-ee94-46b3-ab13-1002a101f8b5
      storage.distort.io/requested-by: e2e-upgrade/early-ext4
    creationTimestamp: "2027-01-02T07:57:08Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-c836c930-6ec8-4488-aee7-5decca630150
    namespace: distort-system
    resourceVersion: "1549"
    uid: 58060154-ee94-46b3-ab13-1002a101f8b5
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: a5a8f02f-4ac5-4265-aa34-149b91b3c17d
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
      partitionUUID: 1f44642e-8858-8a75-8779-b51226a970ef
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:09Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:09Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:57:09Z"
      message: partition vol-30402cd725dbd441a1ef1609247ce0c2 (1f44642e-8858-8a75-8779-b51226a970ef)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:09Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-30402cd725dbd441a1ef1609247ce0c2
    filesystem:
      formatStartedAt: "2027-01-02T07:57:21Z"
      formattedAt: "2027-01-02T07:57:21Z"
      type: ext4
      uuid: 98d748d5-8347-892b-9d91-6386a5b306da
    logicalBlockSize: 512
    namespaceNGUID: ce45530d-7982-8e3b-b205-31e91b280ec7
    namespaceUUID: b2777e54-0c29-8c8d-a658-3c0e43c1e3df
    nqn: nqn.2026-02.io.distort:volume-vol-30402cd725dbd441a1ef1609247ce0c2
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-c836c930-6ec8-4488-aee7-5decca630150:58060154-ee94-46b3-ab13-1002a101f8b5
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-e9970779-78dc-47fc-93f9-9354f8bbda80:494269ff-4f12-4162-b4cd-09153e8e3b0e
      storage.distort.io/requested-by: e2e-upgrade/early-xfs
    creationTimestamp: "2027-01-02T07:57:09Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-e9970779-78dc-47fc-93f9-9354f8bbda80
    namespace: distort-system
    resourceVersion: "1608"
    uid: 494269ff-4f12-4162-b4cd-09153e8e3b0e
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: acf64119-cc97-445a-a1dc-e5aec7d1a3b6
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
      lvolName: vol-eecc1c2868b4b926c8fef80549ae5b69
      lvolUUID: 2HzQP69rmItXvofi9mYnU0ri8g3Wiq1e
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: ijv6epZdVMWFcOiRIoVnyFSGbKATn3Ul
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:10Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:10Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:57:10Z"
      message: linear logical volume vol-eecc1c2868b4b926c8fef80549ae5b69 (2HzQP69rmItXvofi9mYnU0ri8g3Wiq1e)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:10Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-eecc1c2868b4b926c8fef80549ae5b69
    filesystem:
      formatStartedAt: "2027-01-02T07:57:28Z"
      formattedAt: "2027-01-02T07:57:30Z"
      type: xfs
      uuid: 752b8589-baed-8916-8806-987308dd2103
    logicalBlockSize: 512
    namespaceNGUID: f9a6abe2-8924-8140-81dd-51ee323ea8cb
    namespaceUUID: 6643429a-2d09-8373-978e-960e0c9eecfa
    nqn: nqn.2026-02.io.distort:volume-vol-eecc1c2868b4b926c8fef80549ae5b69
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-e9970779-78dc-47fc-93f9-9354f8bbda80:494269ff-4f12-4162-b4cd-09153e8e3b0e
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-ee999e23-1bdc-4560-9d9f-59f850f6075b:1ee2486d-5b4c-48c1-9639-75fb5ce544c3
      storage.distort.io/requested-by: e2e-upgrade/early-raw
    creationTimestamp: "2027-01-02T07:57:10Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-ee999e23-1bdc-4560-9d9f-59f850f6075b
    namespace: distort-system
    resourceVersion: "1404"
    uid: 1ee2486d-5b4c-48c1-9639-75fb5ce544c3
  spec:
    accessMode: ReadWriteOnce
    accessType: block
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: acf64119-cc97-445a-a1dc-e5aec7d1a3b6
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
      lvolName: vol-bd76b717bbaff97c207c638666b4a44c
      lvolUUID: AGrHyjQLzaJiuZMdLWaGyF90ouABXvvF
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: ijv6epZdVMWFcOiRIoVnyFSGbKATn3Ul
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:11Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:11Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:57:11Z"
      message: linear logical volume vol-bd76b717bbaff97c207c638666b4a44c (AGrHyjQLzaJiuZMdLWaGyF90ouABXvvF)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:11Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-bd76b717bbaff97c207c638666b4a44c
    logicalBlockSize: 512
    namespaceNGUID: e3e240e3-3f06-8ddd-a641-46e12b9935fd
    namespaceUUID: bd69f263-5d39-8b94-be38-4527f8f300b9
    nqn: nqn.2026-02.io.distort:volume-vol-bd76b717bbaff97c207c638666b4a44c
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-ee999e23-1bdc-4560-9d9f-59f850f6075b:1ee2486d-5b4c-48c1-9639-75fb5ce544c3
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-f31a963e-1434-45a4-abee-c68aa861960f:dcc08d22-54b8-4b7d-b5bf-0793b93f8e02
      storage.distort.io/requested-by: e2e-upgrade/late-raw
    creationTimestamp: "2027-01-02T07:56:58Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-f31a963e-1434-45a4-abee-c68aa861960f
    namespace: distort-system
    resourceVersion: "1246"
    uid: dcc08d22-54b8-4b7d-b5bf-0793b93f8e02
  spec:
    accessMode: ReadWriteOnce
    accessType: block
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: acf64119-cc97-445a-a1dc-e5aec7d1a3b6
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
      lvolName: vol-aef9aa445773faa37ede4790e05e4e20
      lvolUUID: ksGDjV081gdj8QUvGbo9dXc3k0TvEkRY
      lvstoreName: distort_0680e71237fbb3ea
      lvstoreUUID: ijv6epZdVMWFcOiRIoVnyFSGbKATn3Ul
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:59Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:56:59Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:56:59Z"
      message: linear logical volume vol-aef9aa445773faa37ede4790e05e4e20 (ksGDjV081gdj8QUvGbo9dXc3k0TvEkRY)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:56:59Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-aef9aa445773faa37ede4790e05e4e20
    logicalBlockSize: 512
    namespaceNGUID: 6edbc79d-b5a8-8c29-be34-9b33756fdc5c
    namespaceUUID: 7be06426-08e4-8b86-bbab-a4286b369769
    nqn: nqn.2026-02.io.distort:volume-vol-aef9aa445773faa37ede4790e05e4e20
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-f31a963e-1434-45a4-abee-c68aa861960f:dcc08d22-54b8-4b7d-b5bf-0793b93f8e02
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/flush-request: "1"
    creationTimestamp: "2027-01-02T07:57:59Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-135d249854d4284ad116d14ded1ff281
    namespace: distort-system
    resourceVersion: "1962"
    uid: a4fcd284-9727-4fbe-b780-58bccc59c2ad
  spec:
    attachmentID: 6ec53d4e-8e36-4329-a011-8459e72fa229
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: Volume
      name: pvc-40a6521f-f4ee-48b0-ab9b-3851bf504953
      uid: 375d10d8-702a-438c-a1ca-85706aba2904
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:59Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:59Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:58:01Z"
      formattedAt: "2027-01-02T07:58:03Z"
      type: ext4
      uuid: f6483eca-e4d7-81d0-b629-4001b0839859
    flush:
      request: 1
    hostNQN: nqn.2026-01.io.distort:host-189f969583f95d84819c6b84ac5968f1
    observedAttachmentID: 6ec53d4e-8e36-4329-a011-8459e72fa229
    observedHostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-02T07:57:16Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-1d62c89c5f604c9d405cf62bf1578fb7
    namespace: distort-system
    resourceVersion: "1543"
    uid: 2ff63897-8ba5-437e-bbb2-a19d4d42e990
  spec:
    attachmentID: 3e511be6-98c5-4233-a263-aef62660434d
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-8c7e87ac-6319-4976-b6ba-42087e2fafb4
      namespace: distort-system
      uid: 6afceb0d-7d14-4fc2-b201-4dfc4898b7f9
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:17Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:17Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:57:20Z"
      formattedAt: "2027-01-02T07:57:21Z"
      type: ext4
      uuid: af178d5f-8eb9-803f-88fd-25f638b9c1c1
    hostNQN: nqn.2026-01.io.distort:host-d22ca1f3c072edfdbb82c5439dae1e15
    observedAttachmentID: 3e511be6-98c5-4233-a263-aef62660434d
    observedHostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-02T07:57:25Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-2a6f5b01a5c03df62cf54f59d9960204
    namespace: distort-system
    resourceVersion: "1601"
    uid: c9f956b6-5abf-452a-96ad-0db732dfa9be
  spec:
    attachmentID: 8db0be04-b1cc-4871-8cff-6ab0a932fdd6
    authentication: required
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-8572fa96-15cc-40ab-8c4c-579900e1685e
      namespace: distort-system
      uid: 250a9ef8-ac13-49a4-b6ef-02382603e7c5
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:25Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:25Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:57:27Z"
      formattedAt: "2027-01-02T07:57:29Z"
      type: xfs
      uuid: b7400748-85c5-83e9-879f-be98a8c16422
    hostNQN: nqn.2026-01.io.distort:host-4b4afbbef3fa8d24f1dfdb736ff84ec6
    observedAttachmentID: 8db0be04-b1cc-4871-8cff-6ab0a932fdd6
    observedHostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-02T07:57:35Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-371fcd02420d38ebf9420285fde39f78
    namespace: distort-system
    resourceVersion: "1646"
    uid: fdfc1998-d9c4-4020-8b66-b630ed40c46f
  spec:
    attachmentID: 70ba874e-54fb-4616-b48b-f32c7c7f97dd
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-f31a963e-1434-45a4-abee-c68aa861960f
      namespace: distort-system
      uid: dcc08d22-54b8-4b7d-b5bf-0793b93f8e02
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:35Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:35Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-622ce923b4e3a90d232608dbda2ae156
    observedAttachmentID: 70ba874e-54fb-4616-b48b-f32c7c7f97dd
    observedHostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-02T07:58:07Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-3e2322e3fd17de19f50d480fbb7cd5a1
    namespace: distort-system
    resourceVersion: "1859"
    uid: 79df38e8-63ce-4665-9b05-8e6d49108dc9
  spec:
    attachmentID: 9baa4b75-d039-44f2-a364-f4be5446fe09
    clientAddresses:
    - 10.77.0.12
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    nodeID: consumer-2
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-cd1d5bdf-97b1-497f-859f-57c1eecc2764
      uid: f54ab1f0-76b5-44ee-be42-98a8c197b625
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:58:09Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: 9baa4b75-d039-44f2-a364-f4be5446fe09
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-02T07:58:07Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-5f976677372f92935518fc9380149104
    namespace: distort-system
    resourceVersion: "1853"
    uid: 0740f566-0652-4241-babb-01c2727cd2aa
  spec:
    attachmentID: e8940bdb-ae4d-4f59-92b7-39b7cec3c86e
    clientAddresses:
    - 10.77.0.11
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    nodeID: consumer-1
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-794ee1cc-651a-490e-865b-121d6132cc77
      uid: 8d8fa540-4ad3-4000-b7e4-c3b376773e6b
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:58:09Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: e8940bdb-ae4d-4f59-92b7-39b7cec3c86e
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/flush-request: "1"
    creationTimestamp: "2027-01-02T07:57:39Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-632698d038ae6545ec2dc9c4f1db0eaa
    namespace: distort-system
    resourceVersion: "1995"
    uid: 063e0b4a-dd06-46b2-a8f6-2aa6b369573f
  spec:
    attachmentID: ed271919-9ec4-491a-8dec-e79f4981b9ef
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca
      namespace: distort-system
      uid: 36578930-63b0-460e-878c-33a416138dcf
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:40Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:40Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:57:49Z"
      formattedAt: "2027-01-02T07:57:56Z"
      type: ext4
      uuid: 50032e22-754f-81ec-a8dc-80b74e42aab8
    flush:
      request: 1
    hostNQN: nqn.2026-01.io.distort:host-67ce0ee360327f8db89fbe5eb9119801
    observedAttachmentID: ed271919-9ec4-491a-8dec-e79f4981b9ef
    observedHostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
    writeCache: 2b703eb0-d555-4ce0-92a3-d3e8fdd1f360/2b703eb0-d555-4ce0-92a3-d3e8fdd1f360/14.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-02T07:57:25Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-909febea8ba9f08d99a5104bfbeb6d26
    namespace: distort-system
    resourceVersion: "1607"
    uid: 6a95e56b-eefa-4194-82fe-9175e8a5e47e
  spec:
    attachmentID: d04f57bf-29de-4f6b-9add-101915eda53d
    authentication: required
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-e9970779-78dc-47fc-93f9-9354f8bbda80
      namespace: distort-system
      uid: 494269ff-4f12-4162-b4cd-09153e8e3b0e
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:26Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:26Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:57:28Z"
      formattedAt: "2027-01-02T07:57:30Z"
      type: xfs
      uuid: 752b8589-baed-8916-8806-987308dd2103
    hostNQN: nqn.2026-01.io.distort:host-128915d1fe277a7336f6b276fa329803
    observedAttachmentID: d04f57bf-29de-4f6b-9add-101915eda53d
    observedHostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/flush-request: "1"
    creationTimestamp: "2027-01-02T07:57:39Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-992669c3ab3b5cc9b8eef818e5f69c4c
    namespace: distort-system
    resourceVersion: "1923"
    uid: a6082338-5a64-4fef-97a4-907295441197
  spec:
    attachmentID: 2c3b5668-9f4d-4201-8e93-5cfe1319aabc
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-005c4d32-0461-44ec-ab52-be063078bb33
      namespace: distort-system
      uid: 80356426-95f7-441f-8552-21f3aa922a03
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:40Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:40Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:57:48Z"
      formattedAt: "2027-01-02T07:57:54Z"
      type: ext4
      uuid: ca844b94-62fb-8255-935c-ede71be0474d
    flush:
      request: 1
    hostNQN: nqn.2026-01.io.distort:host-5de472949910f81ebdbe103d45e982de
    observedAttachmentID: 2c3b5668-9f4d-4201-8e93-5cfe1319aabc
    observedHostPublicKey: kK3aCiiZfnq369nNMRHhiVrgpfw23sCJFzWkDMTNbyA=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
    writeCache: 2b703eb0-d555-4ce0-92a3-d3e8fdd1f360/2b703eb0-d555-4ce0-92a3-d3e8fdd1f360/14.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/flush-request: "1"
    creationTimestamp: "2027-01-02T07:57:59Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-a5f598c4818dc07446b0077dcfa37e20
    namespace: distort-system
    resourceVersion: "2029"
    uid: 9f449fd6-8330-4126-b327-ec7f2bc9fd4a
  spec:
    attachmentID: 0a7f9758-a3a8-4917-af6e-d2941437ad29
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: Volume
      name: pvc-75ec0b1e-c0b8-48fe-8145-5fca25fe576b
      uid: ddde8871-32c6-41dc-a013-53002262233d
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:58:00Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:58:00Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:58:01Z"
      formattedAt: "2027-01-02T07:58:02Z"
      type: ext4
      uuid: 335af32b-260c-8b6b-97df-808d6a33d86a
    flush:
      request: 1
    hostNQN: nqn.2026-01.io.distort:host-778c4c729a7cb7fa8c3dbf1ab84d8304
    observedAttachmentID: 0a7f9758-a3a8-4917-af6e-d2941437ad29
    observedHostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-02T07:57:16Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-be490ef188d2843918d039429c74e188
    namespace: distort-system
    resourceVersion: "1541"
    uid: 79f92738-f462-4550-a8cc-3b1b32e95553
  spec:
    attachmentID: 40ee8680-6181-4ec9-9ca2-20221b4cc20a
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-c836c930-6ec8-4488-aee7-5decca630150
      namespace: distort-system
      uid: 58060154-ee94-46b3-ab13-1002a101f8b5
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:17Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:17Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:57:21Z"
      formattedAt: "2027-01-02T07:57:21Z"
      type: ext4
      uuid: 98d748d5-8347-892b-9d91-6386a5b306da
    hostNQN: nqn.2026-01.io.distort:host-8fe3dd2487b6e588a26c1d773ee19882
    observedAttachmentID: 40ee8680-6181-4ec9-9ca2-20221b4cc20a
    observedHostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
    creationTimestamp: "2027-01-02T07:57:35Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-f4f6cfe0a76854279c4b4fde696a44c6
    namespace: distort-system
    resourceVersion: "1644"
    uid: 17edc5dc-cbe7-4f62-ae71-4b8da8857a82
  spec:
    attachmentID: 88502095-0fd5-4b10-9887-6b3400881a3d
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-ee999e23-1bdc-4560-9d9f-59f850f6075b
      namespace: distort-system
      uid: 1ee2486d-5b4c-48c1-9639-75fb5ce544c3
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:35Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:57:35Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-b15e44ee72f8b839e6506a43b8a7e12a
    observedAttachmentID: 88502095-0fd5-4b10-9887-6b3400881a3d
    observedHostPublicKey: HXn57g1tN2e2dbIB+fooDqIpTR4yqWuj/HHh9uzEyRI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2027-01-02T07:56:36Z"
    generation: 1
    name: storage
    resourceVersion: "2018"
    uid: 6083604e-fdb6-4447-9813-27f9c14b1f9f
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
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2027-01-02T07:56:36Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-02T07:57:26Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 9961340928
    freeText: 9.3Gi
    lastHeartbeatTime: "2027-01-02T07:57:26Z"
    totalCapacity: 12746489856
    totalText: 11.9Gi
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/consistency: Flushed
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:ca844b94-62fb-8255-935c-ede71be0474d
      storage.distort.io/handle: snapshot::csi-15f2e03db0552e7d98729c2cf071f0ac:435884a9-3dad-4f2c-bdc1-6757c9619bf5
      storage.distort.io/requested-by: e2e-upgrade/late-luks
      storage.distort.io/restore-size: "335544320"
    creationTimestamp: "2027-01-02T07:58:23Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-15f2e03db0552e7d98729c2cf071f0ac
    resourceVersion: "1935"
    uid: 435884a9-3dad-4f2c-bdc1-6757c9619bf5
  spec:
    encrypted: true
    nodeName: storage
    requestFingerprint: 9a9a26eac93c56c62c17decfcd43c3e0928fe36b631cfd13d17978dc14983398
    source:
      kind: NVMePartition
      name: pvc-005c4d32-0461-44ec-ab52-be063078bb33
      namespace: distort-system
      uid: 80356426-95f7-441f-8552-21f3aa922a03
  status:
    backendGUID: gdk3gTd3bAgLGkJPVWBerOCPhYs9vQMI
    backendName: distort_59fe10de53abe018/snap-50110fc380b7a20aebefb06edfc3a31a
    conditions:
    - lastTransitionTime: "2027-01-02T07:58:26Z"
      message: snapshot distort_59fe10de53abe018/snap-50110fc380b7a20aebefb06edfc3a31a
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2027-01-02T07:58:24Z"
    filesystem:
      formatStartedAt: "2027-01-02T07:57:48Z"
      formattedAt: "2027-01-02T07:57:54Z"
      type: ext4
      uuid: ca844b94-62fb-8255-935c-ede71be0474d
    readyToUse: true
    size: 352321536
    sizeText: 336Mi
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/consistency: Flushed
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:335af32b-260c-8b6b-97df-808d6a33d86a
      storage.distort.io/handle: snapshot::csi-4fa8f6ad408e97a00880bc87842a09d5:2ce1fd51-ab27-415a-b07f-3666e062e876
      storage.distort.io/requested-by: e2e-upgrade/early-zvol
      storage.distort.io/restore-size: "335544320"
    creationTimestamp: "2027-01-02T07:58:36Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-4fa8f6ad408e97a00880bc87842a09d5
    resourceVersion: "2040"
    uid: 2ce1fd51-ab27-415a-b07f-3666e062e876
  spec:
    nodeName: storage
    requestFingerprint: 13318a46c8c1b33d504931d6368e7a3b25bec846d313caf4e03a0378144b4d02
    source:
      kind: Volume
      name: pvc-75ec0b1e-c0b8-48fe-8145-5fca25fe576b
      uid: ddde8871-32c6-41dc-a013-53002262233d
  status:
    backendGUID: "10202497035613805088"
    backendName: tank/distort/block/vol-39881b2c37e2bfa32b30b038a8fdafc5@snap-3c334ffdebe2bde38b7bd7ac6c4f93d3
    conditions:
    - lastTransitionTime: "2027-01-02T07:58:37Z"
      message: snapshot tank/distort/block/vol-39881b2c37e2bfa32b30b038a8fdafc5@snap-3c334ffdebe2bde38b7bd7ac6c4f93d3
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2027-01-02T07:58:37Z"
    filesystem:
      formatStartedAt: "2027-01-02T07:58:01Z"
      formattedAt: "2027-01-02T07:58:02Z"
      type: ext4
      uuid: 335af32b-260c-8b6b-97df-808d6a33d86a
    poolGUID: "16643701633809446460"
    readyToUse: true
    size: 335544320
    sizeText: 320Mi
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/consistency: Flushed
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:f6483eca-e4d7-81d0-b629-4001b0839859
      storage.distort.io/handle: snapshot::csi-b3046cb5bfbd9d4e34e67d17aa4ab674:43a37da5-6542-47ff-9897-6a3e912a28d1
      storage.distort.io/requested-by: e2e-upgrade/late-zvol
      storage.distort.io/restore-size: "335544320"
    creationTimestamp: "2027-01-02T07:58:28Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-b3046cb5bfbd9d4e34e67d17aa4ab674
    resourceVersion: "1970"
    uid: 43a37da5-6542-47ff-9897-6a3e912a28d1
  spec:
    nodeName: storage
    requestFingerprint: e5770517399afb9331f261f7cb1ca733174ec372cfeb0e624e3be143c2557dc7
    source:
      kind: Volume
      name: pvc-40a6521f-f4ee-48b0-ab9b-3851bf504953
      uid: 375d10d8-702a-438c-a1ca-85706aba2904
  status:
    backendGUID: "2617435866118724992"
    backendName: tank/distort/block/vol-fbd09b744781fe172e4faa7786ab50ad@snap-f217e55bdea5526397abcc6738e65efd
    conditions:
    - lastTransitionTime: "2027-01-02T07:58:30Z"
      message: snapshot tank/distort/block/vol-fbd09b744781fe172e4faa7786ab50ad@snap-f217e55bdea5526397abcc6738e65efd
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2027-01-02T07:58:30Z"
    filesystem:
      formatStartedAt: "2027-01-02T07:58:01Z"
      formattedAt: "2027-01-02T07:58:03Z"
      type: ext4
      uuid: f6483eca-e4d7-81d0-b629-4001b0839859
    poolGUID: "16643701633809446460"
    readyToUse: true
    size: 335544320
    sizeText: 320Mi
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    annotations:
      storage.distort.io/consistency: Flushed
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/filesystem: ext4:50032e22-754f-81ec-a8dc-80b74e42aab8
      storage.distort.io/handle: snapshot::csi-bcea679e103126a4e5c4562c081a9b9c:f5652c28-ee10-4db4-9d3f-5b36d3f98937
      storage.distort.io/requested-by: e2e-upgrade/early-luks
      storage.distort.io/restore-size: "335544320"
    creationTimestamp: "2027-01-02T07:58:32Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-bcea679e103126a4e5c4562c081a9b9c
    resourceVersion: "2002"
    uid: f5652c28-ee10-4db4-9d3f-5b36d3f98937
  spec:
    encrypted: true
    nodeName: storage
    requestFingerprint: b53c7670c53b135c6b77e38d9b883c4eb4d6dbae14ab85ee0f5f7032f993e096
    source:
      kind: NVMePartition
      name: pvc-04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca
      namespace: distort-system
      uid: 36578930-63b0-460e-878c-33a416138dcf
  status:
    backendGUID: oio0PSl0e0f8Dm796jWPzxWxZzVwpAQT
    backendName: distort_59fe10de53abe018/snap-aae3fb061bda3879aeeb29ae8039b322
    conditions:
    - lastTransitionTime: "2027-01-02T07:58:33Z"
      message: snapshot distort_59fe10de53abe018/snap-aae3fb061bda3879aeeb29ae8039b322
        exists
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2027-01-02T07:58:32Z"
    filesystem:
      formatStartedAt: "2027-01-02T07:57:49Z"
      formattedAt: "2027-01-02T07:57:56Z"
      type: ext4
      uuid: 50032e22-754f-81ec-a8dc-80b74e42aab8
    readyToUse: true
    size: 352321536
    sizeText: 336Mi
- apiVersion: storage.distort.io/v1alpha1
  kind: StorageNode
  metadata:
    creationTimestamp: "2027-01-02T07:56:53Z"
    generation: 1
    name: storage
    resourceVersion: "1527"
    uid: 1ada8362-88f4-4cc6-bb59-0cfce3f94189
  spec:
    authoritativePoolGUIDs:
    - "16643701633809446460"
    enabled: true
    networkDomain: default
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:56:54Z"
      message: ""
      observedGeneration: 1
      reason: ObservationSucceeded
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-02T07:56:54Z"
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
    lastObservedTime: "2027-01-02T07:57:19Z"
    observedGeneration: 1
    pools:
    - capacityObservedAt: "2027-01-02T07:57:19Z"
      freeBytes: 1459617792
      guid: "16643701633809446460"
      inUse: true
      name: tank
      ready: true
      sampleGeneration: 5
    reachableFrom:
    - default
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-40a6521f-f4ee-48b0-ab9b-3851bf504953:375d10d8-702a-438c-a1ca-85706aba2904
      storage.distort.io/requested-by: e2e-upgrade/late-zvol
    creationTimestamp: "2027-01-02T07:57:03Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-40a6521f-f4ee-48b0-ab9b-3851bf504953
    resourceVersion: "1824"
    uid: 375d10d8-702a-438c-a1ca-85706aba2904
  spec:
    accessMode: ReadWriteOnce
    capacity: 335544320
    deletionPolicy: Delete
    fsType: ext4
    networkDomain: default
    ownerNode: storage
    poolGUID: "16643701633809446460"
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
    accountedGeneration: 2
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:05Z"
      message: on node storage, pool 16643701633809446460
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:05Z"
      message: ZFS volume tank/distort/block/vol-fbd09b744781fe172e4faa7786ab50ad
        (16606927986100648858) exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:05Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "16606927986100648858"
    datasetPath: tank/distort/block/vol-fbd09b744781fe172e4faa7786ab50ad
    deviceGUID: 4ca68e54-d988-8547-bc63-fdd4050b081b
    filesystem:
      formatStartedAt: "2027-01-02T07:58:01Z"
      formattedAt: "2027-01-02T07:58:03Z"
      type: ext4
      uuid: f6483eca-e4d7-81d0-b629-4001b0839859
    portalHost: 10.77.0.10
    portalPort: 4420
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: ReadyToPublish
    targetNQN: nqn.2026-02.io.distort:volume-vol-fbd09b744781fe172e4faa7786ab50ad
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-75ec0b1e-c0b8-48fe-8145-5fca25fe576b:ddde8871-32c6-41dc-a013-53002262233d
      storage.distort.io/requested-by: e2e-upgrade/early-zvol
    creationTimestamp: "2027-01-02T07:57:13Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-75ec0b1e-c0b8-48fe-8145-5fca25fe576b
    resourceVersion: "1822"
    uid: ddde8871-32c6-41dc-a013-53002262233d
  spec:
    accessMode: ReadWriteOnce
    capacity: 335544320
    deletionPolicy: Delete
    fsType: ext4
    networkDomain: default
    ownerNode: storage
    poolGUID: "16643701633809446460"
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
    accountedGeneration: 4
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:15Z"
      message: on node storage, pool 16643701633809446460
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:15Z"
      message: ZFS volume tank/distort/block/vol-39881b2c37e2bfa32b30b038a8fdafc5
        (15064455859006206772) exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:15Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "15064455859006206772"
    datasetPath: tank/distort/block/vol-39881b2c37e2bfa32b30b038a8fdafc5
    deviceGUID: c5da1c14-bb88-82ef-b79c-44842ad5ee2a
    filesystem:
      formatStartedAt: "2027-01-02T07:58:01Z"
      formattedAt: "2027-01-02T07:58:02Z"
      type: ext4
      uuid: 335af32b-260c-8b6b-97df-808d6a33d86a
    portalHost: 10.77.0.10
    portalPort: 4420
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 320Mi
    state: ReadyToPublish
    targetNQN: nqn.2026-02.io.distort:volume-vol-39881b2c37e2bfa32b30b038a8fdafc5
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: volume::pvc-794ee1cc-651a-490e-865b-121d6132cc77:8d8fa540-4ad3-4000-b7e4-c3b376773e6b
      storage.distort.io/requested-by: e2e-upgrade/early-nfs
    creationTimestamp: "2027-01-02T07:57:15Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-794ee1cc-651a-490e-865b-121d6132cc77
    resourceVersion: "1479"
    uid: 8d8fa540-4ad3-4000-b7e4-c3b376773e6b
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
    poolGUID: "16643701633809446460"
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
    accountedGeneration: 5
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:16Z"
      message: on node storage, pool 16643701633809446460
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:16Z"
      message: ZFS volume tank/distort/fs/vol-16dbec6da2e1782be1f6d120ed3bd283 (143946298966688159)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:16Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "143946298966688159"
    datasetPath: tank/distort/fs/vol-16dbec6da2e1782be1f6d120ed3bd283
    exportPath: /var/lib/distort/nfs/vol-16dbec6da2e1782be1f6d120ed3bd283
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
      storage.distort.io/handle: volume::pvc-cd1d5bdf-97b1-497f-859f-57c1eecc2764:f54ab1f0-76b5-44ee-be42-98a8c197b625
      storage.distort.io/requested-by: e2e-upgrade/late-nfs
    creationTimestamp: "2027-01-02T07:57:05Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-cd1d5bdf-97b1-497f-859f-57c1eecc2764
    resourceVersion: "1336"
    uid: f54ab1f0-76b5-44ee-be42-98a8c197b625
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
    poolGUID: "16643701633809446460"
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
    accountedGeneration: 3
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2027-01-02T07:57:08Z"
      message: on node storage, pool 16643701633809446460
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:57:08Z"
      message: ZFS volume tank/distort/fs/vol-c942bf2d73157eb49239a99b9fb7b95c (9684881050921402514)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:57:08Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "9684881050921402514"
    datasetPath: tank/distort/fs/vol-c942bf2d73157eb49239a99b9fb7b95c
    exportPath: /var/lib/distort/nfs/vol-c942bf2d73157eb49239a99b9fb7b95c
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
