apiVersion: v1
items:
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2027-01-02T07:45:03Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0001
    namespace: distort-system
    resourceVersion: "1388"
    uid: 5bf20e9e-b9ad-4d5a-9bf1-b83eb653e626
  spec:
    serialNumber: DISTORT0001
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:03Z"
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
    creationTimestamp: "2027-01-02T07:45:17Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0002
    namespace: distort-system
    resourceVersion: "1574"
    uid: ea4e1d7b-ea01-4554-b973-f77529ba6a5c
  spec:
    serialNumber: DISTORT0002
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:17Z"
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
    creationTimestamp: "2027-01-02T07:45:03Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0004
    namespace: distort-system
    resourceVersion: "1392"
    uid: d9b9a9b4-9b1c-4ffc-b422-284617a2f28d
  spec:
    serialNumber: DISTORT0004
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:03Z"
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
    creationTimestamp: "2027-01-02T07:45:17Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0005
    namespace: distort-system
    resourceVersion: "1578"
    uid: 02f75e9d-2c82-4710-bc25-05a6c98dbed4
  spec:
    serialNumber: DISTORT0005
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:17Z"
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
    creationTimestamp: "2027-01-02T07:45:03Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0007
    namespace: distort-system
    resourceVersion: "1396"
    uid: b513a308-507f-40ec-80d9-73b8ea078fa7
  spec:
    serialNumber: DISTORT0007
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:03Z"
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
    creationTimestamp: "2027-01-02T07:45:17Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0008
    namespace: distort-system
    resourceVersion: "1582"
    uid: b32ad5a2-3a11-42b4-9360-9983d71c3e58
  spec:
    serialNumber: DISTORT0008
  status:
    active: true
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:17Z"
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
    creationTimestamp: "2027-01-02T07:44:57Z"
    generation: 1
    name: storage-2-146ee59e31e2b7cd
    resourceVersion: "1564"
    uid: 02f39640-dbc3-45ec-b57d-fa976f6c9202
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
      uid: d9b9a9b4-9b1c-4ffc-b422-284617a2f28d
    conditions:
    - lastTransitionTime: "2027-01-02T07:44:56Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:44:56Z"
      message: the drive has DISTORT's volume group distort_5dd9d08397633f88
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:56Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:56Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2027-01-02T07:45:16Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 4164943872
    freeText: 3.9Gi
    reservations:
    - name: pvc-c62dc06d-c0e7-rc7a9585794bbb957
      namespace: distort-system
      size: 83886080
      targetBackend: kernel
      uid: ab15d28b-c97e-4730-865a-19656ae43225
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
    creationTimestamp: "2027-01-02T07:44:58Z"
    generation: 1
    name: storage-2-978e5143cfed5d7f
    resourceVersion: "1379"
    uid: 7ceee7f7-d666-48aa-aa9e-0bc95f4cf26f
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
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: neither blkid nor wipefs finds a signature
      observedGeneration: 1
      reason: Blank
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:57Z"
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
    creationTimestamp: "2027-01-02T07:44:57Z"
    generation: 1
    name: storage-2-f6140cf283bd6ee8
    resourceVersion: "1933"
    uid: 35044671-94cc-4057-8fb2-001cc5a1b43e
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
      uid: 02f75e9d-2c82-4710-bc25-05a6c98dbed4
    conditions:
    - lastTransitionTime: "2027-01-02T07:44:56Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:45:48Z"
      message: the drive has DISTORT's partition table 8921a48e-8571-8cc2-beac-728f7a31c4fd
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:56Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:56Z"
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
    creationTimestamp: "2027-01-02T07:44:58Z"
    generation: 1
    name: storage-3-7345703fc65b9ef0
    resourceVersion: "1616"
    uid: f4aac04f-3b22-436a-b2f9-c3c6e7e944f2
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
      uid: b513a308-507f-40ec-80d9-73b8ea078fa7
    conditions:
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: the drive has DISTORT's volume group distort_3410cbe1dd1dd964
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2027-01-02T07:45:20Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 4181721088
    freeText: 3.9Gi
    reservations:
    - name: pvc-aa771c26-b8e2-r09daf4a3fdf91bab
      namespace: distort-system
      size: 67108864
      targetBackend: kernel
      uid: 1a06449c-5d2f-4ba5-80d4-ba2b0504a027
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
    creationTimestamp: "2027-01-02T07:44:59Z"
    generation: 1
    name: storage-3-bbeeb2c1f25cdcee
    resourceVersion: "1596"
    uid: 4f4edcae-21d0-4dab-b735-f58eda3b2085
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
      uid: b32ad5a2-3a11-42b4-9360-9983d71c3e58
    conditions:
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: neither blkid nor wipefs finds a signature
      observedGeneration: 1
      reason: Blank
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:58Z"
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
    creationTimestamp: "2027-01-02T07:44:59Z"
    generation: 1
    name: storage-3-fe595f7d1e77f84c
    resourceVersion: "1382"
    uid: 6e2b702c-9b73-4703-ac3d-73d4d81c538c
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
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: neither blkid nor wipefs finds a signature
      observedGeneration: 1
      reason: Blank
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:58Z"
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
    creationTimestamp: "2027-01-02T07:44:58Z"
    generation: 1
    name: storage-46c6b4aba01575ce
    resourceVersion: "1922"
    uid: 00171821-ba13-4818-a05c-8900892cf1a1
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
      uid: ea4e1d7b-ea01-4554-b973-f77529ba6a5c
    conditions:
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: the drive has DISTORT's partition table d08cfc42-82da-8c11-90cd-66e634b83499
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:58Z"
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
    - name: pvc-6c249e97-c360-r2aa6145b3ccbff9c
      namespace: distort-system
      size: 67108864
      targetBackend: kernel
      uid: 4fa5b19a-d686-4e51-8797-bc38234041c1
    state: Claimed
    zeroing: WriteZeroes
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2027-01-02T07:44:59Z"
    generation: 1
    name: storage-5a6c712c89ea3d7e
    resourceVersion: "1381"
    uid: 67fc8749-06b9-459a-bae4-cc43cc2934f9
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
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: neither blkid nor wipefs finds a signature
      observedGeneration: 1
      reason: Blank
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:58Z"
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
    creationTimestamp: "2027-01-02T07:44:58Z"
    generation: 1
    name: storage-c967c9ed654617de
    resourceVersion: "1609"
    uid: 22a803c2-514c-4854-bc59-e177a7025ad1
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
      uid: 5bf20e9e-b9ad-4d5a-9bf1-b83eb653e626
    conditions:
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: the drive has DISTORT's volume group distort_391a168b6a61c323
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: the drive has no critical warning
      observedGeneration: 1
      reason: NoWarning
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    - lastTransitionTime: "2027-01-02T07:45:19Z"
      message: ""
      observedGeneration: 1
      reason: ThinPoolHasSpace
      status: "True"
      type: ThinPoolHealthy
    freeCapacity: 4097835008
    freeText: 3.8Gi
    reservations:
    - name: pvc-aa771c26-b8e2-r2a9cf09d82a75c0d
      namespace: distort-system
      size: 67108864
      targetBackend: kernel
      uid: 9373673f-2c5d-4bb7-9719-81d371dd7bf0
      volumeManager: lvm-thin
    state: Claimed
    tally:
      count: 1
      digest: 125702896814037b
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
      storage.distort.io/ahead-since: "2027-01-02T07:46:01Z"
      storage.distort.io/binding: '{"c":"e2e-upgrade/migrated","t":1798875921,"p":{"keep-alive-tmo":"15"},"mr":1,"ra":600}'
      storage.distort.io/block-size: "512"
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/destination: storage
      storage.distort.io/handle: partition:distort-system:pvc-6c249e97-c360-r2aa6145b3ccbff9c:4fa5b19a-d686-4e51-8797-bc38234041c1
      storage.distort.io/replaces: pvc-6c249e97-c360-43bb-8c49-917e52304631
      storage.distort.io/replica-of: partition:distort-system:pvc-6c249e97-c360-43bb-8c49-917e52304631:a6638358-79e9-4c08-af2d-99c382dcb67c
      storage.distort.io/requested-by: e2e-upgrade/migrated
    creationTimestamp: "2027-01-02T07:45:53Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-6c249e97-c360-r2aa6145b3ccbff9c
    namespace: distort-system
    resourceVersion: "1908"
    uid: 4fa5b19a-d686-4e51-8797-bc38234041c1
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: ea4e1d7b-ea01-4554-b973-f77529ba6a5c
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0002
    placement:
      nodeSelector: kubernetes.io/hostname!=storage-3
    requestFingerprint: d186139db65ad4bb24d430261471c20a94944dad76124135dae35a759aafeb09
    size: 67108864
    targetBackend: kernel
    topology:
      requisite:
      - default
    transport: tcp
    volumeManager: partition
  status:
    allocatedCapacity: 67108864
    backend:
      partitionUUID: db267108-1384-8bf6-b9a9-649f3291713d
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:54Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:45:54Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:45:54Z"
      message: partition vol-b71654a264eb0a7d69128214bfeb2ecc (db267108-1384-8bf6-b9a9-649f3291713d)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:45:54Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-b71654a264eb0a7d69128214bfeb2ecc
    filesystem:
      formatStartedAt: "2027-01-02T07:45:41Z"
      formattedAt: "2027-01-02T07:45:41Z"
      type: ext4
      uuid: 04cab447-eb20-8a6c-bc7b-9c5aa52c9115
    logicalBlockSize: 512
    namespaceNGUID: 0cf3c314-08b6-82e0-835e-f30b0913f797
    namespaceUUID: 9b5bd379-a45b-8f78-a45a-8f4a4e5dbf49
    nqn: nqn.2026-02.io.distort:volume-vol-b71654a264eb0a7d69128214bfeb2ecc
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 64Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-6c249e97-c360-r2aa6145b3ccbff9c:4fa5b19a-d686-4e51-8797-bc38234041c1
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/degraded","t":1798875917,"p":{"keep-alive-tmo":"15"},"mr":1,"ra":10800}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-aa771c26-b8e2-r09daf4a3fdf91bab:1a06449c-5d2f-4ba5-80d4-ba2b0504a027
      storage.distort.io/replica-of: mirror::pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f:d6f304bd-fbef-4549-82e0-cf042fddd384
      storage.distort.io/requested-by: e2e-upgrade/degraded
    creationTimestamp: "2027-01-02T07:45:10Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-aa771c26-b8e2-r09daf4a3fdf91bab
    namespace: distort-system
    resourceVersion: "1707"
    uid: 1a06449c-5d2f-4ba5-80d4-ba2b0504a027
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0007
      namespace: distort-system
      uid: b513a308-507f-40ec-80d9-73b8ea078fa7
    filesystem: ext4
    nodeName: storage-3
    parentDeviceSerialNumber: DISTORT0007
    placement:
      nodeSelector: kubernetes.io/hostname!=storage-2
    requestFingerprint: 60bd5509449fe5c4c7e766ad9f59ea9ea0b9f18468f3355889235525ea59f38f
    size: 67108864
    targetBackend: kernel
    topology:
      requisite:
      - default
    transport: tcp
    volumeManager: lvm-thin
  status:
    allocatedCapacity: 67108864
    backend:
      lvolName: vol-8d7cac9ef53500faa1d344fe4e2be12f
      lvolUUID: fy6qg6fmEtF6125bBo1is5cL1yMroBIh
      lvstoreName: distort_3410cbe1dd1dd964
      lvstoreUUID: VNIOSuj4cxKEfOfpQVYpc8rd7ACcWV06
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:16Z"
      message: on node storage-3, drive DISTORT0007
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:45:16Z"
      message: claim distort-system/drive-distort0007 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:45:16Z"
      message: thin logical volume vol-8d7cac9ef53500faa1d344fe4e2be12f (fy6qg6fmEtF6125bBo1is5cL1yMroBIh)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:45:16Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-8d7cac9ef53500faa1d344fe4e2be12f
    filesystem:
      formatStartedAt: "2027-01-02T07:45:26Z"
      formattedAt: "2027-01-02T07:45:27Z"
      type: ext4
      uuid: 279bd495-3623-8eac-95a6-dedd9f9497fb
    logicalBlockSize: 512
    namespaceNGUID: 9d49ddde-61a6-8da8-912f-7c66391da080
    namespaceUUID: 9da72a03-4e06-85e7-87fb-1f667b72d6f3
    nqn: nqn.2026-02.io.distort:volume-vol-8d7cac9ef53500faa1d344fe4e2be12f
    portals:
    - address: 10.77.0.14
      port: 4420
      transport: tcp
    sizeText: 64Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-aa771c26-b8e2-r09daf4a3fdf91bab:1a06449c-5d2f-4ba5-80d4-ba2b0504a027
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/ahead-since: "2027-01-02T07:46:23Z"
      storage.distort.io/binding: '{"c":"e2e-upgrade/degraded","t":1798875917,"p":{"keep-alive-tmo":"15"},"mr":1,"ra":10800}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-aa771c26-b8e2-r2a9cf09d82a75c0d:9373673f-2c5d-4bb7-9719-81d371dd7bf0
      storage.distort.io/replica-of: mirror::pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f:d6f304bd-fbef-4549-82e0-cf042fddd384
      storage.distort.io/requested-by: e2e-upgrade/degraded
    creationTimestamp: "2027-01-02T07:45:10Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-aa771c26-b8e2-r2a9cf09d82a75c0d
    namespace: distort-system
    resourceVersion: "2025"
    uid: 9373673f-2c5d-4bb7-9719-81d371dd7bf0
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: 5bf20e9e-b9ad-4d5a-9bf1-b83eb653e626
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
      lvolName: vol-bf5a222e48c6f1248d1c4ab4f0d471c6
      lvolUUID: SFpfJ87LsuqjMebCCic35Aq4U12t1dma
      lvstoreName: distort_391a168b6a61c323
      lvstoreUUID: KPJyNzbV3BgfdkBoZ4tUdCSqTML9bC5o
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:14Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:45:14Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:45:14Z"
      message: thin logical volume vol-bf5a222e48c6f1248d1c4ab4f0d471c6 (SFpfJ87LsuqjMebCCic35Aq4U12t1dma)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:45:14Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-bf5a222e48c6f1248d1c4ab4f0d471c6
    filesystem:
      formatStartedAt: "2027-01-02T07:45:26Z"
      formattedAt: "2027-01-02T07:45:27Z"
      type: ext4
      uuid: 279bd495-3623-8eac-95a6-dedd9f9497fb
    logicalBlockSize: 512
    namespaceNGUID: ab9777da-ce8c-874a-a9e9-979d4d935014
    namespaceUUID: a1839573-3c08-8291-b7a9-c819afb9c1b1
    nqn: nqn.2026-02.io.distort:volume-vol-bf5a222e48c6f1248d1c4ab4f0d471c6
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 64Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-aa771c26-b8e2-r2a9cf09d82a75c0d:9373673f-2c5d-4bb7-9719-81d371dd7bf0
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/healthy","t":1798875910,"s":"e2e-upgrade/luks","p":{"keep-alive-tmo":"15"},"mr":1,"ra":600}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-c62dc06d-c0e7-rc7a9585794bbb957:ab15d28b-c97e-4730-865a-19656ae43225
      storage.distort.io/replica-of: mirror::pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784:abc64f42-ef90-48b4-a337-5279ef4ec968
      storage.distort.io/requested-by: e2e-upgrade/healthy
    creationTimestamp: "2027-01-02T07:45:04Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-c62dc06d-c0e7-rc7a9585794bbb957
    namespace: distort-system
    resourceVersion: "1746"
    uid: ab15d28b-c97e-4730-865a-19656ae43225
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0004
      namespace: distort-system
      uid: d9b9a9b4-9b1c-4ffc-b422-284617a2f28d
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
      lvolName: vol-ecca1afc14ef3f0222fa47c12c2f2d58
      lvolUUID: qOqLxLJE7Hi5ATTJB6wy0vcKMiwW1hpq
      lvstoreName: distort_5dd9d08397633f88
      lvstoreUUID: hdNLZcYD99cqFSPEnW85jnLkKQZqyhxD
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:09Z"
      message: on node storage-2, drive DISTORT0004
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:45:09Z"
      message: claim distort-system/drive-distort0004 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:45:09Z"
      message: thin logical volume vol-ecca1afc14ef3f0222fa47c12c2f2d58 (qOqLxLJE7Hi5ATTJB6wy0vcKMiwW1hpq)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:45:09Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-ecca1afc14ef3f0222fa47c12c2f2d58
    filesystem:
      formatStartedAt: "2027-01-02T07:45:34Z"
      formattedAt: "2027-01-02T07:45:37Z"
      type: ext4
      uuid: 391be797-0d6a-80ef-b3fd-8b48486a9960
    logicalBlockSize: 512
    namespaceNGUID: 84148495-2591-8938-a1e6-b43ccb3db9f7
    namespaceUUID: b5cf37ef-7beb-8d33-99a3-71df71825819
    nqn: nqn.2026-02.io.distort:volume-vol-ecca1afc14ef3f0222fa47c12c2f2d58
    portals:
    - address: 10.77.0.13
      port: 4420
      transport: tcp
    sizeText: 80Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-c62dc06d-c0e7-rc7a9585794bbb957:ab15d28b-c97e-4730-865a-19656ae43225
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/healthy","t":1798875910,"s":"e2e-upgrade/luks","p":{"keep-alive-tmo":"15"},"mr":1,"ra":600}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: partition:distort-system:pvc-c62dc06d-c0e7-rf9cefa736d4fcd45:8597736e-57dc-4901-a991-fa851b2ec84b
      storage.distort.io/replica-of: mirror::pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784:abc64f42-ef90-48b4-a337-5279ef4ec968
      storage.distort.io/requested-by: e2e-upgrade/healthy
    creationTimestamp: "2027-01-02T07:45:04Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-c62dc06d-c0e7-rf9cefa736d4fcd45
    namespace: distort-system
    resourceVersion: "1747"
    uid: 8597736e-57dc-4901-a991-fa851b2ec84b
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: 5bf20e9e-b9ad-4d5a-9bf1-b83eb653e626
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
      requisite:
      - default
    transport: tcp
    volumeManager: lvm-thin
  status:
    allocatedCapacity: 83886080
    backend:
      lvolName: vol-49d00be17e5da39d154eac557f1768a3
      lvolUUID: 7EP1BE2IzaWZla9ky9I2rLN1lHtmozOY
      lvstoreName: distort_391a168b6a61c323
      lvstoreUUID: KPJyNzbV3BgfdkBoZ4tUdCSqTML9bC5o
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:09Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2027-01-02T07:45:09Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2027-01-02T07:45:09Z"
      message: thin logical volume vol-49d00be17e5da39d154eac557f1768a3 (7EP1BE2IzaWZla9ky9I2rLN1lHtmozOY)
        exists
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2027-01-02T07:45:09Z"
      message: export matches the desired state
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-49d00be17e5da39d154eac557f1768a3
    filesystem:
      formatStartedAt: "2027-01-02T07:45:34Z"
      formattedAt: "2027-01-02T07:45:37Z"
      type: ext4
      uuid: 391be797-0d6a-80ef-b3fd-8b48486a9960
    logicalBlockSize: 512
    namespaceNGUID: a4bb16fa-e754-82d4-a98a-cf6f4acc0e37
    namespaceUUID: 1d90fa9e-5795-8a5b-b7ce-d6b967ea0034
    nqn: nqn.2026-02.io.distort:volume-vol-49d00be17e5da39d154eac557f1768a3
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    sizeText: 80Mi
    state: Exported
    volumeHandle: partition:distort-system:pvc-c62dc06d-c0e7-rf9cefa736d4fcd45:8597736e-57dc-4901-a991-fa851b2ec84b
    zeroed: true
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: mirror::pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784:abc64f42-ef90-48b4-a337-5279ef4ec968
    creationTimestamp: "2027-01-02T07:45:21Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-49d8d4319cd169b3c094cc20562d008e
    namespace: distort-system
    resourceVersion: "1657"
    uid: 43904324-5417-4b8a-8004-686f700388bb
  spec:
    attachmentID: 1a16228f-a3e4-4a18-80da-a7043e1bf017
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
    nodeID: consumer-1
    targetNode: storage-2
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-c62dc06d-c0e7-rc7a9585794bbb957
      namespace: distort-system
      uid: ab15d28b-c97e-4730-865a-19656ae43225
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:21Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:45:21Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-ac582ebb9b53ef7ceb81962a36c5d6ef
    observedAttachmentID: 1a16228f-a3e4-4a18-80da-a7043e1bf017
    observedHostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
    portals:
    - address: 10.77.0.13
      port: 4420
      transport: tcp
    targetPublicKey: Qk2xUoCN4NQ+KyBI5XWdX9gsbam0pSvnnu6ev8yssUk=
    writeCache: 02fa3633-f69a-43a9-ae6c-149706551696/02fa3633-f69a-43a9-ae6c-149706551696/12.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: mirror::pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f:d6f304bd-fbef-4549-82e0-cf042fddd384
    creationTimestamp: "2027-01-02T07:45:21Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-883299ce036fd46b9b1a622e1c2ced0e
    namespace: distort-system
    resourceVersion: "1661"
    uid: 848cc174-82d1-4231-9e3e-fbc0a28429e9
  spec:
    attachmentID: c50f2e0e-9355-4998-b554-f9cfac7fc57c
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-aa771c26-b8e2-r2a9cf09d82a75c0d
      namespace: distort-system
      uid: 9373673f-2c5d-4bb7-9719-81d371dd7bf0
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:21Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:45:21Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-9554514f8e69345e213ba11f3a0b8134
    observedAttachmentID: c50f2e0e-9355-4998-b554-f9cfac7fc57c
    observedHostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 2ybMQe9xJ2M5tPYQYkNx/Y2vGJsFEDLbv5qBwY7HBn8=
    writeCache: c2755b4c-0b2b-4436-96cc-d1ad2a26d102/c2755b4c-0b2b-4436-96cc-d1ad2a26d102/12.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: mirror::pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784:abc64f42-ef90-48b4-a337-5279ef4ec968
    creationTimestamp: "2027-01-02T07:45:21Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-bdff2e74484bb9dd062fadafd9290052
    namespace: distort-system
    resourceVersion: "1666"
    uid: c18477df-f3a8-4080-a3f4-811cc55c3ddf
  spec:
    attachmentID: 9226b5df-6112-47de-b01b-eabb632c72c0
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
    nodeID: consumer-1
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-c62dc06d-c0e7-rf9cefa736d4fcd45
      namespace: distort-system
      uid: 8597736e-57dc-4901-a991-fa851b2ec84b
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:22Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:45:22Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-ea26d0a7452b75342bd07b10904bb07b
    observedAttachmentID: 9226b5df-6112-47de-b01b-eabb632c72c0
    observedHostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 2ybMQe9xJ2M5tPYQYkNx/Y2vGJsFEDLbv5qBwY7HBn8=
    writeCache: c2755b4c-0b2b-4436-96cc-d1ad2a26d102/c2755b4c-0b2b-4436-96cc-d1ad2a26d102/12.
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: partition:distort-system:pvc-6c249e97-c360-43bb-8c49-917e52304631:a6638358-79e9-4c08-af2d-99c382dcb67c
    creationTimestamp: "2027-01-02T07:45:53Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-dabc59ea1d88c1934ea014888e53648d
    namespace: distort-system
    resourceVersion: "1878"
    uid: 9219445d-fe0e-4638-a789-bf11b6b64920
  spec:
    attachmentID: 1261400a-9520-42a1-8b23-0b47c03c4063
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    hostPublicKey: guO+zZd8HdGKxAqL7CVmsUtUBm2A7c4U3vxDTaxiiiI=
    nodeID: consumer-2
    targetNode: storage
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-6c249e97-c360-r2aa6145b3ccbff9c
      namespace: distort-system
      uid: 4fa5b19a-d686-4e51-8797-bc38234041c1
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:54Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:45:54Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    hostNQN: nqn.2026-01.io.distort:host-624b676ed8544baf861eced46ecef8c2
    observedAttachmentID: 1261400a-9520-42a1-8b23-0b47c03c4063
    observedHostPublicKey: guO+zZd8HdGKxAqL7CVmsUtUBm2A7c4U3vxDTaxiiiI=
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    targetPublicKey: 2ybMQe9xJ2M5tPYQYkNx/Y2vGJsFEDLbv5qBwY7HBn8=
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    annotations:
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/replica-of: mirror::pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f:d6f304bd-fbef-4549-82e0-cf042fddd384
    creationTimestamp: "2027-01-02T07:46:23Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-e31b55a9da4236c830944d11d12d25b6
    namespace: distort-system
    resourceVersion: "2021"
    uid: b547736b-bc64-4582-bfe4-a78f2e2c15a7
  spec:
    attachmentID: d64e7a12-73ae-4d36-9ec7-791303dd840d
    authentication: preferred
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    hostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
    nodeID: consumer-1
    targetNode: storage-3
    uniqueNQNs: true
    volumeRef:
      kind: NVMePartition
      name: pvc-aa771c26-b8e2-r09daf4a3fdf91bab
      namespace: distort-system
      uid: 1a06449c-5d2f-4ba5-80d4-ba2b0504a027
  status:
    conditions:
    - lastTransitionTime: "2027-01-02T07:46:22Z"
      message: host and target prove themselves by DH-HMAC-CHAP
      observedGeneration: 1
      reason: KeysInstalled
      status: "True"
      type: Authenticated
    - lastTransitionTime: "2027-01-02T07:46:22Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2027-01-02T07:45:26Z"
      formattedAt: "2027-01-02T07:45:27Z"
      type: ext4
      uuid: 279bd495-3623-8eac-95a6-dedd9f9497fb
    hostNQN: nqn.2026-01.io.distort:host-d68e61d03e7c50a47ebe819b4bc8c4aa
    observedAttachmentID: d64e7a12-73ae-4d36-9ec7-791303dd840d
    observedHostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
    portals:
    - address: 10.77.0.14
      port: 4420
      transport: tcp
    targetPublicKey: XTWXtN2q/Imf599D/s+o0WoisobKGsCvk/tnyh+5FFI=
    writeCache: 13e50ce0-0bb0-4d37-a757-1ab93c4b354b/13e50ce0-0bb0-4d37-a757-1ab93c4b354b/13.
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2027-01-02T07:44:59Z"
    generation: 1
    name: storage
    resourceVersion: "1923"
    uid: 726ab508-af1f-4f42-a6be-d6409840b840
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
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:58Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-02T07:45:30Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 8279556096
    freeText: 7.7Gi
    lastHeartbeatTime: "2027-01-02T07:46:02Z"
    totalCapacity: 8497659904
    totalText: 7.9Gi
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2027-01-02T07:44:58Z"
    generation: 1
    name: storage-2
    resourceVersion: "1936"
    uid: 6b84f380-f206-47ed-a557-e4a4fc19b47c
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
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:57Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-02T07:45:49Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 8413773824
    freeText: 7.8Gi
    lastHeartbeatTime: "2027-01-02T07:46:03Z"
    totalCapacity: 8497659904
    totalText: 7.9Gi
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2027-01-02T07:44:59Z"
    generation: 1
    name: storage-3
    resourceVersion: "1777"
    uid: 6bb1c9f5-b032-4117-8fef-ea0ca4e08579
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
    - lastTransitionTime: "2027-01-02T07:44:59Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:59Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:59Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2027-01-02T07:44:59Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-02T07:45:41Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 8430551040
    freeText: 7.9Gi
    lastHeartbeatTime: "2027-01-02T07:45:41Z"
    totalCapacity: 8497659904
    totalText: 7.9Gi
