# Each volume has three replicas, in three zones. A write is acknowledged only when at least two have it,
# and a replica that stays away for half an hour is replaced.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: three-zones}
provisioner: storage.distort.io
parameters:
  volume-manager: lvm
  transport: tcp
  replicas: "3"
  min-current-replicas: "2"
  replace-replica-after: 30m
  failure-domain: topology.kubernetes.io/zone
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
---
# Two replicas on two storage nodes, by the chart's class.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: replicated}
spec:
  storageClassName: distort-replicated-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
