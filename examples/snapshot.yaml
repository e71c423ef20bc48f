# A snapshot of the PVC of first-volume.yaml, and a volume that is restored from it.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata: {name: data-1}
spec:
  volumeSnapshotClassName: distort
  source: {persistentVolumeClaimName: data}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: restored}
spec:
  storageClassName: distort-lvm-thin-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 2Gi}} # at least the size of the source
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: data-1}
---
apiVersion: v1
kind: Pod
metadata: {name: restored}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "cat /data/dates && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: restored}
