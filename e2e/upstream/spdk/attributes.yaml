apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: upstream-spdk}
driverName: storage.distort.io
parameters: {rw-ios-per-sec: "100000"}
