# A snapshot of the claim of zvol.yaml, and a volume that is restored from it.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata: {name: original-1}
spec:
  volumeSnapshotClassName: distort
  source: {persistentVolumeClaimName: original}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: restored}
spec:
  storageClassName: distort-zfs-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: original-1}
---
apiVersion: v1
kind: Pod
metadata: {name: restored}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "cat /data/greeting && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: restored}
