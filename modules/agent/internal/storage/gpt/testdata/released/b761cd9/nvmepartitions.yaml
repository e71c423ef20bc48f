apiVersion: v1
items:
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
kind: List
metadata:
  resourceVersion: ""
