apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: upstream-replicated}
driverName: storage.distort.io
parameters: {w-ios-per-sec: "100000"}
