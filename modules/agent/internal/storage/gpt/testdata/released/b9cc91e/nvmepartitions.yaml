apiVersion: v1
items:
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
kind: List
metadata:
  resourceVersion: ""
