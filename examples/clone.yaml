# A copy of the PVC of first-volume.yaml, without a snapshot object.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: cloned}
spec:
  storageClassName: distort-lvm-thin-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 2Gi}} # at least the size of the source
  dataSource: {kind: PersistentVolumeClaim, name: data}
---
apiVersion: v1
kind: Pod
metadata: {name: cloned}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "cat /data/dates && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: cloned}
