apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: upstream-zfs}
provisioner: storage.distort.io
parameters: {target-backend: zfs, transport: tcp}
volumeBindingMode: WaitForFirstConsumer
