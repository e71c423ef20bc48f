# The pod gets a block device without a filesystem.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: raw}
spec:
  storageClassName: distort-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
  volumeMode: Block
---
apiVersion: v1
kind: Pod
metadata: {name: raw}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "echo hello | dd of=/dev/data conv=fsync && exec sleep 2147483647"]
      volumeDevices: [{name: data, devicePath: /dev/data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: raw}