- apiVersion: storage.distort.io/v1alpha1
  kind: VolumeMirror
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/migrated","t":1798875921,"p":{"keep-alive-tmo":"15"},"mr":1,"ra":600}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: mirror::pvc-6c249e97-c360-43bb-8c49-917e52304631:d6afbd4c-e689-441a-8726-cabd72d17fc4
      storage.distort.io/requested-by: e2e-upgrade/migrated
    creationTimestamp: "2027-01-02T07:45:51Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: pvc-6c249e97-c360-43bb-8c49-917e52304631
    resourceVersion: "1909"
    uid: d6afbd4c-e689-441a-8726-cabd72d17fc4
  spec:
    migration:
      replica: pvc-6c249e97-c360-43bb-8c49-917e52304631
      to: storage
    minCurrentReplicas: 1
    origin: partition:distort-system:pvc-6c249e97-c360-43bb-8c49-917e52304631:a6638358-79e9-4c08-af2d-99c382dcb67c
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
    - lastTransitionTime: "2027-01-02T07:46:01Z"
      message: no replica has to migrate
      observedGeneration: 1
      reason: Settled
      status: "False"
      type: Migrating
    - lastTransitionTime: "2027-01-02T07:45:51Z"
      message: a current replica is exported
      observedGeneration: 1
      reason: Exported
      status: "True"
      type: Exported
    - lastTransitionTime: "2027-01-02T07:45:51Z"
      message: 1 of 1 replicas are current
      observedGeneration: 1
      reason: Replicated
      status: "True"
      type: Replicated
    current: 1/1
    filesystem:
      formatStartedAt: "2027-01-02T07:45:41Z"
      formattedAt: "2027-01-02T07:45:41Z"
      type: ext4
      uuid: 04cab447-eb20-8a6c-bc7b-9c5aa52c9115
    holder:
      authentication: preferred
      hostPublicKey: guO+zZd8HdGKxAqL7CVmsUtUBm2A7c4U3vxDTaxiiiI=
      id: 7d664d93-a74a-47ff-b984-cb8476b43767
      nodeID: consumer-2
      published: true
    networkDomain: default
    open: true
    replicas:
    - attachmentID: 1261400a-9520-42a1-8b23-0b47c03c4063
      granted: true
      name: pvc-6c249e97-c360-r2aa6145b3ccbff9c
      node: storage
      since: "2027-01-02T07:45:59Z"
      state: Current
      uid: 4fa5b19a-d686-4e51-8797-bc38234041c1
    size: 67108864
