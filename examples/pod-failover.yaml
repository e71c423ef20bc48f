# With the chart's value podFailover.enabled, this pod starts on another node when its own dies.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: survivor}
spec:
  replicas: 1
  selector: {matchLabels: {app: survivor}}
  template:
    metadata:
      labels: {app: survivor}
      # This is the default. With "false" the pod waits for its node.
      annotations: {storage.distort.io/pod-failover: "true"}
    spec:
      securityContext: {runAsUser: 1000, fsGroup: 1000}
      containers:
        - name: main
          image: busybox:1.37
          command: [sh, -c, "date >> /data/starts && exec sleep 2147483647"]
          volumeMounts: [{name: data, mountPath: /data}]
      terminationGracePeriodSeconds: 1
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        storageClassName: distort-replicated-tcp
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 256Mi}}
