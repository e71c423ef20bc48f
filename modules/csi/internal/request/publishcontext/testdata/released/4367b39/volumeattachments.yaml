apiVersion: v1
items:
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-30T23:34:23Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-06080c8975879cba29ae6b87d13764192634852f45d93f84f6cbfd1d4cd14be9
    resourceVersion: "20431"
    uid: 712cd73a-9906-4ed5-9285-e04319a1c61f
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-09629e63-db5c-49fc-ac6a-24283930a4aa
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:34:24Z"
      attachment-id: e41c881c-f8b4-4df1-a052-e4c6765a88f5
      attachment-name: att-a853b1a4480ad7f1cbed87b1e77e8fd4
      attachment-namespace: distort-system
      attachment-uid: 6e838d75-76e9-413a-9285-5c63b41908ba
      filesystem-uuid: d2a1aa6f-cca3-8729-9429-67339f2686cd
      host-nqn: nqn.2026-01.io.distort:host-6f4c80a1817663b186ef80d42d4450e9
      namespace-nguid: 183064d5-ef55-8598-a92e-83584a648ed1
      namespace-uuid: 844de680-054d-8426-80f5-3696ae1342fc
      nqn: nqn.2026-02.io.distort:volume-vol-d06493828c39d20c082dc4ce001685dd
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-30T23:35:08Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-60a867dfc1cd1415c66ca8fb74bc1997b947991bb9385acb55d1c15dc5d916a8
    resourceVersion: "20630"
    uid: e8b7c2da-ffff-4111-99d1-4f9aec16c138
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-59890647-251a-4319-b2b7-5d7068735131
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:35:09Z"
      attachment-id: 6bf6b279-e5d7-489e-bd5a-d6de5b953506
      attachment-name: att-84db36f8952e0190a7f8fbfc104e4434
      attachment-namespace: distort-system
      attachment-uid: edb28afd-b10a-4ed2-852f-baab359300e3
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      nfs-server: 10.77.0.10
      version: "1"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-30T23:32:20Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-8d68acd2a3439499fd4f556048e4d212b0007791480e8ec6258e2ed999434104
    resourceVersion: "19882"
    uid: ecef18bf-e4a0-4ea3-ac2d-003ad7f3d0a1
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-839a1f0b-9956-447c-8b9a-1de77461091c
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:32:20Z"
      attachment-id: 6a3713ec-425d-4686-b8bb-410e1e8785ff
      attachment-name: att-ecb5ab995093b61ba420683123c11740
      attachment-namespace: distort-system
      attachment-uid: d0fcc5a9-fd49-4420-b34c-e8252737e834
      filesystem-uuid: 69f930b1-5850-8df5-8639-26762e286e3f
      host-nqn: nqn.2026-01.io.distort:host-9226b12883f7ab0e01c03adb0cfdf8af
      namespace-nguid: 7117f62f-868d-8760-8429-817efd00f100
      namespace-uuid: ad744066-b3fa-8139-becd-e46817305f25
      nqn: nqn.2026-02.io.distort:volume-vol-2fb74f2530d34a10b1a3258ae34d21a1
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-30T23:33:06Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-9622aca96c6ac389027faa70907815dee91804ad514e899c30a4052c9211ab55
    resourceVersion: "20124"
    uid: 689843f3-b7fb-4254-b143-f2c1d5b02f38
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-436ea988-d57b-4bea-8100-35e137698fb1
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:33:06Z"
      attachment-id: 49eadc49-275a-4fe9-9462-2c6e62e8f71d
      attachment-name: att-921dfabac68b9ff623fc2d30675eadff
      attachment-namespace: distort-system
      attachment-uid: da82879b-f6e6-40dd-b1fc-64cbdc95a37f
      encrypted: "true"
      filesystem-uuid: 609f3608-113e-8b24-b98d-ebfa0daa2709
      host-nqn: nqn.2026-01.io.distort:host-a86092d4cf2c4f530aca88e743feaa69
      namespace-nguid: db6c29d5-eaf3-86a3-a301-8bf192e54ea7
      namespace-uuid: 5e853fb5-86ee-8974-ae42-41e2b6b8abe8
      nqn: nqn.2026-02.io.distort:volume-vol-02910f43a1c4601309d2ccaca03468b2
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-30T23:34:23Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-a4d3e7a75b90e78d02c5d3ec1fd1d99e8657fe25e8cd9956d396412e72b59ae2
    resourceVersion: "20444"
    uid: c8a0d5a5-8730-41e5-904c-aa13a0b1c578
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-8e8c05cc-284c-4e2e-82e6-f8686acb5abe
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:34:24Z"
      attachment-id: 7dfcff2c-59e0-44e6-b86b-ed19b491fd64
      attachment-name: att-2a90e10fae84b21a7bcbaf340072b265
      attachment-namespace: distort-system
      attachment-uid: edbfb129-0373-4083-95e2-5bfc694992d1
      filesystem-uuid: 9f17e6c3-a589-8759-bb83-a2dbbd5f8f7a
      host-nqn: nqn.2026-01.io.distort:host-7f356b3dca4f301eda8f2b323bf54af9
      namespace-nguid: 8e6105de-34fe-871c-a61b-3ca795310f5c
      namespace-uuid: 9591cad2-763d-8784-9d09-f7fef6f91a41
      nqn: nqn.2026-02.io.distort:volume-vol-0104bd5b121412d72b335eeb12d81fa8
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-30T23:32:36Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-ad0c1d27444e6b4ac2b2ed75d7b919808b7d13eacbc5a52bae18bd4a8c2fda95
    resourceVersion: "19960"
    uid: 600841a4-9ac9-45d8-83c2-61513d762223
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-42876c73-2009-44af-a327-2c0f7e9dee63
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:32:36Z"
      attachment-id: d3fbed69-ae88-48b4-9c83-3b70f48b23db
      attachment-name: att-ebf75c4ad96d44b525ef4cab4f2fc122
      attachment-namespace: distort-system
      attachment-uid: e58f9619-bf78-4019-abd9-4aa4b706bdb4
      filesystem-uuid: 0bc6e56b-cbc6-8492-8908-d9f6bb4aebb1
      host-nqn: nqn.2026-01.io.distort:host-617038c14cffb23c9cbcaefaa3cd5c57
      namespace-nguid: 57e0ae64-baa4-8340-83c0-a6e62a8efe86
      namespace-uuid: 417fa26e-a58f-8ba0-b5a9-a8e275f16108
      nqn: nqn.2026-02.io.distort:volume-vol-21afa711b3840e44299023b9e08bc40f
      nsid: "1"
      portals: rdma://10.77.0.10:4421
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-30T23:35:08Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-ae6438d51ee10d3b6c6125b379e1bfd9809b454cf2e3afeec6ef242d86d381c3
    resourceVersion: "20621"
    uid: 2b43147b-5f31-4c64-a92b-a6a6636dee8f
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-3a257eae-d837-4011-979e-08891284f53b
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:35:09Z"
      attachment-id: 78645177-8c62-4a19-ae60-3fa5df2adb44
      attachment-name: att-ca7dcc5ead5609ae683ac847c63fdb5e
      attachment-namespace: distort-system
      attachment-uid: a5ead630-cf04-43e7-abff-61c795de8b16
      host-nqn: nqn.2026-01.io.distort:host-521de0060ad8ab2a19077f55b52355a5
      nfs-server: 10.77.0.10
      version: "1"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-30T23:32:20Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-b0cffaa5dc54ac95cdb53126eabafd60e5d704dc889659f42dd022fa2e1544df
    resourceVersion: "19875"
    uid: b1865d46-452e-4a59-87f0-a1f54856ad3a
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-53c2cc55-a74b-43bd-8f4a-f5befd74d420
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:32:20Z"
      attachment-id: 1251ce6c-6ead-49c7-b055-fd6a25ce2e25
      attachment-name: att-693fac42cc674f88a2f4bbe39a6ffeae
      attachment-namespace: distort-system
      attachment-uid: ad8492a3-5429-4bc4-8b9f-acef07f7d4fb
      filesystem-uuid: db832789-9dc3-8813-a3d6-2d4d16569c19
      host-nqn: nqn.2026-01.io.distort:host-cce7030af26d2e4b1096409125d90f21
      namespace-nguid: d7776bde-07d8-8b53-869f-63ca14668f71
      namespace-uuid: d5c0d47a-fec6-8823-9ed6-b2c1335f6aea
      nqn: nqn.2026-02.io.distort:volume-vol-94a160d2bd4a655a24c5da67dd178265
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-30T23:32:57Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-b88df713da7a479ceacd2fe49bce873407f1d34b72dd245b1758298ec4e7c1cc
    resourceVersion: "20061"
    uid: d83c71b3-4cc5-41c3-b3e2-223f5282fc91
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-1b6745ce-b7da-4bdb-8501-41eb72165f32
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:32:57Z"
      attachment-id: 22e65ff7-700a-4296-87a6-5f83bc6be511
      attachment-name: att-462fb92372af94960d0fc85b65724e69
      attachment-namespace: distort-system
      attachment-uid: 50ad2e65-e4c8-4d25-b239-4afe68595e12
      filesystem-uuid: 38ef40ed-7279-8644-994c-e790567982af
      host-nqn: nqn.2026-01.io.distort:host-036416b8acd0f342a4d4be8cc54f7a60
      namespace-nguid: 0a9793f2-bd68-84c2-88f5-b1b736e385ed
      namespace-uuid: 404fe358-0d70-8e57-b16a-545617f92517
      nqn: nqn.2026-02.io.distort:volume-vol-8085a45d4ebf39432dea2299dcc47221
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-30T23:32:57Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-e72f5a4c26c73c817ea05390ed7cad39555265d0cc5c1185d1953f8b8b9cd897
    resourceVersion: "20067"
    uid: fb66e610-fa97-495a-ab50-01a438c2e3e1
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-73c77f63-c808-46fd-9a1e-6877384dd687
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:32:57Z"
      attachment-id: 3e214047-62f4-4456-80bd-d3feba120b9e
      attachment-name: att-6f523f1d7d028f77cf79e411b21e6203
      attachment-namespace: distort-system
      attachment-uid: cb532326-5d95-4167-83aa-f2191bdd6a6e
      filesystem-uuid: 66640c96-677d-8902-8d9f-2c988f167fd8
      host-nqn: nqn.2026-01.io.distort:host-f4b6f1915ccd731794638a3e5bff8faa
      namespace-nguid: d23d63b0-583f-8535-970b-88954dd71d5e
      namespace-uuid: 5d07181b-540e-82f1-a4df-4a6f8965181d
      nqn: nqn.2026-02.io.distort:volume-vol-904e88370d0130262998bf4728a2992d
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2026-12-30T23:33:06Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-eacb889c1ff03776960afe674851ef5627f597b01f37d903269d5f0ae1cfaf9e
    resourceVersion: "20126"
    uid: 65d31abf-899c-40d5-8781-98e8361a0ed1
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-82e5b83b-a632-4195-a6a1-2492b92f7c59
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:33:06Z"
      attachment-id: 5b81eb52-7e17-4066-837f-27fb5b7f9671
      attachment-name: att-e8f66e82a0ad865e05d1a4e3200c12a2
      attachment-namespace: distort-system
      attachment-uid: 6aba018e-d2d7-4c3d-920c-be79140de7ac
      encrypted: "true"
      filesystem-uuid: 6e39009c-34f2-8b1e-9456-5c473ca48674
      host-nqn: nqn.2026-01.io.distort:host-16e213b4e293a9a72d00b28235a0849f
      namespace-nguid: f28f733f-a19e-8640-a6d4-a83b9225379c
      namespace-uuid: 463d4f37-66c2-8479-9af9-470aca71fb42
      nqn: nqn.2026-02.io.distort:volume-vol-7791a666bee01e9bd692b1cfcabfbc50
      nsid: "1"
      portals: tcp://10.77.0.10:4420
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "false"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2026-12-30T23:32:36Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-fd68316e754c6ad99761660018a0515de6383a46739b0596f220a4fee5c94b5c
    resourceVersion: "19962"
    uid: 03b92042-a9ed-475b-914c-61162f9417b3
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-721b2e97-b5e3-44f4-b8f6-43ec7a3b2615
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2026-12-30T23:32:36Z"
      attachment-id: e36b0ead-281d-4bb9-8802-30a74fbc805a
      attachment-name: att-fe512fa490c6e09b0e687e3cd75298bc
      attachment-namespace: distort-system
      attachment-uid: 62909b5d-2665-43cb-8c71-e873c7b1101a
      filesystem-uuid: 5fa9351c-6d03-85e2-b9d5-8af3e1254415
      host-nqn: nqn.2026-01.io.distort:host-dd5340ddcb278ad9eac43736cea1ba10
      namespace-nguid: 9ea776a1-9b0c-8b99-be38-ee0f0a55c41a
      namespace-uuid: cda7b6f7-478a-8af8-a68c-6c8a2d5f9a05
      nqn: nqn.2026-02.io.distort:volume-vol-76449a876470142dc9737c8b91038074
      nsid: "1"
      portals: rdma://10.77.0.10:4421
      target-public-key: vZz32No7OJvqyF86dMlzbis1Na1IUbZvDDS50OiYcAs=
      version: "1"
      zeroed: "true"
kind: List
metadata:
  resourceVersion: ""
