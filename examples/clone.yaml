# A copy of the claim of zvol.yaml, without a snapshot object.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: cloned}
spec:
  storageClassName: distort-zfs-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
  dataSource: {kind: PersistentVolumeClaim, name: original}
---
apiVersion: v1
kind: Pod
metadata: {name: cloned}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "cat /data/greeting && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: cloned}
