apiVersion: v1
items:
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:32:14Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-09629e63-db5c-49fc-ac6a-24283930a4aa
    resourceVersion: "20394"
    uid: 012a9135-0ff4-44c7-a101-844b79ca98d0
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
      resourceVersion: "19780"
      uid: 09629e63-db5c-49fc-ac6a-24283930a4aa
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: volume::pvc-09629e63-db5c-49fc-ac6a-24283930a4aa:5bb24517-46e4-4a4e-b4ae-11f3535affae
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
    lastPhaseTransitionTime: "2026-12-30T23:32:14Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:32:10Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-1b6745ce-b7da-4bdb-8501-41eb72165f32
    resourceVersion: "20051"
    uid: 4f780a7d-9ade-4e52-9b26-532775e8f693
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
      resourceVersion: "19729"
      uid: 1b6745ce-b7da-4bdb-8501-41eb72165f32
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: partition:distort-system:pvc-1b6745ce-b7da-4bdb-8501-41eb72165f32:4704aa6d-0fd5-472b-aeeb-499062819ec0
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
    lastPhaseTransitionTime: "2026-12-30T23:32:10Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:32:04Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-3a257eae-d837-4011-979e-08891284f53b
    resourceVersion: "20573"
    uid: a64a997c-e1ad-4554-acf7-d905c4641082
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
      resourceVersion: "19642"
      uid: 3a257eae-d837-4011-979e-08891284f53b
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: volume::pvc-3a257eae-d837-4011-979e-08891284f53b:ebb06079-5cb6-4600-8f76-83b01e374e92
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
    lastPhaseTransitionTime: "2026-12-30T23:32:04Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:31:42Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-42876c73-2009-44af-a327-2c0f7e9dee63
    resourceVersion: "19951"
    uid: 68d3440d-7503-431e-8b55-03a5157f1bed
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
      resourceVersion: "19492"
      uid: 42876c73-2009-44af-a327-2c0f7e9dee63
    csi:
      driver: storage.distort.io
      fsType: xfs
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: partition:distort-system:pvc-42876c73-2009-44af-a327-2c0f7e9dee63:a850fd32-049d-4e26-9e04-4ff2b2543c89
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
    lastPhaseTransitionTime: "2026-12-30T23:31:42Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:32:12Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-436ea988-d57b-4bea-8100-35e137698fb1
    resourceVersion: "20111"
    uid: 3156b5c1-9727-4193-a881-2bce1b489d62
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
      resourceVersion: "19756"
      uid: 436ea988-d57b-4bea-8100-35e137698fb1
    csi:
      driver: storage.distort.io
      fsType: ext4
      nodeStageSecretRef:
        name: luks
        namespace: e2e-upgrade
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: partition:distort-system:pvc-436ea988-d57b-4bea-8100-35e137698fb1:92875db3-3060-46b6-b7f3-e2151c03842a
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
    lastPhaseTransitionTime: "2026-12-30T23:32:12Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:31:38Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-53c2cc55-a74b-43bd-8f4a-f5befd74d420
    resourceVersion: "19857"
    uid: 2548a4c1-ab85-4ca0-a8a3-c171c23c365f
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
      resourceVersion: "19464"
      uid: 53c2cc55-a74b-43bd-8f4a-f5befd74d420
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: partition:distort-system:pvc-53c2cc55-a74b-43bd-8f4a-f5befd74d420:89b0e322-4757-4a25-834a-2a1900e039b5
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
    lastPhaseTransitionTime: "2026-12-30T23:31:38Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:32:20Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-59890647-251a-4319-b2b7-5d7068735131
    resourceVersion: "20574"
    uid: 59aa457c-5d13-437b-a78b-9d46a4c508c5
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
      resourceVersion: "19807"
      uid: 59890647-251a-4319-b2b7-5d7068735131
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: volume::pvc-59890647-251a-4319-b2b7-5d7068735131:e5249b69-5a57-4b7d-bad7-738837cc6869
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
    lastPhaseTransitionTime: "2026-12-30T23:32:20Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:32:08Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-721b2e97-b5e3-44f4-b8f6-43ec7a3b2615
    resourceVersion: "19950"
    uid: f1eb0cdf-d5fe-48af-921c-1fc9ca114ffd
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
      resourceVersion: "19703"
      uid: 721b2e97-b5e3-44f4-b8f6-43ec7a3b2615
    csi:
      driver: storage.distort.io
      fsType: xfs
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: partition:distort-system:pvc-721b2e97-b5e3-44f4-b8f6-43ec7a3b2615:d3c778d8-f052-4c48-862c-5fc885220150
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
    lastPhaseTransitionTime: "2026-12-30T23:32:08Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:31:44Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-73c77f63-c808-46fd-9a1e-6877384dd687
    resourceVersion: "20048"
    uid: 94ec96ed-bdf0-420f-9e54-1a32ec107bd3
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
      resourceVersion: "19525"
      uid: 73c77f63-c808-46fd-9a1e-6877384dd687
    csi:
      driver: storage.distort.io
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: partition:distort-system:pvc-73c77f63-c808-46fd-9a1e-6877384dd687:736524aa-19bd-4819-9253-23d0e2cf3c28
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
    lastPhaseTransitionTime: "2026-12-30T23:31:44Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:31:50Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-82e5b83b-a632-4195-a6a1-2492b92f7c59
    resourceVersion: "20110"
    uid: b95ffab3-474a-4fa0-b212-2a1747228c03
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
      resourceVersion: "19550"
      uid: 82e5b83b-a632-4195-a6a1-2492b92f7c59
    csi:
      driver: storage.distort.io
      fsType: ext4
      nodeStageSecretRef:
        name: luks
        namespace: e2e-upgrade
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: partition:distort-system:pvc-82e5b83b-a632-4195-a6a1-2492b92f7c59:a6d50cf4-17f0-4cc7-9d57-9de09d95653b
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
    lastPhaseTransitionTime: "2026-12-30T23:31:50Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:32:05Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-839a1f0b-9956-447c-8b9a-1de77461091c
    resourceVersion: "19858"
    uid: 933dc81a-3312-4507-a5bb-407d610140ab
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
      resourceVersion: "19676"
      uid: 839a1f0b-9956-447c-8b9a-1de77461091c
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: partition:distort-system:pvc-839a1f0b-9956-447c-8b9a-1de77461091c:08a63346-5d08-4089-8306-f5a46f39dcd1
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
    lastPhaseTransitionTime: "2026-12-30T23:32:05Z"
    phase: Bound
