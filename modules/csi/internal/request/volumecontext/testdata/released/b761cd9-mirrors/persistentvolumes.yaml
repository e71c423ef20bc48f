apiVersion: v1
items:
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:45:21Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-6c249e97-c360-43bb-8c49-917e52304631
    resourceVersion: "1757"
    uid: c6c1cb6f-c22e-4272-9670-e5d1a3498699
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 64Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: migrated
      namespace: e2e-upgrade
      resourceVersion: "1587"
      uid: 6c249e97-c360-43bb-8c49-917e52304631
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        keep-alive-tmo: "15"
        storage.kubernetes.io/csiProvisionerIdentity: 1798875878380-2537-storage.distort.io
      volumeHandle: partition:distort-system:pvc-6c249e97-c360-43bb-8c49-917e52304631:a6638358-79e9-4c08-af2d-99c382dcb67c
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-migrated
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-02T07:45:21Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:45:17Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f
    resourceVersion: "1645"
    uid: 22fcff5f-fc78-4418-8522-22854ea560cf
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 64Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: degraded
      namespace: e2e-upgrade
      resourceVersion: "1491"
      uid: aa771c26-b8e2-42a8-be32-0700eccd1a9f
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        keep-alive-tmo: "15"
        storage.kubernetes.io/csiProvisionerIdentity: 1798875878380-2537-storage.distort.io
      volumeHandle: mirror::pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f:d6f304bd-fbef-4549-82e0-cf042fddd384
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-degraded
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-02T07:45:17Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-02T07:45:10Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784
    resourceVersion: "1644"
    uid: ca4ac54c-194d-4bf8-b9e1-2aed8a360645
  spec:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 64Mi
    claimRef:
      apiVersion: v1
      kind: PersistentVolumeClaim
      name: healthy
      namespace: e2e-upgrade
      resourceVersion: "1402"
      uid: c62dc06d-c0e7-49eb-8ae7-3f121a519784
    csi:
      driver: storage.distort.io
      fsType: ext4
      nodeStageSecretRef:
        name: luks
        namespace: e2e-upgrade
      volumeAttributes:
        keep-alive-tmo: "15"
        storage.kubernetes.io/csiProvisionerIdentity: 1798875878380-2537-storage.distort.io
      volumeHandle: mirror::pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784:abc64f42-ef90-48b4-a337-5279ef4ec968
    nodeAffinity:
      required:
        nodeSelectorTerms:
        - matchExpressions:
          - key: topology.storage.distort.io/network-domain
            operator: In
            values:
            - default
    persistentVolumeReclaimPolicy: Delete
    storageClassName: e2e-upgrade-healthy
    volumeMode: Filesystem
  status:
    lastPhaseTransitionTime: "2027-01-02T07:45:10Z"
    phase: Bound
kind: List
metadata:
  resourceVersion: ""
