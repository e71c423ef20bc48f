# The snapshot of snapshot.yaml is restored into another class, which has two replicas.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: elsewhere}
spec:
  storageClassName: distort-replicated-thin-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 2Gi}} # at least the size of the source
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: data-1}
---
apiVersion: v1
kind: Pod
metadata: {name: elsewhere}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "cat /data/dates && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: elsewhere}
