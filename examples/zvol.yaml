# A volume on a ZFS pool, and a pod that writes to it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: original}
spec:
  storageClassName: distort-zfs-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
---
apiVersion: v1
kind: Pod
metadata: {name: original}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "echo hello > /data/greeting && sync && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: original}
