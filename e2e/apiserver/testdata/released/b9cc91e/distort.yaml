apiVersion: v1
items:
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDeviceClaim
  metadata:
    creationTimestamp: "2026-12-25T22:14:09Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0001
    namespace: distort-system
    resourceVersion: "1426"
    uid: d854fae6-a1c0-412b-9492-7e4edfe1eab7
  spec:
    serialNumber: DISTORT0001
  status:
    active: true
    conditions:
    - lastTransitionTime: "2026-12-25T22:14:41Z"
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
    creationTimestamp: "2026-12-25T22:14:09Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0002
    namespace: distort-system
    resourceVersion: "1433"
    uid: 2beee0c2-0f42-4d9c-b0ad-e1bdfc676667
  spec:
    serialNumber: DISTORT0002
  status:
    active: true
    conditions:
    - lastTransitionTime: "2026-12-25T22:14:42Z"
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
    creationTimestamp: "2026-12-25T22:14:09Z"
    finalizers:
    - storage.distort.io/claim
    generation: 1
    name: drive-distort0003
    namespace: distort-system
    resourceVersion: "1438"
    uid: d71cc694-5314-45e8-9e35-639c6bb9c883
  spec:
    serialNumber: DISTORT0003
  status:
    active: true
    conditions:
    - lastTransitionTime: "2026-12-25T22:14:42Z"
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
    creationTimestamp: "2026-12-25T22:14:05Z"
    generation: 1
    name: storage-46c6b4aba01575ce
    resourceVersion: "1726"
    uid: 9c7fa397-ac41-44e5-82b6-13b55bd0cdee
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
      uid: 2beee0c2-0f42-4d9c-b0ad-e1bdfc676667
    conditions:
    - lastTransitionTime: "2026-12-25T22:14:05Z"
      message: namespace 1 is nvme1n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2026-12-25T22:14:05Z"
      message: the drive has DISTORT's partition table d08cfc42-82da-8c11-90cd-66e634b83499
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2026-12-25T22:14:05Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 3577741312
    largestFreeExtent: 3615490048
    reservations:
    - name: pvc-092d7fcd-3644-45c9-b36b-355e2d7a12f8
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: 5ae675ca-dd2f-46fe-9704-8053286669bf
    state: Claimed
    tally:
      count: 1
      digest: 22f473f8e79fa8a4
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2026-12-25T22:14:07Z"
    generation: 1
    name: storage-5a6c712c89ea3d7e
    resourceVersion: "1728"
    uid: d8902f2d-15c0-442f-a16b-0645f8599250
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
      uid: d71cc694-5314-45e8-9e35-639c6bb9c883
    conditions:
    - lastTransitionTime: "2026-12-25T22:14:07Z"
      message: namespace 1 is nvme2n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2026-12-25T22:14:07Z"
      message: the drive has DISTORT's partition table 19349f43-eb47-81f0-a717-cf3947cb0871
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2026-12-25T22:14:07Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 3577741312
    largestFreeExtent: 3615490048
    reservations:
    - name: pvc-a4a9ad77-8984-48d8-8421-5367f127da3e
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: a2f92165-b5b4-40cd-8d88-7a06aad05b39
    state: Claimed
    tally:
      count: 1
      digest: d0e6027d8f601479
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeDevice
  metadata:
    creationTimestamp: "2026-12-25T22:14:01Z"
    generation: 1
    name: storage-c967c9ed654617de
    resourceVersion: "1725"
    uid: 069bb835-9c39-4345-839f-b52edee4403d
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
      uid: d854fae6-a1c0-412b-9492-7e4edfe1eab7
    conditions:
    - lastTransitionTime: "2026-12-25T22:14:01Z"
      message: namespace 1 is nvme0n1
      observedGeneration: 1
      reason: Discovered
      status: "True"
      type: HardwareAvailable
    - lastTransitionTime: "2026-12-25T22:14:01Z"
      message: the drive has DISTORT's partition table a8fa68fe-e05c-8cb4-a2ec-06591e8f8660
      observedGeneration: 1
      reason: OwnLabel
      status: "True"
      type: MediaUsable
    - lastTransitionTime: "2026-12-25T22:14:02Z"
      message: ""
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: Audited
    freeCapacity: 3577741312
    largestFreeExtent: 3615490048
    reservations:
    - name: pvc-c83260b1-f35a-4f04-94f8-54ea8d14d9d6
      namespace: distort-system
      size: 335544320
      targetBackend: kernel
      uid: b1eb4ad8-dc35-4b93-80e4-b7b2d64db5d0
    state: Claimed
    tally:
      count: 1
      digest: 23901a4f73cbc435
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    creationTimestamp: "2026-12-25T22:15:23Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-092d7fcd-3644-45c9-b36b-355e2d7a12f8
    namespace: distort-system
    resourceVersion: "1993"
    uid: 5ae675ca-dd2f-46fe-9704-8053286669bf
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: 2beee0c2-0f42-4d9c-b0ad-e1bdfc676667
    filesystem: ext4
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0002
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
      partitionUUID: 1b87cc44-b044-84b3-8f15-38cee030f23c
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:41Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:41Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-25T22:15:41Z"
      message: partition 1b87cc44-b044-84b3-8f15-38cee030f23c was read back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:41Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-84a4770e0e0fd586c71098220f931b7a
    filesystem:
      formatStartedAt: "2026-12-25T22:16:19Z"
      formattedAt: "2026-12-25T22:16:43Z"
      type: ext4
      uuid: 38c233e0-67b4-8159-a2ce-f28bbe41edc7
    namespaceNGUID: 2b1087dc-873a-84df-8c5a-914d2bd048a3
    namespaceUUID: 7d80e9cf-5a60-8a3a-8022-56971ca04719
    nqn: nqn.2026-02.io.distort:volume-vol-84a4770e0e0fd586c71098220f931b7a
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: Exported
    volumeHandle: partition:distort-system:pvc-092d7fcd-3644-45c9-b36b-355e2d7a12f8:5ae675ca-dd2f-46fe-9704-8053286669bf
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    creationTimestamp: "2026-12-25T22:14:44Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-59ed6866-5d27-4eec-89ca-8b1f4108a5bc
    namespace: distort-system
    resourceVersion: "2083"
    uid: a827fa28-b255-46ba-8616-6f06714ee997
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: d854fae6-a1c0-412b-9492-7e4edfe1eab7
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
      partitionUUID: cea56ad8-6a7a-899b-9f64-c9d6275a20a8
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:10Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:10Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-25T22:15:10Z"
      message: partition cea56ad8-6a7a-899b-9f64-c9d6275a20a8 was read back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:10Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-ad76c8b10f3207e65d8bd6ac97487444
    filesystem:
      formatStartedAt: "2026-12-25T22:16:57Z"
      formattedAt: "2026-12-25T22:17:47Z"
      type: ext4
      uuid: 60a8e2e4-e099-87e4-a390-4206b4b6b468
    namespaceNGUID: 07941e0c-56a4-840f-b490-c61245da48a7
    namespaceUUID: f651941c-0523-82d4-a89c-e6a5ec22a439
    nqn: nqn.2026-02.io.distort:volume-vol-ad76c8b10f3207e65d8bd6ac97487444
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: Exported
    volumeHandle: partition:distort-system:pvc-59ed6866-5d27-4eec-89ca-8b1f4108a5bc:a827fa28-b255-46ba-8616-6f06714ee997
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    creationTimestamp: "2026-12-25T22:15:23Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-a4a9ad77-8984-48d8-8421-5367f127da3e
    namespace: distort-system
    resourceVersion: "2033"
    uid: a2f92165-b5b4-40cd-8d88-7a06aad05b39
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: d71cc694-5314-45e8-9e35-639c6bb9c883
    filesystem: xfs
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0003
    requestFingerprint: ead952d2739f54305af94b7294d26e58529f1be0485027222b914636fb2ecbd2
    size: 335544320
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: rdma
    volumeManager: partition
  status:
    allocatedCapacity: 335544320
    backend:
      partitionUUID: e1edf410-8451-858e-8947-bfcfaf1945be
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:39Z"
      message: on node storage, drive DISTORT0003
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:39Z"
      message: claim distort-system/drive-distort0003 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-25T22:15:39Z"
      message: partition e1edf410-8451-858e-8947-bfcfaf1945be was read back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:39Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-ac8f30839e9e7fe4bf8913f1a033e547
    filesystem:
      formatStartedAt: "2026-12-25T22:16:22Z"
      formattedAt: "2026-12-25T22:17:13Z"
      type: xfs
      uuid: 4563782d-f9d9-8b81-b248-5cf144bb587a
    namespaceNGUID: 35d9483e-ab19-8cb5-afa4-6f3b07d5f952
    namespaceUUID: 473b717d-1fa0-81bf-b998-a230de3d93d9
    nqn: nqn.2026-02.io.distort:volume-vol-ac8f30839e9e7fe4bf8913f1a033e547
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    state: Exported
    volumeHandle: partition:distort-system:pvc-a4a9ad77-8984-48d8-8421-5367f127da3e:a2f92165-b5b4-40cd-8d88-7a06aad05b39
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    creationTimestamp: "2026-12-25T22:15:23Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-c83260b1-f35a-4f04-94f8-54ea8d14d9d6
    namespace: distort-system
    resourceVersion: "1688"
    uid: b1eb4ad8-dc35-4b93-80e4-b7b2d64db5d0
  spec:
    accessMode: ReadWriteOnce
    accessType: block
    claimRef:
      name: drive-distort0001
      namespace: distort-system
      uid: d854fae6-a1c0-412b-9492-7e4edfe1eab7
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0001
    requestFingerprint: 1d97c3be597abea77f4126171b11700d7960b7fca0e92c1acfd730db9974b266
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
      partitionUUID: ef442644-f54e-8cca-98d7-2752a8845ca6
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:39Z"
      message: on node storage, drive DISTORT0001
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:39Z"
      message: claim distort-system/drive-distort0001 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-25T22:15:39Z"
      message: partition ef442644-f54e-8cca-98d7-2752a8845ca6 was read back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:39Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-a46d8f19d3774f96b7acd01cc4078eda
    namespaceNGUID: 3bba2966-5e99-8459-ac26-29ac8bda164d
    namespaceUUID: 56d00448-a322-8ad9-b56b-0ba2d45562ec
    nqn: nqn.2026-02.io.distort:volume-vol-a46d8f19d3774f96b7acd01cc4078eda
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: Exported
    volumeHandle: partition:distort-system:pvc-c83260b1-f35a-4f04-94f8-54ea8d14d9d6:b1eb4ad8-dc35-4b93-80e4-b7b2d64db5d0
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    creationTimestamp: "2026-12-25T22:14:44Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-e4327bff-f378-4109-93a5-c47f445ae188
    namespace: distort-system
    resourceVersion: "2181"
    uid: 3ffd0547-7e03-4d9a-bc60-76fe58bd3fbb
  spec:
    accessMode: ReadWriteOnce
    accessType: mount
    claimRef:
      name: drive-distort0003
      namespace: distort-system
      uid: d71cc694-5314-45e8-9e35-639c6bb9c883
    filesystem: xfs
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0003
    requestFingerprint: ead952d2739f54305af94b7294d26e58529f1be0485027222b914636fb2ecbd2
    size: 335544320
    targetBackend: kernel
    topology:
      preferred:
      - default
      requisite:
      - default
    transport: rdma
    volumeManager: partition
  status:
    allocatedCapacity: 335544320
    backend:
      partitionUUID: d60e006d-e4eb-8e70-abf5-7aac64755ca1
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:10Z"
      message: on node storage, drive DISTORT0003
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:10Z"
      message: claim distort-system/drive-distort0003 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-25T22:15:10Z"
      message: partition d60e006d-e4eb-8e70-abf5-7aac64755ca1 was read back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:10Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-e47685078da87899d2fc8a5df4f8049a
    filesystem:
      formatStartedAt: "2026-12-25T22:16:54Z"
      formattedAt: "2026-12-25T22:18:35Z"
      type: xfs
      uuid: 6ddc278a-d49f-8e35-9368-f26dcf9507c9
    namespaceNGUID: 4ed6f2f5-e206-897c-aebf-2f28dc1030f9
    namespaceUUID: 58ce5806-3ca4-852e-b57d-42b988aa5319
    nqn: nqn.2026-02.io.distort:volume-vol-e47685078da87899d2fc8a5df4f8049a
    portals:
    - address: 10.77.0.10
      port: 4421
      transport: rdma
    state: Exported
    volumeHandle: partition:distort-system:pvc-e4327bff-f378-4109-93a5-c47f445ae188:3ffd0547-7e03-4d9a-bc60-76fe58bd3fbb
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMePartition
  metadata:
    creationTimestamp: "2026-12-25T22:14:44Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-fd1b6183-e973-4e00-9488-e7e8ef79ca42
    namespace: distort-system
    resourceVersion: "1573"
    uid: 1f7a4305-710a-4efc-afa7-22c0ab7a95e4
  spec:
    accessMode: ReadWriteOnce
    accessType: block
    claimRef:
      name: drive-distort0002
      namespace: distort-system
      uid: 2beee0c2-0f42-4d9c-b0ad-e1bdfc676667
    nodeName: storage
    parentDeviceSerialNumber: DISTORT0002
    requestFingerprint: 1d97c3be597abea77f4126171b11700d7960b7fca0e92c1acfd730db9974b266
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
      partitionUUID: 61488ec7-1196-88c1-99e7-450d87a10c90
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:13Z"
      message: on node storage, drive DISTORT0002
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:13Z"
      message: claim distort-system/drive-distort0002 owns the drive
      observedGeneration: 2
      reason: ClaimMatches
      status: "True"
      type: ClaimAuthorized
    - lastTransitionTime: "2026-12-25T22:15:13Z"
      message: partition 61488ec7-1196-88c1-99e7-450d87a10c90 was read back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:13Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    externalID: vol-5c9ab0922ead50b5ddd02af22109eb78
    namespaceNGUID: a40bdd74-2dfb-8a0b-b593-b76a96fa3bca
    namespaceUUID: 5277275f-03b6-84f7-8ea1-336783e8dc81
    nqn: nqn.2026-02.io.distort:volume-vol-5c9ab0922ead50b5ddd02af22109eb78
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: Exported
    volumeHandle: partition:distort-system:pvc-fd1b6183-e973-4e00-9488-e7e8ef79ca42:1f7a4305-710a-4efc-afa7-22c0ab7a95e4
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-1690727b30171d9714640cf139bec12b
    namespace: distort-system
    resourceVersion: "2037"
    uid: 5ffcb32a-6252-4d81-822b-bff63c0bedb8
  spec:
    attachmentID: 02b86192-45aa-46dc-b734-847c52fb9e53
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    nodeID: consumer-1
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-6282c789-c794-4b23-b774-403704f93141
      uid: 8575c11d-180f-430b-a12b-f02c8a5a329a
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:16:09Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-25T22:16:41Z"
      formattedAt: "2026-12-25T22:17:27Z"
      type: ext4
      uuid: 042d06e0-8a15-8635-bd1b-2a593d9edd20
    observedAttachmentID: 02b86192-45aa-46dc-b734-847c52fb9e53
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:55Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-25dbe473213820d3cce34160e95b5012
    namespace: distort-system
    resourceVersion: "1898"
    uid: 5a2a66e7-5610-42dc-83aa-bdb48e02b4c4
  spec:
    attachmentID: f960d723-90a6-4742-8d63-8bfa436a4e44
    clientAddresses:
    - 10.77.0.12
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    nodeID: consumer-2
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-93a764bf-5fed-4e4d-aace-59a34a8a87eb
      uid: 1e1e185d-644d-48fe-b010-215e0b5f49da
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:16:14Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: f960d723-90a6-4742-8d63-8bfa436a4e44
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-2e7bbe87aefad59cd329f80d51e23694
    namespace: distort-system
    resourceVersion: "2168"
    uid: 267c4f6e-7ce0-46d4-818d-be1f15a78704
  spec:
    attachmentID: 3ca2ae62-5c8f-4922-9fa4-06ee11830d8d
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    nodeID: consumer-2
    targetNode: storage
    volumeRef:
      kind: NVMePartition
      name: pvc-e4327bff-f378-4109-93a5-c47f445ae188
      namespace: distort-system
      uid: 3ffd0547-7e03-4d9a-bc60-76fe58bd3fbb
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-25T22:16:54Z"
      formattedAt: "2026-12-25T22:18:35Z"
      type: xfs
      uuid: 6ddc278a-d49f-8e35-9368-f26dcf9507c9
    observedAttachmentID: 3ca2ae62-5c8f-4922-9fa4-06ee11830d8d
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-436639345ad2e6a5ae9ce7fdc55e8c66
    namespace: distort-system
    resourceVersion: "2019"
    uid: e62437c6-b19a-4e3f-b441-344a49c4ad14
  spec:
    attachmentID: f90e6844-64c8-4aab-a3be-5c80d13a8220
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    nodeID: consumer-1
    targetNode: storage
    volumeRef:
      kind: NVMePartition
      name: pvc-a4a9ad77-8984-48d8-8421-5367f127da3e
      namespace: distort-system
      uid: a2f92165-b5b4-40cd-8d88-7a06aad05b39
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:58Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-25T22:16:22Z"
      formattedAt: "2026-12-25T22:17:13Z"
      type: xfs
      uuid: 4563782d-f9d9-8b81-b248-5cf144bb587a
    observedAttachmentID: f90e6844-64c8-4aab-a3be-5c80d13a8220
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:55Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-4f218d57a0ed69d67a5d4a7dcaf83f21
    namespace: distort-system
    resourceVersion: "1901"
    uid: f98a6756-16b1-4ee6-85f6-1707d4b49a71
  spec:
    attachmentID: dd8d6337-60c2-490c-9dda-906f04509d47
    clientAddresses:
    - 10.77.0.11
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    nodeID: consumer-1
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-6da1538a-a984-44df-9126-2a444893d1bd
      uid: 354dc5a4-d608-4a18-9a7b-a13ca1c5572a
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:16:14Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: dd8d6337-60c2-490c-9dda-906f04509d47
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-a683fe144fb695f892de7438a4b329e3
    namespace: distort-system
    resourceVersion: "2080"
    uid: c854f5da-d5fa-437e-9293-1be119aabaa3
  spec:
    attachmentID: 478e0ae5-7146-45c4-86c9-7f5266294a8c
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    nodeID: consumer-2
    targetNode: storage
    volumeRef:
      kind: NVMePartition
      name: pvc-59ed6866-5d27-4eec-89ca-8b1f4108a5bc
      namespace: distort-system
      uid: a827fa28-b255-46ba-8616-6f06714ee997
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-25T22:16:57Z"
      formattedAt: "2026-12-25T22:17:47Z"
      type: ext4
      uuid: 60a8e2e4-e099-87e4-a390-4206b4b6b468
    observedAttachmentID: 478e0ae5-7146-45c4-86c9-7f5266294a8c
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-a69fe22f9fb70faae5fa397e0dbd5123
    namespace: distort-system
    resourceVersion: "1863"
    uid: 584d2c6e-9f62-4252-a758-7f7ac98676cd
  spec:
    attachmentID: e042f363-85e8-4998-8ac8-14479b2fd7b2
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    nodeID: consumer-2
    targetNode: storage
    volumeRef:
      kind: NVMePartition
      name: pvc-fd1b6183-e973-4e00-9488-e7e8ef79ca42
      namespace: distort-system
      uid: 1f7a4305-710a-4efc-afa7-22c0ab7a95e4
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:16:00Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: e042f363-85e8-4998-8ac8-14479b2fd7b2
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-b3f194bdbdd9dcb68dae7a75d3e94503
    namespace: distort-system
    resourceVersion: "1964"
    uid: 059c4b55-44d8-43d4-a25d-27bc95da747b
  spec:
    attachmentID: 23551a28-db08-42f4-b1cb-3dfe68f5f3cc
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    nodeID: consumer-1
    targetNode: storage
    volumeRef:
      kind: NVMePartition
      name: pvc-092d7fcd-3644-45c9-b36b-355e2d7a12f8
      namespace: distort-system
      uid: 5ae675ca-dd2f-46fe-9704-8053286669bf
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:57Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-25T22:16:19Z"
      formattedAt: "2026-12-25T22:16:43Z"
      type: ext4
      uuid: 38c233e0-67b4-8159-a2ce-f28bbe41edc7
    observedAttachmentID: 23551a28-db08-42f4-b1cb-3dfe68f5f3cc
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-c782c737d1ffef86bada167326f8821f
    namespace: distort-system
    resourceVersion: "1857"
    uid: 805b71e0-5f35-4fe5-b117-e21486cdef92
  spec:
    attachmentID: c698f691-eafc-4a5f-b2bb-fc02e5268492
    hostNQN: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
    nodeID: consumer-1
    targetNode: storage
    volumeRef:
      kind: NVMePartition
      name: pvc-c83260b1-f35a-4f04-94f8-54ea8d14d9d6
      namespace: distort-system
      uid: b1eb4ad8-dc35-4b93-80e4-b7b2d64db5d0
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:59Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    observedAttachmentID: c698f691-eafc-4a5f-b2bb-fc02e5268492
- apiVersion: storage.distort.io/v1alpha1
  kind: NVMeVolumeAttachment
  metadata:
    creationTimestamp: "2026-12-25T22:15:54Z"
    finalizers:
    - storage.distort.io/access
    generation: 1
    name: att-e4c71b0c1c46857910b5c2a83ee3e110
    namespace: distort-system
    resourceVersion: "2091"
    uid: e198a37e-4683-43b2-8999-86325650db2b
  spec:
    attachmentID: b63f7f8d-8dac-4442-9e6d-adfb3215fc85
    hostNQN: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
    nodeID: consumer-2
    targetNode: storage
    volumeRef:
      kind: Volume
      name: pvc-b16dae67-47a3-4dd4-8319-80e0b10949ee
      uid: 6cc96dc3-c9f8-44ec-8495-427031c77a36
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:16:07Z"
      message: the host was read back from the target's list
      observedGeneration: 1
      reason: Granted
      status: "True"
      type: AccessReady
    filesystem:
      formatStartedAt: "2026-12-25T22:16:50Z"
      formattedAt: "2026-12-25T22:17:52Z"
      type: ext4
      uuid: 3f4e4bf4-6a6d-8494-a7c7-bb08ce2c3acf
    observedAttachmentID: b63f7f8d-8dac-4442-9e6d-adfb3215fc85