- apiVersion: storage.distort.io/v1alpha1
  kind: VolumeMirror
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/degraded","t":1798875917,"p":{"keep-alive-tmo":"15"},"mr":1,"ra":10800}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: mirror::pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f:d6f304bd-fbef-4549-82e0-cf042fddd384
      storage.distort.io/requested-by: e2e-upgrade/degraded
    creationTimestamp: "2027-01-02T07:45:10Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f
    resourceVersion: "2022"
    uid: d6f304bd-fbef-4549-82e0-cf042fddd384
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
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:17Z"
      message: a current replica is exported
      observedGeneration: 1
      reason: Exported
      status: "True"
      type: Exported
    - lastTransitionTime: "2027-01-02T07:46:22Z"
      message: 1 of 2 replicas are current; replica pvc-aa771c26-b8e2-r09daf4a3fdf91bab
        on node storage-3 is being rebuilt
      observedGeneration: 1
      reason: Rebuilding
      status: "False"
      type: Replicated
    current: 1/2
    filesystem:
      formatStartedAt: "2027-01-02T07:45:26Z"
      formattedAt: "2027-01-02T07:45:27Z"
      type: ext4
      uuid: 279bd495-3623-8eac-95a6-dedd9f9497fb
    holder:
      authentication: preferred
      hostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
      id: b4d282bb-b979-412e-89d4-d03a999dfdeb
      nodeID: consumer-1
      published: true
    networkDomain: default
    open: true
    rebuild: 0%
    replicas:
    - attachmentID: c50f2e0e-9355-4998-b554-f9cfac7fc57c
      granted: true
      name: pvc-aa771c26-b8e2-r2a9cf09d82a75c0d
      node: storage
      since: "2027-01-02T07:45:10Z"
      state: Current
      uid: 9373673f-2c5d-4bb7-9719-81d371dd7bf0
    - attachmentID: d64e7a12-73ae-4d36-9ec7-791303dd840d
      granted: true
      message: 'node consumer-1 gave it up: its connection is lost'
      name: pvc-aa771c26-b8e2-r09daf4a3fdf91bab
      node: storage-3
      since: "2027-01-02T07:46:23Z"
      state: Syncing
      uid: 1a06449c-5d2f-4ba5-80d4-ba2b0504a027
    size: 67108864
