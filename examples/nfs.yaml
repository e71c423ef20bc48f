# One filesystem that pods on any number of nodes write.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: distort-nfs}
provisioner: storage.distort.io
parameters: {target-backend: zfs, transport: nfs}
allowVolumeExpansion: true
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: shared}
spec:
  storageClassName: distort-nfs
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 256Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: writers}
spec:
  replicas: 2
  selector: {matchLabels: {app: writers}}
  template:
    metadata: {labels: {app: writers}}
    spec:
      containers:
        - name: main
          image: busybox:1.37
          command: [sh, -c, "date > /data/$HOSTNAME && exec sleep 2147483647"]
          volumeMounts: [{name: data, mountPath: /data}]
      terminationGracePeriodSeconds: 1
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: shared}
