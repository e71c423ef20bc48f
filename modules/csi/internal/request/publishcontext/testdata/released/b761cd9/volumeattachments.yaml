apiVersion: v1
items:
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-02T07:57:58Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-00e2c6f37b54cac3e111bef41899e5ab46cf64d29b9303ceb7bb698c8b13b2eb
    resourceVersion: "1788"
    uid: 70af391c-f8b7-490d-8214-adcbdefd3323
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-40a6521f-f4ee-48b0-ab9b-3851bf504953
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:59Z"
      attachment-id: 6ec53d4e-8e36-4329-a011-8459e72fa229
      attachment-name: att-135d249854d4284ad116d14ded1ff281
      attachment-namespace: distort-system
      attachment-uid: a4fcd284-9727-4fbe-b780-58bccc59c2ad
      filesystem-uuid: f6483eca-e4d7-81d0-b629-4001b0839859
      host-nqn: nqn.2026-01.io.distort:host-189f969583f95d84819c6b84ac5968f1
      namespace-nguid: 2c5f4d14-79a8-8d22-95f0-c01eea4cc322
      namespace-uuid: 4ca68e54-d988-8547-bc63-fdd4050b081b
      nqn: nqn.2026-02.io.distort:volume-vol-fbd09b744781fe172e4faa7786ab50ad
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-02T07:57:39Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-08a35b33630e2a6b1ee7da917c887618058906fd75084a003622aaff604de576
    resourceVersion: "1694"
    uid: 52e13c8b-f461-4999-aac1-80ae96d818e9
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-04e6de5b-d7c2-4f79-8b2c-8f740ae2ddca
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:39Z"
      attachment-id: ed271919-9ec4-491a-8dec-e79f4981b9ef
      attachment-name: att-632698d038ae6545ec2dc9c4f1db0eaa
      attachment-namespace: distort-system
      attachment-uid: 063e0b4a-dd06-46b2-a8f6-2aa6b369573f
      encrypted: "true"
      filesystem-uuid: 50032e22-754f-81ec-a8dc-80b74e42aab8
      host-nqn: nqn.2026-01.io.distort:host-67ce0ee360327f8db89fbe5eb9119801
      namespace-nguid: 3f6cb2f2-ebf8-878c-a4c8-859ed572d2ab
      namespace-uuid: 7434805e-0582-8691-9b57-40550a1723da
      nqn: nqn.2026-02.io.distort:volume-vol-cf9dd3dfcbe0117fcf8bd6200cc42863
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-02T07:57:25Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-3b193aeeb305fe3f1957e79352ae97a103fb1a0c8916c5352a782bfcc7fe6613
    resourceVersion: "1582"
    uid: 524a24d2-f552-42c2-b9a9-a81547ca1049
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-e9970779-78dc-47fc-93f9-9354f8bbda80
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:25Z"
      attachment-id: d04f57bf-29de-4f6b-9add-101915eda53d
      attachment-name: att-909febea8ba9f08d99a5104bfbeb6d26
      attachment-namespace: distort-system
      attachment-uid: 6a95e56b-eefa-4194-82fe-9175e8a5e47e
      filesystem-uuid: 752b8589-baed-8916-8806-987308dd2103
      host-nqn: nqn.2026-01.io.distort:host-128915d1fe277a7336f6b276fa329803
      namespace-nguid: f9a6abe2-8924-8140-81dd-51ee323ea8cb
      namespace-uuid: 6643429a-2d09-8373-978e-960e0c9eecfa
      nqn: nqn.2026-02.io.distort:volume-vol-eecc1c2868b4b926c8fef80549ae5b69
      nsid: "1"
      portals: rdma://10.77.0.10:4421
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-02T07:57:35Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-3ecda46fc0a8fb2d54a08d0e5a71b43b0690ad0fc575fcda4dfa85c6ea138ef5
    resourceVersion: "1647"
    uid: e88519ab-ecac-492a-b0d4-710455046181
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-f31a963e-1434-45a4-abee-c68aa861960f
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:35Z"
      attachment-id: 70ba874e-54fb-4616-b48b-f32c7c7f97dd
      attachment-name: att-371fcd02420d38ebf9420285fde39f78
      attachment-namespace: distort-system
      attachment-uid: fdfc1998-d9c4-4020-8b66-b630ed40c46f
      filesystem-uuid: def3012b-3ebc-8e49-a4b1-5dd819273bd9
      host-nqn: nqn.2026-01.io.distort:host-622ce923b4e3a90d232608dbda2ae156
      namespace-nguid: 6edbc79d-b5a8-8c29-be34-9b33756fdc5c
      namespace-uuid: 7be06426-08e4-8b86-bbab-a4286b369769
      nqn: nqn.2026-02.io.distort:volume-vol-aef9aa445773faa37ede4790e05e4e20
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-02T07:57:25Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-53efd4ce930a417a16c636fd35dc1de0fdefd19dbd5d5a9e86dd48330cac02ea
    resourceVersion: "1579"
    uid: fa627f3d-8f9a-4995-8a27-10aec0b3408d
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-8572fa96-15cc-40ab-8c4c-579900e1685e
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:25Z"
      attachment-id: 8db0be04-b1cc-4871-8cff-6ab0a932fdd6
      attachment-name: att-2a6f5b01a5c03df62cf54f59d9960204
      attachment-namespace: distort-system
      attachment-uid: c9f956b6-5abf-452a-96ad-0db732dfa9be
      filesystem-uuid: b7400748-85c5-83e9-879f-be98a8c16422
      host-nqn: nqn.2026-01.io.distort:host-4b4afbbef3fa8d24f1dfdb736ff84ec6
      namespace-nguid: a10376b3-c0ff-8aae-ac72-dd79bbc4c277
      namespace-uuid: 9b12841b-d2e4-8abc-9125-c50daeb3bd42
      nqn: nqn.2026-02.io.distort:volume-vol-285f23b0e1017a6e91ba8d2cb9549b6d
      nsid: "1"
      portals: rdma://10.77.0.10:4421
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-02T07:57:16Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-567ec3811c7a2c0cd4a52b2149244332319f644231599601c7f3c4ce11b42acb
    resourceVersion: "1512"
    uid: 856be759-9632-46c7-b8ed-24e6f199891c
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-8c7e87ac-6319-4976-b6ba-42087e2fafb4
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:16Z"
      attachment-id: 3e511be6-98c5-4233-a263-aef62660434d
      attachment-name: att-1d62c89c5f604c9d405cf62bf1578fb7
      attachment-namespace: distort-system
      attachment-uid: 2ff63897-8ba5-437e-bbb2-a19d4d42e990
      filesystem-uuid: af178d5f-8eb9-803f-88fd-25f638b9c1c1
      host-nqn: nqn.2026-01.io.distort:host-d22ca1f3c072edfdbb82c5439dae1e15
      namespace-nguid: 91d1cdc4-84c9-87ef-a36e-4da1557df51c
      namespace-uuid: 2cfb1ba2-04cf-8bd0-be60-9cac9ac4d093
      nqn: nqn.2026-02.io.distort:volume-vol-47a40bf90ecd7b498a49817353a351f2
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-02T07:57:35Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-7658fb180d1a7f6d46a161b15b3b6a5699cda22eba48a039a294fb2fbff4760c
    resourceVersion: "1645"
    uid: c8ca60ed-3f64-4894-aef6-cf2bdb1ee4de
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-ee999e23-1bdc-4560-9d9f-59f850f6075b
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:35Z"
      attachment-id: 88502095-0fd5-4b10-9887-6b3400881a3d
      attachment-name: att-f4f6cfe0a76854279c4b4fde696a44c6
      attachment-namespace: distort-system
      attachment-uid: 17edc5dc-cbe7-4f62-ae71-4b8da8857a82
      filesystem-uuid: 29c57c2f-21a5-8914-9b90-474e0ec93a95
      host-nqn: nqn.2026-01.io.distort:host-b15e44ee72f8b839e6506a43b8a7e12a
      namespace-nguid: e3e240e3-3f06-8ddd-a641-46e12b9935fd
      namespace-uuid: bd69f263-5d39-8b94-be38-4527f8f300b9
      nqn: nqn.2026-02.io.distort:volume-vol-bd76b717bbaff97c207c638666b4a44c
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-02T07:58:07Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-884ef6de9a5022e6be7708ff5f29269132179daa710bf9b5ac387a6c52639052
    resourceVersion: "1862"
    uid: 39805c0f-6e0f-4b2d-bd51-ceb94e7be4f8
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-cd1d5bdf-97b1-497f-859f-57c1eecc2764
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:58:07Z"
      attachment-id: 9baa4b75-d039-44f2-a364-f4be5446fe09
      attachment-name: att-3e2322e3fd17de19f50d480fbb7cd5a1
      attachment-namespace: distort-system
      attachment-uid: 79df38e8-63ce-4665-9b05-8e6d49108dc9
      host-nqn: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
      nfs-server: 10.77.0.10
      version: "1"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-02T07:57:16Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-9384faeacffa7f199f5927a0acbbd564d382810a2f54c326a2f1f5f2c65f9ad3
    resourceVersion: "1509"
    uid: 982bfaa0-f7bc-493a-957e-571f372b3f61
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-c836c930-6ec8-4488-aee7-5decca630150
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:16Z"
      attachment-id: 40ee8680-6181-4ec9-9ca2-20221b4cc20a
      attachment-name: att-be490ef188d2843918d039429c74e188
      attachment-namespace: distort-system
      attachment-uid: 79f92738-f462-4550-a8cc-3b1b32e95553
      filesystem-uuid: 98d748d5-8347-892b-9d91-6386a5b306da
      host-nqn: nqn.2026-01.io.distort:host-8fe3dd2487b6e588a26c1d773ee19882
      namespace-nguid: ce45530d-7982-8e3b-b205-31e91b280ec7
      namespace-uuid: b2777e54-0c29-8c8d-a658-3c0e43c1e3df
      nqn: nqn.2026-02.io.distort:volume-vol-30402cd725dbd441a1ef1609247ce0c2
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-02T07:57:39Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-97ba0f8acaf354eac7d72db0226d4e059acbeb3ba88aee44a691223477a9c9a3
    resourceVersion: "1691"
    uid: 44ccceb7-0cf7-40b4-beec-88699e194de8
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-005c4d32-0461-44ec-ab52-be063078bb33
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:39Z"
      attachment-id: 2c3b5668-9f4d-4201-8e93-5cfe1319aabc
      attachment-name: att-992669c3ab3b5cc9b8eef818e5f69c4c
      attachment-namespace: distort-system
      attachment-uid: a6082338-5a64-4fef-97a4-907295441197
      encrypted: "true"
      filesystem-uuid: ca844b94-62fb-8255-935c-ede71be0474d
      host-nqn: nqn.2026-01.io.distort:host-5de472949910f81ebdbe103d45e982de
      namespace-nguid: 27bc88c8-4556-8738-97cf-3ab4eff085dc
      namespace-uuid: 695ba34a-2c55-84e8-b7c2-9bd520d89262
      nqn: nqn.2026-02.io.distort:volume-vol-3bf2b30be0d9d78aaac5cec5d69b08a2
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-02T07:58:07Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-c23a3f1db89490db50615f0b4c3bf343b76b6646c504ea4917a3d9545abb815c
    resourceVersion: "1854"
    uid: b0ebbdc7-d238-4ed1-a73b-03de811208b4
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-794ee1cc-651a-490e-865b-121d6132cc77
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:58:07Z"
      attachment-id: e8940bdb-ae4d-4f59-92b7-39b7cec3c86e
      attachment-name: att-5f976677372f92935518fc9380149104
      attachment-namespace: distort-system
      attachment-uid: 0740f566-0652-4241-babb-01c2727cd2aa
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      nfs-server: 10.77.0.10
      version: "1"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-02T07:57:58Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-d67dcb0fb541445cca9a3d41317682c62ee68cdc958aef56a3446a793f7f318b
    resourceVersion: "1792"
    uid: 83a30e98-5f4d-41be-8d2c-3d2ef2618b3e
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-75ec0b1e-c0b8-48fe-8145-5fca25fe576b
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-02T07:57:59Z"
      attachment-id: 0a7f9758-a3a8-4917-af6e-d2941437ad29
      attachment-name: att-a5f598c4818dc07446b0077dcfa37e20
      attachment-namespace: distort-system
      attachment-uid: 9f449fd6-8330-4126-b327-ec7f2bc9fd4a
      filesystem-uuid: 335af32b-260c-8b6b-97df-808d6a33d86a
      host-nqn: nqn.2026-01.io.distort:host-778c4c729a7cb7fa8c3dbf1ab84d8304
      namespace-nguid: 04e842aa-9aad-80a9-a334-f8e5cd752a7c
      namespace-uuid: c5da1c14-bb88-82ef-b79c-44842ad5ee2a
      nqn: nqn.2026-02.io.distort:volume-vol-39881b2c37e2bfa32b30b038a8fdafc5
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: 3mOiUJOKcNYRLqh2QOOrKptwXEAzZ1ZviBe4a3gNfT0=
      version: "1"
      zeroed: "true"
kind: List
metadata:
  resourceVersion: ""
