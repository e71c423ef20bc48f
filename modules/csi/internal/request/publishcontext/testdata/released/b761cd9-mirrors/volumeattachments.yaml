apiVersion: v1
items:
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-02T07:45:21Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-23b0232bd1d68a90ea4df1330e2d6bfa7160120bcd1248b08fd498f9302832b7
    resourceVersion: "1668"
    uid: c6d5d15f-55c8-4427-abad-f6f5496d92c7
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784
  status:
    attached: true
    attachmentMetadata:
      attachment-id: 44995098-38a9-4c79-a40f-a155cf28786a
      attachment-name: pvc-c62dc06d-c0e7-49eb-8ae7-3f121a519784
      attachment-namespace: distort-system
      attachment-uid: 44995098-38a9-4c79-a40f-a155cf28786a
      encrypted: "true"
      filesystem-uuid: 391be797-0d6a-80ef-b3fd-8b48486a9960
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      mirror: "true"
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-02T07:45:39Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-4306bf025bd8a22ff746bce6cf02044b8d270d21decd2336bd8b7bd80fe46546
    resourceVersion: "1762"
    uid: 4a664c91-bdce-4b2c-a24a-5c5dcd076ac3
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-6c249e97-c360-43bb-8c49-917e52304631
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:45:39Z"
      attachment-id: 7d664d93-a74a-47ff-b984-cb8476b43767
      attachment-name: att-0ad0857201ab8e5dd6babdbe077596eb
      attachment-namespace: distort-system
      attachment-uid: 8b45750c-4af2-47d8-9809-5b5ee84fb4a3
      filesystem-uuid: 04cab447-eb20-8a6c-bc7b-9c5aa52c9115
      host-nqn: nqn.2026-01.io.distort:host-de0bfa48e2a7b93a15f45552bb7d7f86
      namespace-nguid: f49708ef-4cae-84bd-bf44-b8fbe3eda796
      namespace-uuid: 6c02237b-18ad-84f8-b12f-1562d1ad7fe1
      nqn: nqn.2026-02.io.distort:volume-vol-bd268eaec75564ea6790d9a3654c1c1e
      nsid: "1"
      portals: tcp://10.77.0.13:4420
      target-public-key: Qk2xUoCN4NQ+KyBI5XWdX9gsbam0pSvnnu6ev8yssUk=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-02T07:45:21Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-d2176721287f4924fbf126834b68b91aae22535c33b93103d7311bf321a79687
    resourceVersion: "1679"
    uid: 5c79d56c-4124-4292-b520-32b6778d4c1e
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f
  status:
    attached: true
    attachmentMetadata:
      attachment-id: b4d282bb-b979-412e-89d4-d03a999dfdeb
      attachment-name: pvc-aa771c26-b8e2-42a8-be32-0700eccd1a9f
      attachment-namespace: distort-system
      attachment-uid: b4d282bb-b979-412e-89d4-d03a999dfdeb
      filesystem-uuid: 279bd495-3623-8eac-95a6-dedd9f9497fb
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      mirror: "true"
      version: "1"
      zeroed: "true"
kind: List
metadata:
  resourceVersion: ""
