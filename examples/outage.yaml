# I/O of these volumes fails when the storage has been unreachable for a minute, instead of waiting for ever.
# The claim then gets the event VolumeFailedOnNode, and a new pod gets a working volume.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fail-after-a-minute}
provisioner: storage.distort.io
parameters:
  transport: tcp
  fast-io-fail-tmo: "60"
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