- apiVersion: v1
  kind: PersistentVolume
  metadata:
    annotations:
      pv.kubernetes.io/provisioned-by: storage.distort.io
      volume.kubernetes.io/provisioner-deletion-secret-name: ""
      volume.kubernetes.io/provisioner-deletion-secret-namespace: ""
    creationTimestamp: "2026-12-30T23:31:59Z"
    finalizers:
    - external-provisioner.volume.kubernetes.io/finalizer
    - kubernetes.io/pv-protection
    - external-attacher/storage-distort-io
    name: pvc-8e8c05cc-284c-4e2e-82e6-f8686acb5abe
    resourceVersion: "20393"
    uid: 392c3439-6067-4e78-9c1f-4348db270806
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
      resourceVersion: "19589"
      uid: 8e8c05cc-284c-4e2e-82e6-f8686acb5abe
    csi:
      driver: storage.distort.io
      fsType: ext4
      volumeAttributes:
        storage.kubernetes.io/csiProvisionerIdentity: 1798673480074-3438-storage.distort.io
      volumeHandle: volume::pvc-8e8c05cc-284c-4e2e-82e6-f8686acb5abe:92e37d8a-bb58-4d89-a832-7f92ddc4b330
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
    lastPhaseTransitionTime: "2026-12-30T23:31:59Z"
    phase: Bound
kind: List
metadata:
  resourceVersion: ""
