apiVersion: v1
items:
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2027-01-04T19:40:02Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0001
    namespace: distort-system
    resourceVersion: "1617"
    uid: 110f6d6f-f4ff-4c6b-88dc-180743f369c3
  spec:
    serialNumber: DISTORT0001
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:02Z"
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
    creationTimestamp: "2027-01-04T19:40:46Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0002
    namespace: distort-system
    resourceVersion: "1918"
    uid: bb9acda0-d50c-4314-8bcd-96007ebed3c3
  spec:
    serialNumber: DISTORT0002
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:46Z"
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
    creationTimestamp: "2027-01-04T19:40:02Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0004
    namespace: distort-system
    resourceVersion: "1621"
    uid: dc500d0a-6d20-46f5-827d-7a7549e18fb0
  spec:
    serialNumber: DISTORT0004
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:02Z"
      message: owns NVMeDevice storage-2-146ee59e31e2b7cd in node storage-2
      observedGeneration: 1
      reason: Bound
      status: "True"
      type: Bound
    matchedDevice: storage-2-146ee59e31e2b7cd
    nodeName: storage-2
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2027-01-04T19:40:46Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0005
    namespace: distort-system
    resourceVersion: "1922"
    uid: 2f361a3c-cb2e-4bdf-b0fc-b2825e621b5d
  spec:
    serialNumber: DISTORT0005
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:46Z"
      message: owns NVMeDevice storage-2-f6140cf283bd6ee8 in node storage-2
      observedGeneration: 1
      reason: Bound
      status: "True"
      type: Bound
    matchedDevice: storage-2-f6140cf283bd6ee8
    nodeName: storage-2
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2027-01-04T19:40:02Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0007
    namespace: distort-system
    resourceVersion: "1625"
    uid: 41b00c6d-0b93-4bb6-8141-9a994afd51ef
  spec:
    serialNumber: DISTORT0007
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:02Z"
      message: owns NVMeDevice storage-3-7345703fc65b9ef0 in node storage-3
      observedGeneration: 1
      reason: Bound
      status: "True"
      type: Bound
    matchedDevice: storage-3-7345703fc65b9ef0
    nodeName: storage-3
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2027-01-04T19:40:46Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0008
    namespace: distort-system
    resourceVersion: "1932"
    uid: 5c4b3e4c-136c-47c1-881d-c0206384a12d
  spec:
    serialNumber: DISTORT0008
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:46Z"
      message: owns NVMeDevice storage-3-bbeeb2c1f25cdcee in node storage-3
      observedGeneration: 1
      reason: Bound
      status: "True"
      type: Bound
    matchedDevice: storage-3-bbeeb2c1f25cdcee
    nodeName: storage-3
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:39:52Z"
    generation: 1
    name: storage-2-146ee59e31e2b7cd
    resourceVersion: "1859"
    uid: b8e1df84-9173-4143-ab61-081397b8ff4a
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage-2
    pciAddress: "0000:01:00.0"
    serialNumber: DISTORT0004
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    activeBackend: kernel
    claimRef:
      name: drive-distort0004
      namespace: distort-system
      uid: dc500d0a-6d20-46f5-827d-7a7549e18fb0
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:52Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:39:52Z"
      message: the drive has DISTORT's volume group distort_5dd9d08397633f88
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:39:52Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:39:52Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2027-01-04T19:40:37Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 4164943872
    freeText: 3.9Gi
    reservations:
    - name: pvc-d051439a-18c0-r04606731e6d1b30b
      namespace: distort-system
      size: 83886080
      targetBackend: kernel
      uid: 7e6ec82c-2c05-47e9-abac-5e25752b31e0
      volumeManager: lvm-thin
    state: Claimed
    volumeGroup:
      capacity: 4248829952
      thinPool:
        dataPercent: 0
        metadataPercent: 10
      volumeManager: lvm-thin
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:39:54Z"
    generation: 1
    name: storage-2-978e5143cfed5d7f
    resourceVersion: "1537"
    uid: a88016c1-c2ab-4393-b753-2503712a3033
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage-2
    pciAddress: "0000:03:00.0"
    serialNumber: DISTORT0006
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: neither blkid nor wipefs finds a signature
      observedGeneration: 1
      reason: Blank
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    largestFreeExtent: 4286578688
    partitionLimit: 128
    state: Available
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:39:53Z"
    generation: 1
    name: storage-2-f6140cf283bd6ee8
    resourceVersion: "2542"
    uid: ec324874-04f3-4a8d-8d93-dfc546547e7c
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage-2
    pciAddress: "0000:02:00.0"
    serialNumber: DISTORT0005
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    activeBackend: none
    claimRef:
      name: drive-distort0005
      namespace: distort-system
      uid: 2f361a3c-cb2e-4bdf-b0fc-b2825e621b5d
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:41:23Z"
      message: the drive has DISTORT's partition table 8921a48e-8571-8cc2-beac-728f7a31c4fd
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 4248829952
    freeText: 4Gi
    largestFreeExtent: 4286578688
    partitionLimit: 128
    state: Claimed
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:39:57Z"
    generation: 1
    name: storage-3-7345703fc65b9ef0
    resourceVersion: "2070"
    uid: 7fb65f9d-f7ac-4527-9994-3f9f29ead322
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage-3
    pciAddress: "0000:01:00.0"
    serialNumber: DISTORT0007
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    activeBackend: kernel
    claimRef:
      name: drive-distort0007
      namespace: distort-system
      uid: 41b00c6d-0b93-4bb6-8141-9a994afd51ef
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:57Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:39:57Z"
      message: the drive has DISTORT's volume group distort_3410cbe1dd1dd964
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:39:57Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:39:57Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2027-01-04T19:41:03Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 4181721088
    freeText: 3.9Gi
    reservations:
    - name: pvc-4c1c3bea-0d19-re0955b78c6bfea46
      namespace: distort-system
      size: 67108864
      targetBackend: kernel
      uid: bdd45590-a5ec-42a8-8eac-4013b76030c7
      volumeManager: lvm-thin
    state: Claimed
    volumeGroup:
      capacity: 4248829952
      thinPool:
        dataPercent: 0
        metadataPercent: 10
      volumeManager: lvm-thin
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:39:58Z"
    generation: 1
    name: storage-3-bbeeb2c1f25cdcee
    resourceVersion: "1939"
    uid: 9a37c3dd-1b89-463b-bb90-922f6b2f4fc4
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage-3
    pciAddress: "0000:02:00.0"
    serialNumber: DISTORT0008
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    claimRef:
      name: drive-distort0008
      namespace: distort-system
      uid: 5c4b3e4c-136c-47c1-881d-c0206384a12d
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:58Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:39:58Z"
      message: neither blkid nor wipefs finds a signature
      observedGeneration: 1
      reason: Blank
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:39:58Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:39:58Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 4248829952
    freeText: 4Gi
    largestFreeExtent: 4286578688
    partitionLimit: 128
    state: Claimed
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:39:58Z"
    generation: 1
    name: storage-3-fe595f7d1e77f84c
    resourceVersion: "1579"
    uid: b6836b43-c57b-4452-922a-64959c49bd95
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage-3
    pciAddress: "0000:03:00.0"
    serialNumber: DISTORT0009
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: neither blkid nor wipefs finds a signature
      observedGeneration: 1
      reason: Blank
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    largestFreeExtent: 4286578688
    partitionLimit: 128
    state: Available
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:40:00Z"
    generation: 1
    name: storage-46c6b4aba01575ce
    resourceVersion: "2454"
    uid: 3edeee4e-ebbf-4ad0-9ad6-157be003ef94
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
      uid: bb9acda0-d50c-4314-8bcd-96007ebed3c3
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: the drive has DISTORT's partition table d08cfc42-82da-8c11-90cd-66e634b83499
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 4181721088
    freeText: 3.9Gi
    largestFreeExtent: 4219469824
    partitionLimit: 128
    reservations:
    - name: pvc-043133e5-7f1b-r2127e29be67ae381
      namespace: distort-system
      size: 67108864
      targetBackend: kernel
      uid: 6e7403f7-6f3b-4faa-b28c-cc813356eafb
    state: Claimed
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:40:00Z"
    generation: 1
    name: storage-5a6c712c89ea3d7e
    resourceVersion: "1602"
    uid: b4dd3562-32dc-4618-b9a0-5d240b0dd19a
  spec:
    logicalBlockSize: 512
    model: QEMU NVMe Ctrl
    nodeName: storage
    pciAddress: "0000:03:00.0"
    serialNumber: DISTORT0003
    totalCapacity: 4248829952
    totalText: 4Gi
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:00Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:40:00Z"
      message: neither blkid nor wipefs finds a signature
      observedGeneration: 1
      reason: Blank
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:40:00Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:40:00Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    largestFreeExtent: 4286578688
    partitionLimit: 128
    state: Available
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-04T19:39:59Z"
    generation: 1
    name: storage-c967c9ed654617de
    resourceVersion: "1842"
    uid: 063034f1-0f10-443f-9573-9296d30ebb2f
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
      uid: 110f6d6f-f4ff-4c6b-88dc-180743f369c3
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: the drive has DISTORT's volume group distort_391a168b6a61c323
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2027-01-04T19:40:34Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 4097835008
    freeText: 3.8Gi
    reservations:
    - name: pvc-4c1c3bea-0d19-r88ff779b7b653f55
      namespace: distort-system
      size: 67108864
      targetBackend: kernel
      uid: 6ab4a3cf-9a98-4490-a285-2ea482bb80dc
      volumeManager: lvm-thin
    state: Claimed
    tally:
      count: 1
      digest: 9ab96bc03579f78a
    volumeGroup:
      capacity: 4248829952
      thinPool:
        dataPercent: 0
        metadataPercent: 10
      volumeManager: lvm-thin
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/ahead-since: "2027-01-04T19:42:28Z"
      storage.distort.io/binding: '{"c":"e2e-upgrade/migrated","t":1799091655,"p":{"keep-alive-tmo":"15"},"r":1,"mr":1,"ra":600}'
      storage.distort.io/block-size: "512"
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/destination: storage
      storage.distort.io/handle: partition:distort-system:pvc-043133e5-7f1b-r2127e29be67ae381:6e7403f7-6f3b-4faa-b28c-cc813356eafb
      storage.distort.io/replaces: pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977
      storage.distort.io/replica-of: partition:distort-system:pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977:b2e0e835-08ee-445a-9724-f2cf215984c6
      storage.distort.io/requested-by: e2e-upgrade/migrated
    creationTimestamp: "2027-01-04T19:42:03Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-043133e5-7f1b-r2127e29be67ae381
    namespace: distort-system
    resourceVersion: "2496"
    uid: 6e7403f7-6f3b-4faa-b28c-cc813356eafb
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: bb9acda0-d50c-4314-8bcd-96007ebed3c3
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0002
    placement:
      nodeSelector: kubernetes.io/hostname!=storage-3
    requestFingerprint: d186139db65ad4bb24d430261471c20a94944dad76124135dae35a759aafeb09
    size: 67108864
    targetBackend: kernel
    topology:
      all:
      - default
    transport: tcp
    volumeManager: partition
  status:
    allocatedCapacity: 67108864
    backend:
      partitionUUID: 70d3b130-2ad4-8222-8a14-182c668bc6be
    conditions:
    - lastTransitionTime: "2027-01-04T19:42:07Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:42:07Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:42:07Z"
      message: partition vol-cf92e98145445015ecc03ed0d2b5a0d7 (70d3b130-2ad4-8222-8a14-182c668bc6be)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:42:07Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-cf92e98145445015ecc03ed0d2b5a0d7
    filesystem:
      formatStartedAt: "2027-01-04T19:41:43Z"
      formattedAt: "2027-01-04T19:41:45Z"
      type: ext4
      uuid: 7a14170f-0c4d-845d-96b1-51958708b10e
    logicalBlockSize: 512
    namespaceNGUID: 89264a0b-d5b7-8300-8c0a-6681537ab635
    namespaceUUID: 61520252-3a01-8283-a5fc-5e3114b350e0
    nqn: nqn.2026-02.io.distort:volume-vol-cf92e98145445015ecc03ed0d2b5a0d7
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 64Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-043133e5-7f1b-r2127e29be67ae381:6e7403f7-6f3b-4faa-b28c-cc813356eafb
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/ahead-since: "2027-01-04T19:42:56Z"
      storage.distort.io/binding: '{"c":"e2e-upgrade/degraded","t":1799091644,"p":{"keep-alive-tmo":"15"},"r":2,"mr":1,"ra":10800}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-4c1c3bea-0d19-r88ff779b7b653f55:6ab4a3cf-9a98-4490-a285-2ea482bb80dc
      storage.distort.io/replica-of: mirror::pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e:6b3b72f6-335e-4306-8428-89c95cd0e78f
      storage.distort.io/requested-by: e2e-upgrade/degraded
    creationTimestamp: "2027-01-04T19:40:20Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-4c1c3bea-0d19-r88ff779b7b653f55
    namespace: distort-system
    resourceVersion: "2631"
    uid: 6ab4a3cf-9a98-4490-a285-2ea482bb80dc
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: 110f6d6f-f4ff-4c6b-88dc-180743f369c3
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0001
    placement:
      nodeSelector: kubernetes.io/hostname!=storage-2
    requestFingerprint: 60bd5509449fe5c4c7e766ad9f59ea9ea0b9f18468f3355889235525ea59f38f
    size: 67108864
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: lvm-thin
  status:
    allocatedCapacity: 67108864
    backend:
      lvolName: vol-7f757f90bd8cded382d4bda76a7cfc62
      lvolUUID: GXx3guZtCkX7bzHMdDsbOlW0kPPoMY8J
      lvstoreName: distort_391a168b6a61c323
      lvstoreUUID: 013sUkfXYol9YQnVLHqewt26xHDTaCbT
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:38Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:40:38Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:40:38Z"
      message: thin logical volume vol-7f757f90bd8cded382d4bda76a7cfc62 (GXx3guZtCkX7bzHMdDsbOlW0kPPoMY8J)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:40:38Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-7f757f90bd8cded382d4bda76a7cfc62
    filesystem:
      formatStartedAt: "2027-01-04T19:41:11Z"
      formattedAt: "2027-01-04T19:41:15Z"
      type: ext4
      uuid: 630f9b52-1296-80fe-9736-e6fa6354f40d
    logicalBlockSize: 512
    namespaceNGUID: 2737afca-fb63-81e6-be89-011afc2639cf
    namespaceUUID: ffcb025b-f9e2-8165-b4c7-0e0c9ddaf5bf
    nqn: nqn.2026-02.io.distort:volume-vol-7f757f90bd8cded382d4bda76a7cfc62
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 64Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-4c1c3bea-0d19-r88ff779b7b653f55:6ab4a3cf-9a98-4490-a285-2ea482bb80dc
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/degraded","t":1799091644,"p":{"keep-alive-tmo":"15"},"r":2,"mr":1,"ra":10800}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-4c1c3bea-0d19-re0955b78c6bfea46:bdd45590-a5ec-42a8-8eac-4013b76030c7
      storage.distort.io/replica-of: mirror::pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e:6b3b72f6-335e-4306-8428-89c95cd0e78f
      storage.distort.io/requested-by: e2e-upgrade/degraded
    creationTimestamp: "2027-01-04T19:40:20Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-4c1c3bea-0d19-re0955b78c6bfea46
    namespace: distort-system
    resourceVersion: "2129"
    uid: bdd45590-a5ec-42a8-8eac-4013b76030c7
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0007
      namespace: distort-system
      uid: 41b00c6d-0b93-4bb6-8141-9a994afd51ef
    filesystem: ext4
    nodeName: storage-3
    parentDeviceSerialNumber: DISTORT0007
    placement:
      nodeSelector: kubernetes.io/hostname!=storage-2
    requestFingerprint: 60bd5509449fe5c4c7e766ad9f59ea9ea0b9f18468f3355889235525ea59f38f
    size: 67108864
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: lvm-thin
  status:
    allocatedCapacity: 67108864
    backend:
      lvolName: vol-9a98c9ce2d86ad2cdff31c2a7d72e3f0
      lvolUUID: 2H00Hn6kC9AGl3r4VG53RsWybSlef098
      lvstoreName: distort_3410cbe1dd1dd964
      lvstoreUUID: Zde1J227Zt8p8WJrgUF5V81Fh2tqV2qk
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:44Z"
      message: on node storage-3, drive DISTORT0007
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:40:44Z"
      message: claim distort-system/drive-distort0007 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:40:44Z"
      message: thin logical volume vol-9a98c9ce2d86ad2cdff31c2a7d72e3f0 (2H00Hn6kC9AGl3r4VG53RsWybSlef098)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:40:44Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-9a98c9ce2d86ad2cdff31c2a7d72e3f0
    filesystem:
      formatStartedAt: "2027-01-04T19:41:11Z"
      formattedAt: "2027-01-04T19:41:15Z"
      type: ext4
      uuid: 630f9b52-1296-80fe-9736-e6fa6354f40d
    logicalBlockSize: 512
    namespaceNGUID: 28f1db32-0c7b-8bd2-8383-cb06bfa2d628
    namespaceUUID: 71cc5940-0b8b-8c16-b78a-63e205d62f6b
    nqn: nqn.2026-02.io.distort:volume-vol-9a98c9ce2d86ad2cdff31c2a7d72e3f0
    portals:
    - address: 10.77.0.14
      port: 4420
      transport: tcp
    sizeText: 64Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-4c1c3bea-0d19-re0955b78c6bfea46:bdd45590-a5ec-42a8-8eac-4013b76030c7
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/healthy","t":1799091619,"s":"e2e-upgrade/luks","p":{"keep-alive-tmo":"15"},"r":2,"mr":1,"ra":600}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-d051439a-18c0-r04606731e6d1b30b:7e6ec82c-2c05-47e9-abac-5e25752b31e0
      storage.distort.io/replica-of: mirror::pvc-d051439a-18c0-486d-b835-2362b9659a13:40e2ec55-2ba1-423d-b9b9-f87cbd55d6d9
      storage.distort.io/requested-by: e2e-upgrade/healthy
    creationTimestamp: "2027-01-04T19:40:02Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-d051439a-18c0-r04606731e6d1b30b
    namespace: distort-system
    resourceVersion: "2206"
    uid: 7e6ec82c-2c05-47e9-abac-5e25752b31e0
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0004
      namespace: distort-system
      uid: dc500d0a-6d20-46f5-827d-7a7549e18fb0
    filesystem: ext4
    nodeName: storage-2
    parentDeviceSerialNumber: DISTORT0004
    placement:
      nodeSelector: kubernetes.io/hostname!=storage-3
    requestFingerprint: d62f9a490d083cb369cd42b153001934fa5c10ca1201fd701071d92c51f34ae5
    security:
      encrypted: true
    size: 83886080
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: lvm-thin
  status:
    allocatedCapacity: 83886080
    backend:
      lvolName: vol-f70ef31d5cdaa7d5a83381b0c0e6d010
      lvolUUID: mLCzv1BhwvZc38tnisPrs3qcOARZXLAq
      lvstoreName: distort_5dd9d08397633f88
      lvstoreUUID: aVavjqHB473S1vs6j8cS0b2DJG7mzblT
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:16Z"
      message: on node storage-2, drive DISTORT0004
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:40:16Z"
      message: claim distort-system/drive-distort0004 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:40:16Z"
      message: thin logical volume vol-f70ef31d5cdaa7d5a83381b0c0e6d010 (mLCzv1BhwvZc38tnisPrs3qcOARZXLAq)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:40:16Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-f70ef31d5cdaa7d5a83381b0c0e6d010
    filesystem:
      formatStartedAt: "2027-01-04T19:41:28Z"
      formattedAt: "2027-01-04T19:41:33Z"
      type: ext4
      uuid: 76685178-b440-8f16-af3c-d645d1015d48
    logicalBlockSize: 512
    namespaceNGUID: b19542b1-dc6a-81a9-9a34-95cfcaf454b3
    namespaceUUID: 302486cd-138b-8274-a91d-87f2abb9884e
    nqn: nqn.2026-02.io.distort:volume-vol-f70ef31d5cdaa7d5a83381b0c0e6d010
    portals:
    - address: 10.77.0.13
      port: 4420
      transport: tcp
    sizeText: 80Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-d051439a-18c0-r04606731e6d1b30b:7e6ec82c-2c05-47e9-abac-5e25752b31e0
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/healthy","t":1799091619,"s":"e2e-upgrade/luks","p":{"keep-alive-tmo":"15"},"r":2,"mr":1,"ra":600}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-d051439a-18c0-r5b3bc95c5c4be4ec:1b4a247f-d013-4e25-9e1e-fc4a0b751e00
      storage.distort.io/replica-of: mirror::pvc-d051439a-18c0-486d-b835-2362b9659a13:40e2ec55-2ba1-423d-b9b9-f87cbd55d6d9
      storage.distort.io/requested-by: e2e-upgrade/healthy
    creationTimestamp: "2027-01-04T19:40:03Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-d051439a-18c0-r5b3bc95c5c4be4ec
    namespace: distort-system
    resourceVersion: "2207"
    uid: 1b4a247f-d013-4e25-9e1e-fc4a0b751e00
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: 110f6d6f-f4ff-4c6b-88dc-180743f369c3
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0001
    placement:
      nodeSelector: kubernetes.io/hostname!=storage-3
    requestFingerprint: d62f9a490d083cb369cd42b153001934fa5c10ca1201fd701071d92c51f34ae5
    security:
      encrypted: true
    size: 83886080
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: tcp
    volumeManager: lvm-thin
  status:
    allocatedCapacity: 83886080
    backend:
      lvolName: vol-1b54415de9e3c2808a3f54c51204c890
      lvolUUID: 2WVOommaSmSamYA1LQyebuahfrYoXcMp
      lvstoreName: distort_391a168b6a61c323
      lvstoreUUID: 013sUkfXYol9YQnVLHqewt26xHDTaCbT
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:18Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-04T19:40:18Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-04T19:40:18Z"
      message: thin logical volume vol-1b54415de9e3c2808a3f54c51204c890 (2WVOommaSmSamYA1LQyebuahfrYoXcMp)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-04T19:40:18Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-1b54415de9e3c2808a3f54c51204c890
    filesystem:
      formatStartedAt: "2027-01-04T19:41:28Z"
      formattedAt: "2027-01-04T19:41:33Z"
      type: ext4
      uuid: 76685178-b440-8f16-af3c-d645d1015d48
    logicalBlockSize: 512
    namespaceNGUID: 04169700-89b5-892a-94d9-94947d50861c
    namespaceUUID: 667f61aa-635a-89c4-afd7-e6d905e80540
    nqn: nqn.2026-02.io.distort:volume-vol-1b54415de9e3c2808a3f54c51204c890
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 80Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-d051439a-18c0-r5b3bc95c5c4be4ec:1b4a247f-d013-4e25-9e1e-fc4a0b751e00
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: mirror::pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e:6b3b72f6-335e-4306-8428-89c95cd0e78f
    creationTimestamp: "2027-01-04T19:42:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-086680b8d870baf5db9622bd8c537f5c
    namespace: distort-system
    resourceVersion: "2627"
    uid: 289e9329-b28a-4621-aeb4-b47ebd8c81b1
  spec:
    attachmentID: b1a1eb44-b7e4-42ea-93e7-a93bcd9a1094
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
    nodeID: consumer-1
    targetNode: storage-3
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-4c1c3bea-0d19-re0955b78c6bfea46
      namespace: distort-system
      uid: bdd45590-a5ec-42a8-8eac-4013b76030c7
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:42:56Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:42:56Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-04T19:41:11Z"
      formattedAt: "2027-01-04T19:41:15Z"
      type: ext4
      uuid: 630f9b52-1296-80fe-9736-e6fa6354f40d
    hostNQN: nqn.2026-01.io.distort:host-676ebde9f789e9f98d3bab72842a73ca
    observedAttachmentID: b1a1eb44-b7e4-42ea-93e7-a93bcd9a1094
    observedHostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
    portals:
    - address: 10.77.0.14
      port: 4420
      transport: tcp
    targetPublicKey: YtmfpN8PxZ2MvGcS7d/ce/w012H4jtgZWbWJ4HBVX0g=
    writeCache: 85153808-9569-4a3d-974c-27bdf866e309/85153808-9569-4a3d-974c-27bdf866e309/13.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: mirror::pvc-d051439a-18c0-486d-b835-2362b9659a13:40e2ec55-2ba1-423d-b9b9-f87cbd55d6d9
    creationTimestamp: "2027-01-04T19:40:57Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-1a0931f2b20d8123348c7a67e18c3f22
    namespace: distort-system
    resourceVersion: "2399"
    uid: 323554a7-0719-4f20-b915-3239557ba9b0
  spec:
    attachmentID: 3586e5a5-6d0d-40e5-afc1-0ba55eeb03e6
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-d051439a-18c0-r5b3bc95c5c4be4ec
      namespace: distort-system
      uid: 1b4a247f-d013-4e25-9e1e-fc4a0b751e00
  status:
    checkpoint:
      counting: true
      id: 3da51774-bb21-4fc5-b884-a5ba80d83719-k6vt7d5z8mnwt4zf
    checkpointRequest:
      id: 3da51774-bb21-4fc5-b884-a5ba80d83719-k6vt7d5z8mnwt4zf
      keep: 3da51774-bb21-4fc5-b884-a5ba80d83719-ll8l7lw99qttz5hc
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:57Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:40:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-46f5f497424b0021326d725c28df61a4
    observedAttachmentID: 3586e5a5-6d0d-40e5-afc1-0ba55eeb03e6
    observedHostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: iqoXo79lC8Lvr7TEuGWxUqtO4iYq1Cbea82vq/ZMr2A=
    writeCache: e239ff12-f0a6-49c4-a576-b4b396120629/e239ff12-f0a6-49c4-a576-b4b396120629/13.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: partition:distort-system:pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977:b2e0e835-08ee-445a-9724-f2cf215984c6
    creationTimestamp: "2027-01-04T19:42:03Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-23110a6c641dfdc4451832688a4e80aa
    namespace: distort-system
    resourceVersion: "2424"
    uid: 83272caa-cfff-4af3-be4c-ae4c2ebed2c4
  spec:
    attachmentID: 09ba3c37-9657-4c52-b2a0-41b2b53e497a
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: 3/pWyx3dRKTQ89GsBB1+/ykrU5n82aNS/hvsRop9uA0=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-043133e5-7f1b-r2127e29be67ae381
      namespace: distort-system
      uid: 6e7403f7-6f3b-4faa-b28c-cc813356eafb
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:42:08Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:42:08Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-ccecd645aa403503f5efc26440c46693
    observedAttachmentID: 09ba3c37-9657-4c52-b2a0-41b2b53e497a
    observedHostPublicKey: 3/pWyx3dRKTQ89GsBB1+/ykrU5n82aNS/hvsRop9uA0=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: iqoXo79lC8Lvr7TEuGWxUqtO4iYq1Cbea82vq/ZMr2A=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: mirror::pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e:6b3b72f6-335e-4306-8428-89c95cd0e78f
    creationTimestamp: "2027-01-04T19:40:56Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-2d15dd6fa8d19c7556b8b3e4e28a5062
    namespace: distort-system
    resourceVersion: "2483"
    uid: c49605a9-1256-43a6-8dd7-aca51f1dce1e
  spec:
    attachmentID: fa921d6c-cb8e-45d0-bf4c-f608ddda7c7a
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-4c1c3bea-0d19-r88ff779b7b653f55
      namespace: distort-system
      uid: 6ab4a3cf-9a98-4490-a285-2ea482bb80dc
  status:
    checkpoint:
      counting: true
      id: 4245ba53-8716-4068-91b8-93c4a3de5214-lmljsc2grxmljsmh
    checkpointRequest:
      id: 4245ba53-8716-4068-91b8-93c4a3de5214-lmljsc2grxmljsmh
      keep: 4245ba53-8716-4068-91b8-93c4a3de5214-9vww9tvl94pvsljl
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:57Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:40:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-d16eb7690a8f9c772d29182c6089297c
    observedAttachmentID: fa921d6c-cb8e-45d0-bf4c-f608ddda7c7a
    observedHostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: iqoXo79lC8Lvr7TEuGWxUqtO4iYq1Cbea82vq/ZMr2A=
    writeCache: e239ff12-f0a6-49c4-a576-b4b396120629/e239ff12-f0a6-49c4-a576-b4b396120629/13.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: mirror::pvc-d051439a-18c0-486d-b835-2362b9659a13:40e2ec55-2ba1-423d-b9b9-f87cbd55d6d9
    creationTimestamp: "2027-01-04T19:40:57Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-cd220c484cbc951e6c8c67619eab1d0d
    namespace: distort-system
    resourceVersion: "2393"
    uid: 2cec2a30-e7f9-4e6a-8e15-9d91f9741bc5
  spec:
    attachmentID: c846bded-bc82-4427-a28f-8c54b804bb5a
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
    nodeID: consumer-1
    targetNode: storage-2
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-d051439a-18c0-r04606731e6d1b30b
      namespace: distort-system
      uid: 7e6ec82c-2c05-47e9-abac-5e25752b31e0
  status:
    checkpoint:
      counting: true
      id: 3da51774-bb21-4fc5-b884-a5ba80d83719-k6vt7d5z8mnwt4zf
    checkpointRequest:
      id: 3da51774-bb21-4fc5-b884-a5ba80d83719-k6vt7d5z8mnwt4zf
      keep: 3da51774-bb21-4fc5-b884-a5ba80d83719-ll8l7lw99qttz5hc
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:57Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-04T19:40:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-e93ac2c84d5dd30ab93b587aa6efd6c4
    observedAttachmentID: c846bded-bc82-4427-a28f-8c54b804bb5a
    observedHostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
    portals:
    - address: 10.77.0.13
      port: 4420
      transport: tcp
    targetPublicKey: 81UCVYu9b8lZF9J27irYFW3U6HCAfuHr3QLOHvRxZxw=
    writeCache: df243729-1b40-4ac7-90dd-ed942d9cc2bd/df243729-1b40-4ac7-90dd-ed942d9cc2bd/12.
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2027-01-04T19:40:00Z"
    generation: 1
    name: storage
    resourceVersion: "2473"
    uid: 7e49ade1-a9cf-4f61-a555-115bca0475a2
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
    activeExports: 3
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:00Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2027-01-04T19:40:00Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2027-01-04T19:40:00Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2027-01-04T19:40:00Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T19:40:41Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 8279556096
    freeText: 7.7Gi
    lastHeartbeatTime: "2027-01-04T19:42:25Z"
    totalCapacity: 8497659904
    totalText: 7.9Gi
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2027-01-04T19:39:54Z"
    generation: 1
    name: storage-2
    resourceVersion: "2543"
    uid: 390ad32f-213a-4a0b-848f-02eecfc9ecfc
  spec:
    nodeLabels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: storage-2
      kubernetes.io/os: linux
      lab.distort.io/guest: "true"
      lab.distort.io/role: storage
      storage.distort.io/storage-node: "true"
      topology.storage.distort.io/network-domain: default
    nodeName: storage-2
    portals:
    - address: 10.77.0.13
      device: rxe0
      fabric: RoCEv2
      linkSpeed: 2500
      port: 4421
      transport: rdma
    - address: 10.77.0.13
      device: eth0
      fabric: TCP
      port: 4420
      transport: tcp
    volumeManagers:
    - lvm
    - lvm-thin
  status:
    activeExports: 1
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2027-01-04T19:39:53Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T19:40:40Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 8413773824
    freeText: 7.8Gi
    lastHeartbeatTime: "2027-01-04T19:42:36Z"
    totalCapacity: 8497659904
    totalText: 7.9Gi
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2027-01-04T19:39:59Z"
    generation: 1
    name: storage-3
    resourceVersion: "2159"
    uid: f0e08886-4aa0-4f4d-9e5b-8d5c665354c9
  spec:
    nodeLabels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: storage-3
      kubernetes.io/os: linux
      lab.distort.io/guest: "true"
      lab.distort.io/role: storage
      storage.distort.io/storage-node: "true"
      topology.storage.distort.io/network-domain: default
    nodeName: storage-3
    portals:
    - address: 10.77.0.14
      device: rxe0
      fabric: RoCEv2
      linkSpeed: 2500
      port: 4421
      transport: rdma
    - address: 10.77.0.14
      device: eth0
      fabric: TCP
      port: 4420
      transport: tcp
    volumeManagers:
    - lvm
    - lvm-thin
  status:
    activeExports: 1
    conditions:
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2027-01-04T19:39:59Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T19:40:32Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 8430551040
    freeText: 7.9Gi
    lastHeartbeatTime: "2027-01-04T19:41:22Z"
    totalCapacity: 8497659904
    totalText: 7.9Gi
