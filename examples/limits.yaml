# Limits by a VolumeAttributesClass. Name another class in the claim to change them in use.
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: slow}
driverName: storage.distort.io
parameters: {r-ios-per-sec: "500", w-ios-per-sec: "200", r-mbytes-per-sec: "50", w-mbytes-per-sec: "20"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: limited}
spec:
  storageClassName: distort-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
  volumeAttributesClassName: slow
---
apiVersion: v1
kind: Pod
metadata: {name: limited}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "dd if=/dev/zero of=/data/zeros bs=1M count=100 conv=fsync && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: limited}
