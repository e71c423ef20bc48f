# The snapshot of snapshot.yaml, which is on ZFS, is restored as two replicas on thin LVM.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: elsewhere}
spec:
  storageClassName: distort-replicated-thin-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: original-1}
---
apiVersion: v1
kind: Pod
metadata: {name: elsewhere}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "cat /data/greeting && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: elsewhere}