- apiVersion: storage.distort.io/v1alpha1
  kind: VolumeMirror
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/migrated","t":1799091655,"p":{"keep-alive-tmo":"15"},"r":1,"mr":1,"ra":600}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: mirror::pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977:9ded0e00-add2-4f7e-9f8b-666a0c3c5362
      storage.distort.io/requested-by: e2e-upgrade/migrated
    creationTimestamp: "2027-01-04T19:42:00Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977
    resourceVersion: "2498"
    uid: 9ded0e00-add2-4f7e-9f8b-666a0c3c5362
  spec:
    migration:
      replica: pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977
      to: storage
    minCurrentReplicas: 1
    origin: partition:distort-system:pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977:b2e0e835-08ee-445a-9724-f2cf215984c6
    partition:
      accessMode: ReadWriteOnce
      accessType: mount
      filesystem: ext4
      placement:
        nodeSelector: kubernetes.io/hostname!=storage-3
      requestFingerprint: d186139db65ad4bb24d430261471c20a94944dad76124135dae35a759aafeb09
      size: 67108864
      targetBackend: kernel
      topology:
        preferred:
        - default
        requisite:
        - default
      transport: tcp
      volumeManager: partition
    replaceAfterSeconds: 600
    replicas: 1
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T19:42:28Z"
      message: no replica has to migrate
      observedGeneration: 1
      reason: Settled
      status: "False"
      type: Migrating
    - lastTransitionTime: "2027-01-04T19:42:00Z"
      message: a current replica is exported
      observedGeneration: 1
      reason: Exported
      status: "True"
      type: Exported
    - lastTransitionTime: "2027-01-04T19:42:00Z"
      message: 1 of 1 replicas are current
      observedGeneration: 1
      reason: Replicated
      status: "True"
      type: Replicated
    current: 1/1
    filesystem:
      formatStartedAt: "2027-01-04T19:41:43Z"
      formattedAt: "2027-01-04T19:41:45Z"
      type: ext4
      uuid: 7a14170f-0c4d-845d-96b1-51958708b10e
    holder:
      authentication: preferred
      hostPublicKey: 3/pWyx3dRKTQ89GsBB1+/ykrU5n82aNS/hvsRop9uA0=
      id: 8a3a30d3-c5b4-4563-9759-2c2b31947756
      nodeID: consumer-2
      published: true
    networkDomain: default
    noDiscards: true
    open: true
    replicas:
    - attachmentID: 09ba3c37-9657-4c52-b2a0-41b2b53e497a
      granted: true
      name: pvc-043133e5-7f1b-r2127e29be67ae381
      node: storage
      since: "2027-01-04T19:42:26Z"
      state: Current
      uid: 6e7403f7-6f3b-4faa-b28c-cc813356eafb
    size: 67108864
