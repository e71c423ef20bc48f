# A class for SPDK with a rate limit, a claim and a pod.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: distort-spdk-tcp}
provisioner: storage.distort.io
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
parameters: {target-backend: spdk, transport: tcp, rw-mbytes-per-sec: "500"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: on-spdk}
spec:
  storageClassName: distort-spdk-tcp
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
---
apiVersion: v1
kind: Pod
metadata: {name: on-spdk}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "date > /data/started && exec sleep 2147483647"]
      volumeMounts: [{name: data, mountPath: /data}]
  terminationGracePeriodSeconds: 1
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: on-spdk}
