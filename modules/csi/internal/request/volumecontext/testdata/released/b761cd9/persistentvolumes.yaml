apiVersion: v1
items:
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:03Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-005c4d32-0461-44ec-ab52-be063078bb33
    resourceVersion: "1683"
    uid: 66334a70-4f6e-4495-9d98-7c08309a64e6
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
      resourceVersion: "1257"
      uid: 005c4d32-0461-44ec-ab52-be063078bb33
    csi:
      driver: storage.distort.io
      fsType: ext4
      nodeStageSecretRef:
        name: luks
        namespace: e2e-upgrade
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: partition:distort-system:pvc-005c4d32-0461-44ec-ab52-be063078bb33:80356426-95f7-441f-8552-21f3aa922a03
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
    lastPhaseTransitionTime: "2027-01-02T07:57:03Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:13Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca
    resourceVersion: "1682"
    uid: 85efe096-4d81-4b46-bf27-11a59cdf162e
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
      resourceVersion: "1415"
      uid: 04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca
    csi:
      driver: storage.distort.io
      fsType: ext4
      nodeStageSecretRef:
        name: luks
        namespace: e2e-upgrade
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: partition:distort-system:pvc-04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca:36578930-63b0-460e-878c-33a416138dcf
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
    lastPhaseTransitionTime: "2027-01-02T07:57:13Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:05Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-40a6521f-f4ee-48b0-ab9b-3851bf504953
    resourceVersion: "1781"
    uid: 764a6a5e-207a-4a96-8a02-e250805d5be8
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
      resourceVersion: "1293"
      uid: 40a6521f-f4ee-48b0-ab9b-3851bf504953
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: volume::pvc-40a6521f-f4ee-48b0-ab9b-3851bf504953:375d10d8-702a-438c-a1ca-85706aba2904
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
    lastPhaseTransitionTime: "2027-01-02T07:57:05Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:15Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-75ec0b1e-c0b8-48fe-8145-5fca25fe576b
    resourceVersion: "1782"
    uid: 89cad2ed-6941-41f9-a7b0-afdbd4aef25d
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
      resourceVersion: "1443"
      uid: 75ec0b1e-c0b8-48fe-8145-5fca25fe576b
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: volume::pvc-75ec0b1e-c0b8-48fe-8145-5fca25fe576b:ddde8871-32c6-41dc-a013-53002262233d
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
    lastPhaseTransitionTime: "2027-01-02T07:57:15Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:16Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-794ee1cc-651a-490e-865b-121d6132cc77
    resourceVersion: "1843"
    uid: 17d0fe24-dd14-4ae1-aa3a-7eb082cf8f2a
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
      resourceVersion: "1468"
      uid: 794ee1cc-651a-490e-865b-121d6132cc77
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: volume::pvc-794ee1cc-651a-490e-865b-121d6132cc77:8d8fa540-4ad3-4000-b7e4-c3b376773e6b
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
    lastPhaseTransitionTime: "2027-01-02T07:57:16Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:56:58Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-8572fa96-15cc-40ab-8c4c-579900e1685e
    resourceVersion: "1570"
    uid: e1113f62-df91-4fcc-a547-ea8285facd00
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
      resourceVersion: "1211"
      uid: 8572fa96-15cc-40ab-8c4c-579900e1685e
    csi:
      driver: storage.distort.io
      fsType: xfs
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: partition:distort-system:pvc-8572fa96-15cc-40ab-8c4c-579900e1685e:250a9ef8-ac13-49a4-b6ef-02382603e7c5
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
    lastPhaseTransitionTime: "2027-01-02T07:56:58Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:56:55Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-8c7e87ac-6319-4976-b6ba-42087e2fafb4
    resourceVersion: "1500"
    uid: fc7ae5bc-fe33-493e-b474-ad4bc1123033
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
      resourceVersion: "1183"
      uid: 8c7e87ac-6319-4976-b6ba-42087e2fafb4
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: partition:distort-system:pvc-8c7e87ac-6319-4976-b6ba-42087e2fafb4:6afceb0d-7d14-4fc2-b201-4dfc4898b7f9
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
    lastPhaseTransitionTime: "2027-01-02T07:56:55Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:09Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-c836c930-6ec8-4488-aee7-5decca630150
    resourceVersion: "1501"
    uid: 7e8e1330-66d5-47a8-9c8e-2d185ab6ba63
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
      resourceVersion: "1347"
      uid: c836c930-6ec8-4488-aee7-5decca630150
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: partition:distort-system:pvc-c836c930-6ec8-4488-aee7-5decca630150:58060154-ee94-46b3-ab13-1002a101f8b5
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
    lastPhaseTransitionTime: "2027-01-02T07:57:09Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:08Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-cd1d5bdf-97b1-497f-859f-57c1eecc2764
    resourceVersion: "1845"
    uid: bda3fc5f-0ca3-4ba3-95c9-f74fe9ae46ea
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
      resourceVersion: "1319"
      uid: cd1d5bdf-97b1-497f-859f-57c1eecc2764
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: volume::pvc-cd1d5bdf-97b1-497f-859f-57c1eecc2764:f54ab1f0-76b5-44ee-be42-98a8c197b625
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
    lastPhaseTransitionTime: "2027-01-02T07:57:08Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:10Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-e9970779-78dc-47fc-93f9-9354f8bbda80
    resourceVersion: "1572"
    uid: c7d99424-48d9-4dab-9c05-b9f2d2ed3f45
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
      resourceVersion: "1369"
      uid: e9970779-78dc-47fc-93f9-9354f8bbda80
    csi:
      driver: storage.distort.io
      fsType: xfs
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: partition:distort-system:pvc-e9970779-78dc-47fc-93f9-9354f8bbda80:494269ff-4f12-4162-b4cd-09153e8e3b0e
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
    lastPhaseTransitionTime: "2027-01-02T07:57:10Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:57:11Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-ee999e23-1bdc-4560-9d9f-59f850f6075b
    resourceVersion: "1638"
    uid: b1b55768-5b6d-4db9-ad7d-0f1b12bbb048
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
      resourceVersion: "1392"
      uid: ee999e23-1bdc-4560-9d9f-59f850f6075b
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: partition:distort-system:pvc-ee999e23-1bdc-4560-9d9f-59f850f6075b:1ee2486d-5b4c-48c1-9639-75fb5ce544c3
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
    lastPhaseTransitionTime: "2027-01-02T07:57:11Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:56:59Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-f31a963e-1434-45a4-abee-c68aa861960f
    resourceVersion: "1639"
    uid: a61c5f28-75ad-4261-9d58-0ace632890aa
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
      resourceVersion: "1238"
      uid: f31a963e-1434-45a4-abee-c68aa861960f
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798876587512-8595-storage.distort.io
      volumeHandle: partition:distort-system:pvc-f31a963e-1434-45a4-abee-c68aa861960f:dcc08d22-54b8-4b7d-b5bf-0793b93f8e02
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
    lastPhaseTransitionTime: "2027-01-02T07:56:59Z"
    phase: Bound
kind: List
metadata:
  resourceVersion: ""
