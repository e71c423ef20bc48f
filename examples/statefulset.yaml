# Each replica gets a volume of its own, which follows it to any node.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: journal}
spec:
  replicas: 2
  selector: {matchLabels: {app: journal}}
  template:
    metadata: {labels: {app: journal}}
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
        storageClassName: distort-tcp
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 256Mi}}