- apiVersion: storage.distort.io/v1alpha1
  kind: RDMAStorageNode
  metadata:
    creationTimestamp: "2026-12-25T22:14:07Z"
    generation: 1
    name: storage
    resourceVersion: "1729"
    uid: f381761c-7e48-440a-8d58-75b64394fcf6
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
  status:
    activeExports: 6
    conditions:
    - lastTransitionTime: "2026-12-25T22:14:07Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: SysfsInventoryReady
    - lastTransitionTime: "2026-12-25T22:14:07Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: RDMAInventoryReady
    - lastTransitionTime: "2026-12-25T22:14:07Z"
      message: ""
      observedGeneration: 1
      reason: ScanComplete
      status: "True"
      type: NVMeInventoryReady
    - lastTransitionTime: "2026-12-25T22:14:07Z"
      message: ""
      observedGeneration: 1
      reason: AgentReady
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-25T22:14:18Z"
      message: live controllers are not observable on this kernel
      observedGeneration: 1
      reason: Clean
      status: "True"
      type: TargetAudited
    freeCapacity: 10733223936
    lastHeartbeatTime: "2026-12-25T22:15:47Z"
    totalCapacity: 12746489856
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    creationTimestamp: "2026-12-25T22:19:39Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-63427ed4b69df407692611b4f9e21a0b
    resourceVersion: "2305"
    uid: eb9964a3-0c05-4c09-a6a0-6c7d63cd89d7
  spec:
    nodeName: storage
    requestFingerprint: 8cf9cae1870f02c8132135e854d7e8dc088b43a49c0b491f88f610e61610bb42
    source:
      kind: Volume
      name: pvc-6282c789-c794-4b23-b774-403704f93141
      uid: 8575c11d-180f-430b-a12b-f02c8a5a329a
  status:
    backendGUID: "7171800615920198492"
    backendName: tank/distort/block/vol-173a47e4d08c9315e8c972f3b98290a6@snap-3aa3015de07b9e40e9b7fc5a92e53076
    conditions:
    - lastTransitionTime: "2026-12-25T22:19:41Z"
      message: snapshot tank/distort/block/vol-173a47e4d08c9315e8c972f3b98290a6@snap-3aa3015de07b9e40e9b7fc5a92e53076
        was read back
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2026-12-25T22:19:41Z"
    filesystem:
      formatStartedAt: "2026-12-25T22:16:41Z"
      formattedAt: "2026-12-25T22:17:27Z"
      type: ext4
      uuid: 042d06e0-8a15-8635-bd1b-2a593d9edd20
    poolGUID: "12033141582261272151"
    readyToUse: true
    size: 335544320
