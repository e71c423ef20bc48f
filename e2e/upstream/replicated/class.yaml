apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: upstream-replicated}
provisioner: storage.distort.io
parameters: {volume-manager: lvm-thin, transport: tcp, replicas: "2", keep-alive-tmo: "15"}
volumeBindingMode: WaitForFirstConsumer
