apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: upstream-lvm-thin}
provisioner: storage.distort.io
parameters: {volume-manager: lvm-thin, transport: tcp, allow-multi-writer: "true"}
volumeBindingMode: WaitForFirstConsumer