- apiVersion: storage.distort.io/v1alpha1
  kind: Snapshot
  metadata:
    creationTimestamp: "2026-12-25T22:19:33Z"
    finalizers:
    - storage.distort.io/slice
    generation: 1
    name: csi-9e4407aca48ff1a66737276046ae30d9
    resourceVersion: "2282"
    uid: 85d959c7-01c4-4d93-a9d0-89f11cf08cfb
  spec:
    nodeName: storage
    requestFingerprint: 4a9bfb932d2626a5b5ecbdb07825cbc4aba444795106626115033ca8951d17b7
    source:
      kind: Volume
      name: pvc-b16dae67-47a3-4dd4-8319-80e0b10949ee
      uid: 6cc96dc3-c9f8-44ec-8495-427031c77a36
  status:
    backendGUID: "10738228574195368626"
    backendName: tank/distort/block/vol-46eeb2b449e2d81dfc3fcd9b5960f5a3@snap-f3d33551e21e415d041408642b9db7c3
    conditions:
    - lastTransitionTime: "2026-12-25T22:19:35Z"
      message: snapshot tank/distort/block/vol-46eeb2b449e2d81dfc3fcd9b5960f5a3@snap-f3d33551e21e415d041408642b9db7c3
        was read back
      observedGeneration: 1
      reason: SnapshotTaken
      status: "True"
      type: ReadyToUse
    createdAt: "2026-12-25T22:19:35Z"
    filesystem:
      formatStartedAt: "2026-12-25T22:16:50Z"
      formattedAt: "2026-12-25T22:17:52Z"
      type: ext4
      uuid: 3f4e4bf4-6a6d-8494-a7c7-bb08ce2c3acf
    poolGUID: "12033141582261272151"
    readyToUse: true
    size: 335544320
