# A replicated volume that begins on the storage node of its pod, and follows the pod if that moves to another one.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: beside-the-pod}
provisioner: storage.distort.io
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
parameters:
  transport: tcp
  replicas: "2"
  prefer-pod-node: "true"
  follow-pod-after: 10m
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: beside-the-pod}
spec:
  storageClassName: beside-the-pod
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
