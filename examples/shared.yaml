# With the chart's value sharedVolumes.enabled, pods on any number of nodes write this filesystem.
# With podFailover.enabled too, it outlives the node of its NFS server.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: uploads}
spec:
  storageClassName: distort-replicated-thin-tcp
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 256Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: uploaders}
spec:
  replicas: 2
  selector: {matchLabels: {app: uploaders}}
  template:
    metadata: {labels: {app: uploaders}}
    spec:
      securityContext: {runAsUser: 1000, fsGroup: 1000}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app: uploaders}}
      containers:
        - name: main
          image: busybox:1.37
          command: [sh, -c, "date > /data/$HOSTNAME && exec sleep 2147483647"]
          volumeMounts: [{name: data, mountPath: /data}]
      terminationGracePeriodSeconds: 1
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: uploads}
