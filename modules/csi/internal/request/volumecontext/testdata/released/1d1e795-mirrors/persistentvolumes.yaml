apiVersion: v1
items:
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:40:55Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977
    resourceVersion: "2226"
    uid: d2245166-85b9-455c-958a-b0489b24f8f9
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
      resourceVersion: "1940"
      uid: 043133e5-7f1b-4d4a-b814-a8ac264cb977
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        keep-alive-tmo: "15"
        storage.kubernetes.io/csiProvisionerIdentity: 1799091560654-1434-storage.distort.io
      volumeHandle: partition:distort-system:pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977:b2e0e835-08ee-445a-9724-f2cf215984c6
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
    lastPhaseTransitionTime: "2027-01-04T19:40:55Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:40:44Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e
    resourceVersion: "2017"
    uid: 9fb2a71a-d05d-4332-8b99-c76d8157316f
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
      resourceVersion: "1758"
      uid: 4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        keep-alive-tmo: "15"
        storage.kubernetes.io/csiProvisionerIdentity: 1799091560654-1434-storage.distort.io
      volumeHandle: mirror::pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e:6b3b72f6-335e-4306-8428-89c95cd0e78f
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
    lastPhaseTransitionTime: "2027-01-04T19:40:44Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2027-01-04T19:40:19Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-d051439a-18c0-486d-b835-2362b9659a13
    resourceVersion: "2016"
    uid: e0d1fdbb-ac70-4957-9d27-a9456e7415e8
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
      resourceVersion: "1631"
      uid: d051439a-18c0-486d-b835-2362b9659a13
    csi:
      driver: storage.distort.io
      fsType: ext4
      nodeStageSecretRef:
        name: luks
        namespace: e2e-upgrade
      volumeAttributes:
        keep-alive-tmo: "15"
        storage.kubernetes.io/csiProvisionerIdentity: 1799091560654-1434-storage.distort.io
      volumeHandle: mirror::pvc-d051439a-18c0-486d-b835-2362b9659a13:40e2ec55-2ba1-423d-b9b9-f87cbd55d6d9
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
    lastPhaseTransitionTime: "2027-01-04T19:40:19Z"
    phase: Bound
kind: List
metadata:
  resourceVersion: ""
