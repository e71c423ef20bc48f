# The replicas of a CloudNativePG cluster must be in different zones, on fast drives.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: distort-zonal}
provisioner: storage.distort.io
parameters:
  transport: tcp
  spread: required
  spread-by-label: cnpg.io/cluster,cnpg.io/pvcRole
  failure-domain: topology.kubernetes.io/zone
  drive-selector: tier=fast
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
---
# A volume is stored on the node of its first pod, if that has a drive with enough capacity.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: distort-near}
provisioner: storage.distort.io
parameters:
  transport: tcp
  prefer-pod-node: "true"
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
---
# Claims with the same label "app" share a pool, so that one group snapshot can take them.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: distort-together}
provisioner: storage.distort.io
parameters:
  target-backend: zfs
  transport: tcp
  keep-together-by-label: app
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
