apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: upstream-spdk}
provisioner: storage.distort.io
parameters: {target-backend: spdk, transport: tcp}
volumeBindingMode: WaitForFirstConsumer
