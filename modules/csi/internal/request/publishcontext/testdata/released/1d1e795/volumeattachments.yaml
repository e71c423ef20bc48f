apiVersion: v1
items:
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-04T19:57:56Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-147cb3bbf1ae048da6f1334e6ec0fb19c6a53a015a6207a3f1e8cfe87fd43484
    resourceVersion: "2041"
    uid: d580c357-c0ff-4c5d-aeb6-03cab77df9f2
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-0d731e9f-f07d-4ed9-821a-ac46321e62cd
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:57:56Z"
      attachment-id: 3430d819-d6db-49cd-90c5-189e1abe6d75
      attachment-name: att-f3fb5f55e3fe6d35ab3d866d6a980258
      attachment-namespace: distort-system
      attachment-uid: f75545b3-75f5-4af5-a16f-346e622b0471
      filesystem-uuid: a36e7ffc-9cab-8ed1-805c-ea987045cf41
      host-nqn: nqn.2026-01.io.distort:host-56b67e9b6507c18f2b73382802e08e92
      namespace-nguid: 7f4d06ed-dfb5-8c64-bdae-682373cb91be
      namespace-uuid: 1b241928-e4cd-8676-9890-48d8190c456e
      nqn: nqn.2026-02.io.distort:volume-vol-b41828a1ed3f148a8fe285a7737b16c2
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-04T19:57:20Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-17f9467946a129836ba67ebc42ae3e419f1dba99abaa59ce3a00237e2b8c0bef
    resourceVersion: "1877"
    uid: ffb905ba-dd62-4a9b-aa4b-b7a63bcd1d95
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-3f6c4dd3-4ca2-4c6e-bc4a-bc76fb0671d4
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:57:20Z"
      attachment-id: ae826b1b-64aa-4a36-8b1f-4ff5507f4c68
      attachment-name: att-97a4e612aef435bfd4c00694322ca7af
      attachment-namespace: distort-system
      attachment-uid: 9f93b26d-139e-4022-b374-3d90f642192b
      encrypted: "true"
      filesystem-uuid: 4949d27d-e05c-8834-82fc-abaf186ff92c
      host-nqn: nqn.2026-01.io.distort:host-318d1db213a84c7e8fb69dd2489b8c65
      namespace-nguid: 397753be-f1f6-8283-b705-2a0040d14e6f
      namespace-uuid: 1f5a3181-a3e3-8841-a0ae-6d5d31d3c554
      nqn: nqn.2026-02.io.distort:volume-vol-a5b1e42b4a5694d657fedfaa770af312
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-04T19:57:11Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-3d11b4edd95c58ae8136cd74fe574afc5c37849b4f95c0ca69fe73629e281f43
    resourceVersion: "1819"
    uid: 8e9d2401-9f28-4ae7-92b6-8f6d5c0a5ce7
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-4d39c05c-abb9-4ee2-81d4-7962655e6c8a
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:57:11Z"
      attachment-id: 3679d5a6-7b4b-4617-8a16-aed3c2a50200
      attachment-name: att-e9700f4d0f2aa104f9e23190f56a8461
      attachment-namespace: distort-system
      attachment-uid: 8a7a788e-ef1b-4fb9-8590-df2593b7210f
      filesystem-uuid: 7eeff033-a575-83f4-8a16-8e0475615816
      host-nqn: nqn.2026-01.io.distort:host-b0412498a3decd4da70d86ab8f9a4700
      namespace-nguid: 4be0d18c-93f5-837b-85d7-251a7d2718eb
      namespace-uuid: b2505975-73d3-8adf-abc3-dbf061a5020b
      nqn: nqn.2026-02.io.distort:volume-vol-e7daef8cfba90c598cbd9da17f536df9
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-04T19:58:11Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-49c3d039a274050817d7c0972a338c890dc33f00dbaf179a0d4e31db48d01190
    resourceVersion: "2130"
    uid: f1e33464-0565-42f9-819a-60de88084bee
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-76d46f55-b92a-489e-9664-211541464cfc
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:58:11Z"
      attachment-id: b20923f3-4e11-45d2-8916-1f2d08f5354b
      attachment-name: att-48e1f1894508e9cd44be7475cf5095c0
      attachment-namespace: distort-system
      attachment-uid: 20d78205-ee00-4a38-a2ca-3b6828bacf5e
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      nfs-server: 10.77.0.10
      version: "1"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-04T19:56:35Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-4ce13f5375b0dbf9f4a32db05e0f5e8cdd57d3085e1c90fee8b74259f8fe88b4
    resourceVersion: "1642"
    uid: 40dc12f6-0ef0-445b-b107-4a22c750d476
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-a1ae6953-307e-419a-9eeb-c6801157cab2
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:56:35Z"
      attachment-id: 6cf9efe8-8873-422c-be10-c3c6701d9180
      attachment-name: att-ee93c05a3378ee5b5a168f989ee4904e
      attachment-namespace: distort-system
      attachment-uid: e2df03f8-ccf8-4bde-b215-3e62fe44350e
      filesystem-uuid: 3bd849cc-7152-81ea-84c5-1f1b79930728
      host-nqn: nqn.2026-01.io.distort:host-cfbfe7d2a8b4c4e338148340c68155ef
      namespace-nguid: 9d506a73-f968-8ece-98a8-53ea88cca9e8
      namespace-uuid: 0c73b2b7-5105-837c-8d34-b6501506667c
      nqn: nqn.2026-02.io.distort:volume-vol-a119faf6684afb1c79a7735052bee9c5
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-04T19:56:56Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-53f9809c3b49426659521c9b464621bed562ac85a4c00369b439e2703b5b11ca
    resourceVersion: "1740"
    uid: 55420580-e4fe-4925-a6fa-b640c0d421ce
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-d22f45c1-223f-4e87-ae81-ddc6e72fc26a
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:56:56Z"
      attachment-id: c9c7cc92-8c7d-43a7-a456-ce5d1a8e2e08
      attachment-name: att-e8209472a17485d803024edcd2b55362
      attachment-namespace: distort-system
      attachment-uid: 44d2742c-2d11-477b-b750-e40fcb954071
      filesystem-uuid: 016898f4-fff5-8e2f-a6d3-c9e956884aa5
      host-nqn: nqn.2026-01.io.distort:host-75a92d345e39fa5021195a39e71cd639
      namespace-nguid: 716dfd35-f3d4-8820-8afd-d0043a4f3ff9
      namespace-uuid: d1a36be3-781b-804b-b58d-a0e8f4b97717
      nqn: nqn.2026-02.io.distort:volume-vol-c4921843942d2e3dfb1248e838a9aabd
      nsid: "1"
      portals: rdma://10.77.0.10:4421
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-04T19:57:20Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-5711383d09ab00eb3fae2aecb0cedad86d679f2f26c5a5cac074cd02f46e9656
    resourceVersion: "1881"
    uid: 6edcbcd3-9342-494d-bf48-d47206c4d286
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-9bd892ac-f207-4c53-8900-3ddf43568cc1
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:57:20Z"
      attachment-id: c02b7668-77d1-4d7c-8b9e-5352203e58b4
      attachment-name: att-9b6904252c4b590862f27a68a8d2b99a
      attachment-namespace: distort-system
      attachment-uid: a2864266-01aa-4aee-b966-f37a2d5f27f9
      encrypted: "true"
      filesystem-uuid: 077c325c-c082-8150-9b6f-9eda2e0c96a7
      host-nqn: nqn.2026-01.io.distort:host-398907e7db9f13f3c77202e3ff5e628d
      namespace-nguid: eb1b86a1-1c52-8101-87d4-6cb645b45397
      namespace-uuid: e2f82657-1f00-8b91-b0eb-918cf2903a97
      nqn: nqn.2026-02.io.distort:volume-vol-07b8ad74384d6f03a0f534693e16cded
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-04T19:57:56Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-6fe4fedc5b23190d5635f40c446ae86d818fd172af1461071c28bbcaca210c5a
    resourceVersion: "2037"
    uid: e47bfa7e-ba8a-4bfd-b5ff-622891a15dc5
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-d8829820-4170-4cf2-941e-e423286989d7
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:57:56Z"
      attachment-id: 4d181c1f-4a60-41e2-8ba2-669cfb3576b6
      attachment-name: att-147d63e100761faa96fa5ea340867ed5
      attachment-namespace: distort-system
      attachment-uid: 9cb966ef-63b2-4292-88c7-104e6942b8b0
      filesystem-uuid: fba82b31-6e76-868e-be27-2faf73acd055
      host-nqn: nqn.2026-01.io.distort:host-26693e1e82f5d5c6f67ea978fc562bd8
      namespace-nguid: 87cc5f30-eba9-891f-8a75-f080cdbe9087
      namespace-uuid: 74b4c80d-7642-8b86-9b81-d7791a7db895
      nqn: nqn.2026-02.io.distort:volume-vol-03eca7ae80965918f07d2f1351976e7a
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-04T19:57:11Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-8d6acfae53e3ee608fe0d65dc04b32a9e4b2efc69013f1a13e65b8cc2bc1c013
    resourceVersion: "1822"
    uid: 6b19ee47-c9d6-4381-939d-22ea1c68ef8a
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-3f19f9ad-0f5d-4aaa-990f-f814594a900d
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:57:11Z"
      attachment-id: 87d5fb5c-a7f9-44b9-ba65-c8204b206d4d
      attachment-name: att-0381e9354de89d3da6d202d89b7b2f9a
      attachment-namespace: distort-system
      attachment-uid: f3acbd23-daee-478e-8898-adc6374ca3af
      filesystem-uuid: a90ebea7-c780-832b-a802-6c65988d94c1
      host-nqn: nqn.2026-01.io.distort:host-e9941729a78b2162868ff264fc0fe47b
      namespace-nguid: d636a3e5-561b-81c6-aed6-3a660fe837d5
      namespace-uuid: 4c109f76-ecf5-80d1-8384-0473cfbe8c38
      nqn: nqn.2026-02.io.distort:volume-vol-cdc9b54fbd825576e36e61fa9d44a34f
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-04T19:56:35Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-91925b519579b0bab1dea926857f6759c1bc38270efb6c71dc77a46b6fbb9ec3
    resourceVersion: "1631"
    uid: 3180a917-a97e-45a7-9f6a-1e25f8874be3
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-71dde41f-bb3e-4eb3-ab21-c108a1d92e9f
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:56:35Z"
      attachment-id: 21b73b47-3577-4912-8e7a-5e17b187af97
      attachment-name: att-a0297cf325f4b06e9efddeaef5e57399
      attachment-namespace: distort-system
      attachment-uid: ab1dd1c5-a4d0-420f-8577-7c7edbf669de
      filesystem-uuid: 1d4bd2f7-867d-81f8-bb7d-a876bab14fd7
      host-nqn: nqn.2026-01.io.distort:host-77fcf4e19bd0d38f5c590ab54d9a53c3
      namespace-nguid: 032176da-90e8-821c-bc45-ef5adb0404ed
      namespace-uuid: e52cfde2-7bba-8e2f-a487-dcad1bf64ff5
      nqn: nqn.2026-02.io.distort:volume-vol-9992040c30f070eed09b95e0cd4c76b3
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-04T19:58:11Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-dc00962a96b9996c29ba5c9b0d3aa0383a3d17b944cb36bd03836a494310f390
    resourceVersion: "2125"
    uid: 4840ce73-c2fc-4c79-b3d1-5b524754bd6e
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-efcb37c0-b5f3-4335-8a32-e52e71e5362b
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:58:11Z"
      attachment-id: 3ecf8c25-d759-4142-be5d-2deaff8cff1f
      attachment-name: att-e33f5765da173e413ca619a3cff2fed2
      attachment-namespace: distort-system
      attachment-uid: 291d6df0-52fd-4957-b335-22029979df98
      host-nqn: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
      nfs-server: 10.77.0.10
      version: "1"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-04T19:56:56Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-f96abceef80ae4a090b13d474890bd868b7c8e95da30151ae65a272c094220ec
    resourceVersion: "1739"
    uid: 2c53fa74-a6dc-44e5-a454-c4f48bba3f5a
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-2da1961d-9e7d-4556-be86-9d76d2cfb69e
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:56:56Z"
      attachment-id: 4d25b2b8-fdb0-438e-9107-094b649976ff
      attachment-name: att-c84648f07ac808e5b5ebbe02f9eb03ae
      attachment-namespace: distort-system
      attachment-uid: d3b55642-781e-4759-8dbe-864c7f5da1a9
      filesystem-uuid: bbd4fb49-bb07-8ff2-aa80-9b990b1cb2a1
      host-nqn: nqn.2026-01.io.distort:host-2b4fa52e1a3398566dde6dcc0bf518a0
      namespace-nguid: 5596fff2-cd19-8c37-b2e0-23b857825968
      namespace-uuid: 2850378a-d008-86aa-bd6d-9b9af4bb7b5a
      nqn: nqn.2026-02.io.distort:volume-vol-680514759f5e62175099ea5fd49480d8
      nsid: "1"
      portals: rdma://10.77.0.10:4421
      target-public-key: 71xmzHIYdApWs307bOOsUb2awiytmSlIR/+gJ9F2tmI=
      version: "1"
      zeroed: "true"
kind: List
metadata:
  resourceVersion: ""
