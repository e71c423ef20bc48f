apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: upstream-nfs}
driverName: storage.distort.io
parameters: {compression: zstd}
