apiVersion: v1
items:
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:41Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-092d7fcd-3644-45c9-b36b-355e2d7a12f8
    resourceVersion: "1790"
    uid: cf3f8d81-976b-4721-8106-5038929b824e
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
      resourceVersion: "1611"
      uid: 092d7fcd-3644-45c9-b36b-355e2d7a12f8
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: partition:distort-system:pvc-092d7fcd-3644-45c9-b36b-355e2d7a12f8:5ae675ca-dd2f-46fe-9704-8053286669bf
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
    lastPhaseTransitionTime: "2026-12-25T22:15:41Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:11Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-59ed6866-5d27-4eec-89ca-8b1f4108a5bc
    resourceVersion: "1799"
    uid: a67196db-0dc4-47d6-9bd7-1c0ad0a31e04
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
      resourceVersion: "1451"
      uid: 59ed6866-5d27-4eec-89ca-8b1f4108a5bc
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: partition:distort-system:pvc-59ed6866-5d27-4eec-89ca-8b1f4108a5bc:a827fa28-b255-46ba-8616-6f06714ee997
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
    lastPhaseTransitionTime: "2026-12-25T22:15:11Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:45Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-6282c789-c794-4b23-b774-403704f93141
    resourceVersion: "1787"
    uid: 30ed1af1-d2c1-40ad-8aa4-b235e092b604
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
      resourceVersion: "1613"
      uid: 6282c789-c794-4b23-b774-403704f93141
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: volume::pvc-6282c789-c794-4b23-b774-403704f93141:8575c11d-180f-430b-a12b-f02c8a5a329a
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
    lastPhaseTransitionTime: "2026-12-25T22:15:45Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:49Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-6da1538a-a984-44df-9126-2a444893d1bd
    resourceVersion: "1800"
    uid: 9d769a82-b743-436e-9148-1f6d98f1795f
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
      resourceVersion: "1610"
      uid: 6da1538a-a984-44df-9126-2a444893d1bd
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: volume::pvc-6da1538a-a984-44df-9126-2a444893d1bd:354dc5a4-d608-4a18-9a7b-a13ca1c5572a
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
    lastPhaseTransitionTime: "2026-12-25T22:15:49Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:22Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-93a764bf-5fed-4e4d-aace-59a34a8a87eb
    resourceVersion: "1789"
    uid: 0405d45d-29bc-4cb7-a150-5aa700479357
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
      resourceVersion: "1452"
      uid: 93a764bf-5fed-4e4d-aace-59a34a8a87eb
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: volume::pvc-93a764bf-5fed-4e4d-aace-59a34a8a87eb:1e1e185d-644d-48fe-b010-215e0b5f49da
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
    lastPhaseTransitionTime: "2026-12-25T22:15:22Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:40Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-a4a9ad77-8984-48d8-8421-5367f127da3e
    resourceVersion: "1792"
    uid: f0b06556-f366-439f-a1cf-deb4c52b489d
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
      resourceVersion: "1612"
      uid: a4a9ad77-8984-48d8-8421-5367f127da3e
    csi:
      driver: storage.distort.io
      fsType: xfs
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: partition:distort-system:pvc-a4a9ad77-8984-48d8-8421-5367f127da3e:a2f92165-b5b4-40cd-8d88-7a06aad05b39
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
    lastPhaseTransitionTime: "2026-12-25T22:15:40Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:12Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-b16dae67-47a3-4dd4-8319-80e0b10949ee
    resourceVersion: "1786"
    uid: 7101405d-5783-4b03-bfab-500437d7d4e9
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
      resourceVersion: "1454"
      uid: b16dae67-47a3-4dd4-8319-80e0b10949ee
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: volume::pvc-b16dae67-47a3-4dd4-8319-80e0b10949ee:6cc96dc3-c9f8-44ec-8495-427031c77a36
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
    lastPhaseTransitionTime: "2026-12-25T22:15:12Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:41Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-c83260b1-f35a-4f04-94f8-54ea8d14d9d6
    resourceVersion: "1795"
    uid: 21721944-07d8-49b1-bd76-a262a639541f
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
      resourceVersion: "1608"
      uid: c83260b1-f35a-4f04-94f8-54ea8d14d9d6
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: partition:distort-system:pvc-c83260b1-f35a-4f04-94f8-54ea8d14d9d6:b1eb4ad8-dc35-4b93-80e4-b7b2d64db5d0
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
    lastPhaseTransitionTime: "2026-12-25T22:15:41Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:10Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-e4327bff-f378-4109-93a5-c47f445ae188
    resourceVersion: "1798"
    uid: 30ee37a4-58e5-48b9-83bc-d41c4b2c5342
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
      resourceVersion: "1453"
      uid: e4327bff-f378-4109-93a5-c47f445ae188
    csi:
      driver: storage.distort.io
      fsType: xfs
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: partition:distort-system:pvc-e4327bff-f378-4109-93a5-c47f445ae188:3ffd0547-7e03-4d9a-bc60-76fe58bd3fbb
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
    lastPhaseTransitionTime: "2026-12-25T22:15:10Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-25T22:15:13Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-fd1b6183-e973-4e00-9488-e7e8ef79ca42
    resourceVersion: "1788"
    uid: b3472223-8c53-4766-b508-0ecd90752cde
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
      resourceVersion: "1450"
      uid: fd1b6183-e973-4e00-9488-e7e8ef79ca42
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798236816323-9965-storage.distort.io
      volumeHandle: partition:distort-system:pvc-fd1b6183-e973-4e00-9488-e7e8ef79ca42:1f7a4305-710a-4efc-afa7-22c0ab7a95e4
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
    lastPhaseTransitionTime: "2026-12-25T22:15:13Z"
    phase: Bound
kind: List
metadata:
  resourceVersion: ""