- apiVersion: storage.distort.io/v1alpha1
  kind: VolumeMirror
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/degraded","t":1799091644,"p":{"keep-alive-tmo":"15"},"r":2,"mr":1,"ra":10800}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: mirror::pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e:6b3b72f6-335e-4306-8428-89c95cd0e78f
      storage.distort.io/requested-by: e2e-upgrade/degraded
    creationTimestamp: "2027-01-04T19:40:20Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e
    resourceVersion: "2628"
    uid: 6b3b72f6-335e-4306-8428-89c95cd0e78f
  spec:
    authentication: preferred
    minCurrentReplicas: 1
    partition:
      accessMode: ReadWriteOnce
      accessType: mount
      filesystem: ext4
      placement:
        nodeSelector: kubernetes.io/hostname!=storage-2
      requestFingerprint: 60bd5509449fe5c4c7e766ad9f59ea9ea0b9f18468f3355889235525ea59f38f
      size: 67108864
      targetBackend: kernel
      topology:
        preferred:
        - default
        requisite:
        - default
      transport: tcp
      volumeManager: lvm-thin
    replaceAfterSeconds: 10800
    replicas: 2
  status:
    checkpoint:
      id: 4245ba53-8716-4068-91b8-93c4a3de5214-lmljsc2grxmljsmh
      replicas:
      - pvc-4c1c3bea-0d19-r88ff779b7b653f55
      - pvc-4c1c3bea-0d19-re0955b78c6bfea46
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:44Z"
      message: a current replica is exported
      observedGeneration: 1
      reason: Exported
      status: "True"
      type: Exported
    - lastTransitionTime: "2027-01-04T19:42:52Z"
      message: 1 of 2 replicas are current; replica pvc-4c1c3bea-0d19-re0955b78c6bfea46
        on node storage-3 is being rebuilt
      observedGeneration: 1
      reason: Rebuilding
      status: "False"
      type: Replicated
    current: 1/2
    filesystem:
      formatStartedAt: "2027-01-04T19:41:11Z"
      formattedAt: "2027-01-04T19:41:15Z"
      type: ext4
      uuid: 630f9b52-1296-80fe-9736-e6fa6354f40d
    holder:
      authentication: preferred
      hostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
      id: 4245ba53-8716-4068-91b8-93c4a3de5214
      nodeID: consumer-1
      published: true
    networkDomain: default
    noDiscards: true
    open: true
    rebuild: 0%
    replicas:
    - attachmentID: fa921d6c-cb8e-45d0-bf4c-f608ddda7c7a
      granted: true
      name: pvc-4c1c3bea-0d19-r88ff779b7b653f55
      node: storage
      since: "2027-01-04T19:40:20Z"
      state: Current
      uid: 6ab4a3cf-9a98-4490-a285-2ea482bb80dc
    - attachmentID: b1a1eb44-b7e4-42ea-93e7-a93bcd9a1094
      granted: true
      message: 'node consumer-1 gave it up: it has completed no request for 18s'
      name: pvc-4c1c3bea-0d19-re0955b78c6bfea46
      node: storage-3
      since: "2027-01-04T19:42:56Z"
      state: Syncing
      uid: bdd45590-a5ec-42a8-8eac-4013b76030c7
    size: 67108864
