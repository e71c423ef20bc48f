apiVersion: v1
items:
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-083f08ab7527aea10c9cf565508ee8d8013c8f0ad2c2015bba928c6431d70b7f
    resourceVersion: "1864"
    uid: f33e1177-19eb-4ab8-a7b3-a646fde992d4
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-fd1b6183-e973-4e00-9488-e7e8ef79ca42
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:54Z"
      attachment-id: e042f363-85e8-4998-8ac8-14479b2fd7b2
      attachment-name: att-a69fe22f9fb70faae5fa397e0dbd5123
      attachment-namespace: distort-system
      attachment-uid: 584d2c6e-9f62-4252-a758-7f7ac98676cd
      filesystem-uuid: be50c871-0634-8157-9881-941000b5f6f0
      host-nqn: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
      namespace-nguid: a40bdd74-2dfb-8a0b-b593-b76a96fa3bca
      namespace-uuid: 5277275f-03b6-84f7-8ea1-336783e8dc81
      nqn: nqn.2026-02.io.distort:volume-vol-5c9ab0922ead50b5ddd02af22109eb78
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-25ec3b59931b8ad120dbf8b6aefda111f4547c077762bc0c2c0445044f04c1cd
    resourceVersion: "1861"
    uid: 3302ad03-3452-4ec9-add9-05628149edce
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-c83260b1-f35a-4f04-94f8-54ea8d14d9d6
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:54Z"
      attachment-id: c698f691-eafc-4a5f-b2bb-fc02e5268492
      attachment-name: att-c782c737d1ffef86bada167326f8821f
      attachment-namespace: distort-system
      attachment-uid: 805b71e0-5f35-4fe5-b117-e21486cdef92
      filesystem-uuid: e4324797-2a2b-8f89-bb4c-eab67483c324
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      namespace-nguid: 3bba2966-5e99-8459-ac26-29ac8bda164d
      namespace-uuid: 56d00448-a322-8ad9-b56b-0ba2d45562ec
      nqn: nqn.2026-02.io.distort:volume-vol-a46d8f19d3774f96b7acd01cc4078eda
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-2a2bfa1ae7685efcffc3246d2b80f6360b5aa8bf61f9fb2905259e448af29480
    resourceVersion: "1900"
    uid: 6c9ad71d-a978-4501-a892-726341abe841
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-93a764bf-5fed-4e4d-aace-59a34a8a87eb
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:55Z"
      attachment-id: f960d723-90a6-4742-8d63-8bfa436a4e44
      attachment-name: att-25dbe473213820d3cce34160e95b5012
      attachment-namespace: distort-system
      attachment-uid: 5a2a66e7-5610-42dc-83aa-bdb48e02b4c4
      host-nqn: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
      nfs-server: 10.77.0.10
      version: "1"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-3fb3866622de1642b2b306ce28ee88487fd7b5a3554623b72e675405e920d847
    resourceVersion: "1905"
    uid: d0ef4fe6-a0f7-42a8-ab49-0fea92890c61
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-6da1538a-a984-44df-9126-2a444893d1bd
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:55Z"
      attachment-id: dd8d6337-60c2-490c-9dda-906f04509d47
      attachment-name: att-4f218d57a0ed69d67a5d4a7dcaf83f21
      attachment-namespace: distort-system
      attachment-uid: f98a6756-16b1-4ee6-85f6-1707d4b49a71
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      nfs-server: 10.77.0.10
      version: "1"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-86c86b51cf68bee969fa77d156beec201c96f9367ab2e44cbf8d04a7d8714a65
    resourceVersion: "1844"
    uid: f4ee773c-4154-4d48-a79b-7e6b6544f9d7
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-e4327bff-f378-4109-93a5-c47f445ae188
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:54Z"
      attachment-id: 3ca2ae62-5c8f-4922-9fa4-06ee11830d8d
      attachment-name: att-2e7bbe87aefad59cd329f80d51e23694
      attachment-namespace: distort-system
      attachment-uid: 267c4f6e-7ce0-46d4-818d-be1f15a78704
      filesystem-uuid: 6ddc278a-d49f-8e35-9368-f26dcf9507c9
      host-nqn: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
      namespace-nguid: 4ed6f2f5-e206-897c-aebf-2f28dc1030f9
      namespace-uuid: 58ce5806-3ca4-852e-b57d-42b988aa5319
      nqn: nqn.2026-02.io.distort:volume-vol-e47685078da87899d2fc8a5df4f8049a
      nsid: "1"
      portals: rdma://10.77.0.10:4421
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-b058ca6abdbefbd68446dc366091cfe177870245c0711b754cfc193bbec8636c
    resourceVersion: "1836"
    uid: d78bba76-b6cd-4afb-b0b6-9b93d0b49506
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-092d7fcd-3644-45c9-b36b-355e2d7a12f8
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:54Z"
      attachment-id: 23551a28-db08-42f4-b1cb-3dfe68f5f3cc
      attachment-name: att-b3f194bdbdd9dcb68dae7a75d3e94503
      attachment-namespace: distort-system
      attachment-uid: 059c4b55-44d8-43d4-a25d-27bc95da747b
      filesystem-uuid: 38c233e0-67b4-8159-a2ce-f28bbe41edc7
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      namespace-nguid: 2b1087dc-873a-84df-8c5a-914d2bd048a3
      namespace-uuid: 7d80e9cf-5a60-8a3a-8022-56971ca04719
      nqn: nqn.2026-02.io.distort:volume-vol-84a4770e0e0fd586c71098220f931b7a
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-b9430c53161834dd418f338a8eb5af36840b642cd59741b993b47d584202f72d
    resourceVersion: "1888"
    uid: 43993ca9-a24a-4f45-8399-505844a9ad6f
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-6282c789-c794-4b23-b774-403704f93141
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:54Z"
      attachment-id: 02b86192-45aa-46dc-b734-847c52fb9e53
      attachment-name: att-1690727b30171d9714640cf139bec12b
      attachment-namespace: distort-system
      attachment-uid: 5ffcb32a-6252-4d81-822b-bff63c0bedb8
      filesystem-uuid: 042d06e0-8a15-8635-bd1b-2a593d9edd20
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      namespace-nguid: 150d5b80-4eca-867e-a9b2-a8b8b297d1ec
      namespace-uuid: f17ad076-2800-84a0-9760-c626514dda7f
      nqn: nqn.2026-02.io.distort:volume-vol-173a47e4d08c9315e8c972f3b98290a6
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-d38bc216106ee6e04e4ebbbf55c958cb0cf8219de40a67d443039ad8d3feec54
    resourceVersion: "1840"
    uid: 43117408-7841-4c5c-a02f-0fab36d67b8c
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-59ed6866-5d27-4eec-89ca-8b1f4108a5bc
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:54Z"
      attachment-id: 478e0ae5-7146-45c4-86c9-7f5266294a8c
      attachment-name: att-a683fe144fb695f892de7438a4b329e3
      attachment-namespace: distort-system
      attachment-uid: c854f5da-d5fa-437e-9293-1be119aabaa3
      filesystem-uuid: 60a8e2e4-e099-87e4-a390-4206b4b6b468
      host-nqn: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
      namespace-nguid: 07941e0c-56a4-840f-b490-c61245da48a7
      namespace-uuid: f651941c-0523-82d4-a89c-e6a5ec22a439
      nqn: nqn.2026-02.io.distort:volume-vol-ad76c8b10f3207e65d8bd6ac97487444
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-dd471269af66e6327a67ba926f295725b07da4c9b0fc5e65abcadb5f9c485f74
    resourceVersion: "1851"
    uid: a989e1f3-8c5f-4e65-b2e7-b83ebec8d1c1
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-a4a9ad77-8984-48d8-8421-5367f127da3e
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:54Z"
      attachment-id: f90e6844-64c8-4aab-a3be-5c80d13a8220
      attachment-name: att-436639345ad2e6a5ae9ce7fdc55e8c66
      attachment-namespace: distort-system
      attachment-uid: e62437c6-b19a-4e3f-b441-344a49c4ad14
      filesystem-uuid: 4563782d-f9d9-8b81-b248-5cf144bb587a
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      namespace-nguid: 35d9483e-ab19-8cb5-afa4-6f3b07d5f952
      namespace-uuid: 473b717d-1fa0-81bf-b998-a230de3d93d9
      nqn: nqn.2026-02.io.distort:volume-vol-ac8f30839e9e7fe4bf8913f1a033e547
      nsid: "1"
      portals: rdma://10.77.0.10:4421
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-25T22:15:50Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-f38f64a4cc6cb4b7b6462e029be6f4d63e8a33e15b3d3bf5c0ad56cd964b5479
    resourceVersion: "1882"
    uid: 71e5f586-4b94-4a9a-b69c-896951869272
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-b16dae67-47a3-4dd4-8319-80e0b10949ee
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-25T22:15:54Z"
      attachment-id: b63f7f8d-8dac-4442-9e6d-adfb3215fc85
      attachment-name: att-e4c71b0c1c46857910b5c2a83ee3e110
      attachment-namespace: distort-system
      attachment-uid: e198a37e-4683-43b2-8999-86325650db2b
      filesystem-uuid: 3f4e4bf4-6a6d-8494-a7c7-bb08ce2c3acf
      host-nqn: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
      namespace-nguid: 6168cef0-9fb7-8123-b141-65ce45a8efd7
      namespace-uuid: d4a0051e-5e33-83ec-a608-b997f6a1ac34
      nqn: nqn.2026-02.io.distort:volume-vol-46eeb2b449e2d81dfc3fcd9b5960f5a3
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      version: "1"
      zeroed: "true"
kind: List
metadata:
  resourceVersion: ""