- apiVersion: storage.distort.io/v1alpha1
  kind: StorageNode
  metadata:
    creationTimestamp: "2026-12-25T22:14:06Z"
    generation: 1
    name: storage
    resourceVersion: "1924"
    uid: e89fa1d8-2c85-4c33-8220-b4bf912cd78b
  spec:
    authoritativePoolGUIDs:
    - "12033141582261272151"
    enabled: true
    networkDomain: default
  status:
    conditions:
    - lastTransitionTime: "2026-12-25T22:14:09Z"
      message: ""
      observedGeneration: 1
      reason: ObservationSucceeded
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-25T22:14:09Z"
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
    lastObservedTime: "2026-12-25T22:16:22Z"
    observedGeneration: 1
    pools:
    - capacityObservedAt: "2026-12-25T22:16:22Z"
      freeBytes: 1459617792
      guid: "12033141582261272151"
      name: tank
      ready: true
      sampleGeneration: 8
    reachableFrom:
    - default
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    creationTimestamp: "2026-12-25T22:15:23Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-6282c789-c794-4b23-b774-403704f93141
    resourceVersion: "2054"
    uid: 8575c11d-180f-430b-a12b-f02c8a5a329a
  spec:
    accessMode: ReadWriteOnce
    capacity: 335544320
    deletionPolicy: Delete
    fsType: ext4
    networkDomain: default
    ownerNode: storage
    poolGUID: "12033141582261272151"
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
    accountedGeneration: 7
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:45Z"
      message: on node storage, pool 12033141582261272151
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:45Z"
      message: zvol tank/distort/block/vol-173a47e4d08c9315e8c972f3b98290a6 was read
        back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:45Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "16756072484822341247"
    datasetPath: tank/distort/block/vol-173a47e4d08c9315e8c972f3b98290a6
    deviceGUID: f17ad076-2800-84a0-9760-c626514dda7f
    filesystem:
      formatStartedAt: "2026-12-25T22:16:41Z"
      formattedAt: "2026-12-25T22:17:27Z"
      type: ext4
      uuid: 042d06e0-8a15-8635-bd1b-2a593d9edd20
    portalHost: 10.77.0.10
    portalPort: 4420
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: ReadyToPublish
    targetNQN: nqn.2026-02.io.distort:volume-vol-173a47e4d08c9315e8c972f3b98290a6
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    creationTimestamp: "2026-12-25T22:15:23Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-6da1538a-a984-44df-9126-2a444893d1bd
    resourceVersion: "1735"
    uid: 354dc5a4-d608-4a18-9a7b-a13ca1c5572a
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
    poolGUID: "12033141582261272151"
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
    accountedGeneration: 7
    actualCapacity: 335544320
    conditions:
    - lastTransitionTime: "2026-12-25T22:15:49Z"
      message: on node storage, pool 12033141582261272151
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:49Z"
      message: dataset tank/distort/fs/vol-93cd35512a3590037f65993232d2a489 was read
        back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:49Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "3953039604248854603"
    datasetPath: tank/distort/fs/vol-93cd35512a3590037f65993232d2a489
    exportPath: /var/lib/distort/nfs/vol-93cd35512a3590037f65993232d2a489
    nfsServer: 10.77.0.10
    portals:
    - address: 10.77.0.10
      port: 2049
      transport: tcp
    state: ReadyToPublish
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    creationTimestamp: "2026-12-25T22:14:44Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-93a764bf-5fed-4e4d-aace-59a34a8a87eb
    resourceVersion: "1597"
    uid: 1e1e185d-644d-48fe-b010-215e0b5f49da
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
    poolGUID: "12033141582261272151"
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
    - lastTransitionTime: "2026-12-25T22:15:21Z"
      message: on node storage, pool 12033141582261272151
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:21Z"
      message: dataset tank/distort/fs/vol-09dc3a148b734501378438b689ce66a9 was read
        back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:21Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "9551520272342650551"
    datasetPath: tank/distort/fs/vol-09dc3a148b734501378438b689ce66a9
    exportPath: /var/lib/distort/nfs/vol-09dc3a148b734501378438b689ce66a9
    nfsServer: 10.77.0.10
    portals:
    - address: 10.77.0.10
      port: 2049
      transport: tcp
    state: ReadyToPublish
