apiVersion: v1
items:
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:31Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-0d731e9f-f07d-4ed9-821a-ac46321e62cd
    resourceVersion: "2020"
    uid: fba7437a-b98b-4962-93cd-ace476fb89f0
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: early-zvol
      namespace: e2e-upgrade
      resourceVersion: "1553"
      uid: 0d731e9f-f07d-4ed9-821a-ac46321e62cd
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: volume::pvc-0d731e9f-f07d-4ed9-821a-ac46321e62cd:5e7f53ca-03bd-42c5-8e02-995d5d2473ce
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-zvol
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:31Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:05Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-2da1961d-9e7d-4556-be86-9d76d2cfb69e
    resourceVersion: "1730"
    uid: 571a55d7-a6f1-4f97-a65f-50877fc2a70b
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: late-xfs
      namespace: e2e-upgrade
      resourceVersion: "1282"
      uid: 2da1961d-9e7d-4556-be86-9d76d2cfb69e
    csi:
      driver: storage.distort.io
      fsType: xfs
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: partition:distort-system:pvc-2da1961d-9e7d-4556-be86-9d76d2cfb69e:944d8952-e057-48c5-a51c-9b466c26a469
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-xfs
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:05Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:27Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-3f19f9ad-0f5d-4aaa-990f-f814594a900d
    resourceVersion: "1810"
    uid: b220b314-1c7e-4f73-886a-7bb52ac10bd0
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: early-raw
      namespace: e2e-upgrade
      resourceVersion: "1505"
      uid: 3f19f9ad-0f5d-4aaa-990f-f814594a900d
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: partition:distort-system:pvc-3f19f9ad-0f5d-4aaa-990f-f814594a900d:52ec3492-f0e0-44bf-8237-a52a119be61e
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-raw
    volumeMode: Block
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:27Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:29Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4
    resourceVersion: "1871"
    uid: 6a0a794a-3b52-4ae8-a75e-a3682e6c5747
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: early-luks
      namespace: e2e-upgrade
      resourceVersion: "1529"
      uid: 3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4
    csi:
      driver: storage.distort.io
      fsType: ext4
      nodeStageSecretRef:
        name: luks
        namespace: e2e-upgrade
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: partition:distort-system:pvc-3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4:c9546fbd-0f87-4948-b4e9-f17b262fdbd9
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-luks
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:29Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:06Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-4d39c05c-abb9-4ee2-81d4-7962655e6c8a
    resourceVersion: "1811"
    uid: 0997c7b9-4b3a-41fc-b75e-4ec21b19ba2f
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: late-raw
      namespace: e2e-upgrade
      resourceVersion: "1314"
      uid: 4d39c05c-abb9-4ee2-81d4-7962655e6c8a
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: partition:distort-system:pvc-4d39c05c-abb9-4ee2-81d4-7962655e6c8a:8000fac5-e75b-4819-9b53-085b88ad5e9a
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-raw
    volumeMode: Block
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:06Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:01Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-71dde41f-bb3e-4eb3-ab21-c108a1d92e9f
    resourceVersion: "1619"
    uid: b08e6d37-cb1d-4fcf-80fd-ccccf5cdb828
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: late-ext4
      namespace: e2e-upgrade
      resourceVersion: "1250"
      uid: 71dde41f-bb3e-4eb3-ab21-c108a1d92e9f
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: partition:distort-system:pvc-71dde41f-bb3e-4eb3-ab21-c108a1d92e9f:f2dd230f-6384-4152-9874-364ec47a5233
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-ext4
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:01Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:34Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-76d46f55-b92a-489e-9664-211541464cfc
    resourceVersion: "2105"
    uid: d22c1cb7-104c-4cbb-9aac-17cf77407cf7
  spec:
    accessModes:
    - ReadWriteMany
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: early-nfs
      namespace: e2e-upgrade
      resourceVersion: "1575"
      uid: 76d46f55-b92a-489e-9664-211541464cfc
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: volume::pvc-76d46f55-b92a-489e-9664-211541464cfc:04a1f7ab-29a0-430c-94da-3f12f5e306d1
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-nfs
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:34Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:12Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-9bd892ac-f207-4c53-8900-3ddf43568cc1
    resourceVersion: "1870"
    uid: 2470ec27-473f-4129-9efd-77cd84c3f8f8
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: late-luks
      namespace: e2e-upgrade
      resourceVersion: "1339"
      uid: 9bd892ac-f207-4c53-8900-3ddf43568cc1
    csi:
      driver: storage.distort.io
      fsType: ext4
      nodeStageSecretRef:
        name: luks
        namespace: e2e-upgrade
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: partition:distort-system:pvc-9bd892ac-f207-4c53-8900-3ddf43568cc1:d8ed46bc-fd42-41af-8d29-d62461406093
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-luks
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:12Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:23Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-a1ae6953-307e-419a-9eeb-c6801157cab2
    resourceVersion: "1620"
    uid: c8c730c9-d16b-46a6-b827-02c1b3f70cd8
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: early-ext4
      namespace: e2e-upgrade
      resourceVersion: "1454"
      uid: a1ae6953-307e-419a-9eeb-c6801157cab2
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: partition:distort-system:pvc-a1ae6953-307e-419a-9eeb-c6801157cab2:d0922541-6fa1-447e-9f73-75bc61df3645
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-ext4
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:23Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:25Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-d22f45c1-223f-4e87-ae81-ddc6e72fc26a
    resourceVersion: "1729"
    uid: aed4e7b2-1ddd-4ff8-80b4-c00e171e825d
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: early-xfs
      namespace: e2e-upgrade
      resourceVersion: "1479"
      uid: d22f45c1-223f-4e87-ae81-ddc6e72fc26a
    csi:
      driver: storage.distort.io
      fsType: xfs
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: partition:distort-system:pvc-d22f45c1-223f-4e87-ae81-ddc6e72fc26a:b84f953c-b738-488b-b47e-08d07cd44234
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-xfs
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:26Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:19Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-d8829820-4170-4cf2-941e-e423286989d7
    resourceVersion: "2021"
    uid: 2bcdf7f4-7e39-47ef-b7ab-fa5b18f023aa
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: late-zvol
      namespace: e2e-upgrade
      resourceVersion: "1381"
      uid: d8829820-4170-4cf2-941e-e423286989d7
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: volume::pvc-d8829820-4170-4cf2-941e-e423286989d7:1293c9ec-0f29-48f4-b2de-2b4a9e7b00da
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-zvol
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:19Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:56:22Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-efcb37c0-b5f3-4335-8a32-e52e71e5362b
    resourceVersion: "2104"
    uid: 54c4a11d-a74c-47a4-848f-ca1034e679ea
  spec:
    accessModes:
    - ReadWriteMany
    capacity:
      storage: 320Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: late-nfs
      namespace: e2e-upgrade
      resourceVersion: "1423"
      uid: efcb37c0-b5f3-4335-8a32-e52e71e5362b
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1799092522281-4963-storage.distort.io
      volumeHandle: volume::pvc-efcb37c0-b5f3-4335-8a32-e52e71e5362b:13c44e79-f05b-4156-b79d-b39bd43a89f9
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-nfs
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-04T19:56:22Z"
    phase: Bound
kind: List
metadata:
  resourceVersion: ""