- apiVersion: storage.distort.io/v1alpha1
  kind: VolumeMirror
  metadata:
    annotations:
      storage.distort.io/binding: '{"c":"e2e-upgrade/healthy","t":1798875910,"s":"e2e-upgrade/luks","p":{"keep-alive-tmo":"15"},"mr":1,"ra":600}'
      storage.distort.io/deletion-protection: "true"
      storage.distort.io/handle: mirror::pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784:abc64f42-ef90-48b4-a337-5279ef4ec968
      storage.distort.io/requested-by: e2e-upgrade/healthy
    creationTimestamp: "2027-01-02T07:45:03Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784
    resourceVersion: "1745"
    uid: abc64f42-ef90-48b4-a337-5279ef4ec968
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
    conditions:
    - lastTransitionTime: "2027-01-02T07:45:10Z"
      message: a current replica is exported
      observedGeneration: 1
      reason: Exported
      status: "True"
      type: Exported
    - lastTransitionTime: "2027-01-02T07:45:10Z"
      message: 2 of 2 replicas are current
      observedGeneration: 1
      reason: Replicated
      status: "True"
      type: Replicated
    current: 2/2
    filesystem:
      formatStartedAt: "2027-01-02T07:45:34Z"
      formattedAt: "2027-01-02T07:45:37Z"
      type: ext4
      uuid: 391be797-0d6a-80ef-b3fd-8b48486a9960
    holder:
      authentication: preferred
      hostPublicKey: SWx3PZDho74dgm60EmnRd5xwAOLFY54Uus8waHrN5X0=
      id: 44995098-38a9-4c79-a40f-a155cf28786a
      nodeID: consumer-1
      published: true
    networkDomain: default
    open: true
    replicas:
    - attachmentID: 1a16228f-a3e4-4a18-80da-a7043e1bf017
      granted: true
      name: pvc-c62dc06d-c0e7-rc7a9585794bbb957
      node: storage-2
      since: "2027-01-02T07:45:03Z"
      state: Current
      uid: ab15d28b-c97e-4730-865a-19656ae43225
    - attachmentID: 9226b5df-6112-47de-b01b-eabb632c72c0
      granted: true
      name: pvc-c62dc06d-c0e7-rf9cefa736d4fcd45
      node: storage
      since: "2027-01-02T07:45:04Z"
      state: Current
      uid: 8597736e-57dc-4901-a991-fa851b2ec84b
    size: 83886080
kind: List
metadata:
  resourceVersion: ""
