apiVersion: v1
items:
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-04T19:40:56Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-28aaad6347d0a2bfabfbd3ea34f22114913538c687c185d4b318d725c22344d9
    resourceVersion: "2063"
    uid: 9567332a-7f05-483a-ba91-7442a18e988b
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e
  status:
    attached: true
    attachmentMetadata:
      attachment-id: 4245ba53-8716-4068-91b8-93c4a3de5214
      attachment-name: pvc-4c1c3bea-0d19-4dd2-a887-d4f7d6a64c9e
      attachment-namespace: distort-system
      attachment-uid: 4245ba53-8716-4068-91b8-93c4a3de5214
      filesystem-uuid: 630f9b52-1296-80fe-9736-e6fa6354f40d
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      mirror: "true"
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-2
    creationTimestamp: "2027-01-04T19:41:36Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-7614f2373cf09cdc378e03b027249a09a6ef6f310105bb6db4b28c7b3828c878
    resourceVersion: "2234"
    uid: f0e48c7f-a0c8-47aa-a660-e86558badf77
  spec:
    attacher: storage.distort.io
    nodeName: consumer-2
    source:
      persistentVolumeName: pvc-043133e5-7f1b-4d4a-b814-a8ac264cb977
  status:
    attached: true
    attachmentMetadata:
      attached-at: "2027-01-04T19:41:37Z"
      attachment-id: 8a3a30d3-c5b4-4563-9759-2c2b31947756
      attachment-name: att-db14cdb9a9b6cbd8a24a29361dda4ee0
      attachment-namespace: distort-system
      attachment-uid: a648ec05-c4ce-40e2-9a5b-4e8f00a07b5b
      filesystem-uuid: 7a14170f-0c4d-845d-96b1-51958708b10e
      host-nqn: nqn.2026-01.io.distort:host-dc36dea80c23bdbb57f0957712d87212
      namespace-nguid: e69f18f8-08a3-8142-9676-a0a003d73b55
      namespace-uuid: 2db9106c-2163-86cc-968e-f4b62e1bac41
      nqn: nqn.2026-02.io.distort:volume-vol-545e8390ae67842043b804422dd84c24
      nsid: "1"
      portals: tcp://10.77.0.13:4420
      target-public-key: 81UCVYu9b8lZF9J27irYFW3U6HCAfuHr3QLOHvRxZxw=
      version: "1"
      zeroed: "true"
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  metadata:
    annotations:
      csi.alpha.kubernetes.io/node-id: consumer-1
    creationTimestamp: "2027-01-04T19:40:56Z"
    finalizers:
    - external-attacher/storage-distort-io
    name: csi-92efd84e7c4a02fa5c8415966c9761c12df06b48b5e48b72c26f7edd408ccf38
    resourceVersion: "2042"
    uid: 255b5140-0ee3-4813-9f1d-8d0a6e670329
  spec:
    attacher: storage.distort.io
    nodeName: consumer-1
    source:
      persistentVolumeName: pvc-d051439a-18c0-486d-b835-2362b9659a13
  status:
    attached: true
    attachmentMetadata:
      attachment-id: 3da51774-bb21-4fc5-b884-a5ba80d83719
      attachment-name: pvc-d051439a-18c0-486d-b835-2362b9659a13
      attachment-namespace: distort-system
      attachment-uid: 3da51774-bb21-4fc5-b884-a5ba80d83719
      encrypted: "true"
      filesystem-uuid: 76685178-b440-8f16-af3c-d645d1015d48
      host-nqn: nqn.2026-01.io.distort:host-f3a870815ce132a89f6e08d8602055fb
      mirror: "true"
      version: "1"
      zeroed: "false"
kind: List
metadata:
  resourceVersion: ""