- apiVersion: storage.distort.io/v1alpha1
  kind: VolumeMirror
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/healthy","t":1799091619,"s":"e2e-upgrade/luks","p":{"keep-alive-tmo":"15"},"r":2,"mr":1,"ra":600}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: mirror::pvc-d051439a-18c0-486d-b835-2362b9659a13:40e2ec55-2ba1-423d-b9b9-f87cbd55d6d9
      storage.distort.io/requested-by: e2e-upgrade/healthy
    creationTimestamp: "2027-01-04T19:40:02Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: pvc-d051439a-18c0-486d-b835-2362b9659a13
    resourceVersion: "2401"
    uid: 40e2ec55-2ba1-423d-b9b9-f87cbd55d6d9
  spec:
    authentication: preferred
    minCurrentReplicas: 1
    partition:
      accessMode: ReadWriteOnce
      accessType: mount
      filesystem: ext4
      placement:
        nodeSelector: kubernetes.io/hostname!=storage-3
      requestFingerprint: d62f9a490d083cb369cd42b153001934fa5c10ca1201fd701071d92c51f34ae5
      security:
        encrypted: true
      size: 83886080
      targetBackend: kernel
      topology:
        preferred:
        - default
        requisite:
        - default
      transport: tcp
      volumeManager: lvm-thin
    replaceAfterSeconds: 600
    replicas: 2
  status:
    checkpoint:
      id: 3da51774-bb21-4fc5-b884-a5ba80d83719-k6vt7d5z8mnwt4zf
      replicas:
      - pvc-d051439a-18c0-r04606731e6d1b30b
      - pvc-d051439a-18c0-r5b3bc95c5c4be4ec
    conditions:
    - lastTransitionTime: "2027-01-04T19:40:18Z"
      message: a current replica is exported
      observedGeneration: 1
      reason: Exported
      status: "True"
      type: Exported
    - lastTransitionTime: "2027-01-04T19:40:18Z"
      message: 2 of 2 replicas are current
      observedGeneration: 1
      reason: Replicated
      status: "True"
      type: Replicated
    current: 2/2
    filesystem:
      formatStartedAt: "2027-01-04T19:41:28Z"
      formattedAt: "2027-01-04T19:41:33Z"
      type: ext4
      uuid: 76685178-b440-8f16-af3c-d645d1015d48
    holder:
      authentication: preferred
      hostPublicKey: 7cdAbUZjkmrShQKTA88DEFUMxm+8EpwfmjwcjsPJ4yY=
      id: 3da51774-bb21-4fc5-b884-a5ba80d83719
      nodeID: consumer-1
      published: true
    networkDomain: default
    noDiscards: true
    open: true
    replicas:
    - attachmentID: c846bded-bc82-4427-a28f-8c54b804bb5a
      granted: true
      name: pvc-d051439a-18c0-r04606731e6d1b30b
      node: storage-2
      since: "2027-01-04T19:40:02Z"
      state: Current
      uid: 7e6ec82c-2c05-47e9-abac-5e25752b31e0
    - attachmentID: 3586e5a5-6d0d-40e5-afc1-0ba55eeb03e6
      granted: true
      name: pvc-d051439a-18c0-r5b3bc95c5c4be4ec
      node: storage
      since: "2027-01-04T19:40:02Z"
      state: Current
      uid: 1b4a247f-d013-4e25-9e1e-fc4a0b751e00
    size: 83886080
kind: List
metadata:
  resourceVersion: ""
