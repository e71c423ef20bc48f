# Velero in the fast lab. The server is not emulated, and one guest moves the data.
apiVersion: v1
kind: Namespace
metadata: {name: velero}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: velero, namespace: velero}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: velero}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: velero, namespace: velero}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: movers, namespace: velero}
data:
  config: '{"loadAffinity": [{"nodeSelector": {"matchLabels": {"kubernetes.io/hostname": "consumer-2"}}}]}'
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: velero, namespace: velero, labels: {component: velero}}
spec:
  selector: {matchLabels: {name: velero}}
  template:
    metadata: {labels: {name: velero}}
    spec:
      serviceAccountName: velero
      nodeSelector: {lab.distort.io/role: host}
      tolerations: [{key: lab.distort.io/role, operator: Exists}]
      containers:
        - name: velero
          image: distort.local/velero:lab
          command: [/velero, server]
          args: [--features=EnableCSI]
          env:
            - {name: VELERO_NAMESPACE, value: velero}
            - {name: VELERO_SCRATCH_DIR, value: /tmp}
            - {name: HOME, value: /tmp}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: node-agent, namespace: velero}
spec:
  selector: {matchLabels: {name: node-agent}}
  template:
    metadata: {labels: {name: node-agent, role: node-agent}}
    spec:
      serviceAccountName: velero
      nodeSelector: {kubernetes.io/hostname: consumer-2}
      containers:
        - name: node-agent
          image: distort.local/velero:lab
          command: [/velero, node-agent, server]
          args: [--node-agent-configmap=movers]
          env:
            - {name: VELERO_NAMESPACE, value: velero}
            - {name: VELERO_SCRATCH_DIR, value: /tmp}
            - {name: HOME, value: /tmp}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
