apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: upstream-nfs}
provisioner: storage.distort.io
parameters: {target-backend: zfs, transport: nfs, nfs-root-squash: "false"}
volumeBindingMode: WaitForFirstConsumer