- apiVersion: storage.distort.io/v1alpha1
  kind: Volume
  metadata:
    creationTimestamp: "2026-12-25T22:14:44Z"
    finalizers:
    - storage.distort.io/slice
    generation: 2
    name: pvc-b16dae67-47a3-4dd4-8319-80e0b10949ee
    resourceVersion: "2117"
    uid: 6cc96dc3-c9f8-44ec-8495-427031c77a36
  spec:
    accessMode: ReadWriteOnce
    capacity: 335544320
    deletionPolicy: Delete
    fsType: ext4
    networkDomain: default
    ownerNode: storage
    poolGUID: "12033141582261272151"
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
    - lastTransitionTime: "2026-12-25T22:15:12Z"
      message: on node storage, pool 12033141582261272151
      observedGeneration: 2
      reason: Placed
      status: "True"
      type: Placed
    - lastTransitionTime: "2026-12-25T22:15:12Z"
      message: zvol tank/distort/block/vol-46eeb2b449e2d81dfc3fcd9b5960f5a3 was read
        back
      observedGeneration: 2
      reason: Carved
      status: "True"
      type: Provisioned
    - lastTransitionTime: "2026-12-25T22:15:12Z"
      message: the target was read back and is as it should be
      observedGeneration: 2
      reason: Exported
      status: "True"
      type: Exported
    datasetGUID: "6687981845352733629"
    datasetPath: tank/distort/block/vol-46eeb2b449e2d81dfc3fcd9b5960f5a3
    deviceGUID: d4a0051e-5e33-83ec-a608-b997f6a1ac34
    filesystem:
      formatStartedAt: "2026-12-25T22:16:50Z"
      formattedAt: "2026-12-25T22:17:52Z"
      type: ext4
      uuid: 3f4e4bf4-6a6d-8494-a7c7-bb08ce2c3acf
    portalHost: 10.77.0.10
    portalPort: 4420
    portals:
    - address: 10.77.0.10
      port: 4420
      transport: tcp
    state: ReadyToPublish
    targetNQN: nqn.2026-02.io.distort:volume-vol-46eeb2b449e2d81dfc3fcd9b5960f5a3
kind: List
metadata:
  resourceVersion: ""
