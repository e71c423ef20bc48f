apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: upstream-kernel}
provisioner: storage.distort.io
parameters: {transport: tcp}
volumeBindingMode: WaitForFirstConsumer
