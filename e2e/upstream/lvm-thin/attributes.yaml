apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: upstream-lvm-thin}
driverName: storage.distort.io
parameters: {w-ios-per-sec: "100000"}
