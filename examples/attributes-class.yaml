# Compression by a VolumeAttributesClass. Name another class in the claim to change it in use.
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: compressed}
driverName: storage.distort.io
parameters: {compression: zstd}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: compressed}
spec:
  storageClassName: distort-zfs-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
  volumeAttributesClassName: compressed
---
apiVersion: v1
kind: Pod
metadata: {name: compressed}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "seq 100000 > /data/numbers && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: compressed}
