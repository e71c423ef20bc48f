# A partition that migrates when it cannot expand in place, and a class that gives any block volume a second replica.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: movable}
provisioner: storage.distort.io
allowVolumeExpansion: true
parameters: {transport: tcp, move-to-expand: "true"}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: two-replicas}
driverName: storage.distort.io
parameters: {replicas: "2"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: movable}
spec:
  storageClassName: movable
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
