# Images are named by an exact tag or by a digest, which wins; `latest` is refused.
images:
  manager: {repository: ghcr.io/distort-io/distort-manager, tag: v0.1.0, digest: ""}
  agent: {repository: ghcr.io/distort-io/distort-agent, tag: v0.1.0, digest: ""}
  csi: {repository: ghcr.io/distort-io/distort-csi, tag: v0.1.0, digest: ""}
  provisioner: {repository: registry.k8s.io/sig-storage/csi-provisioner, tag: v5.3.0, digest: ""}
  attacher: {repository: registry.k8s.io/sig-storage/csi-attacher, tag: v4.13.0, digest: ""}
  resizer: {repository: registry.k8s.io/sig-storage/csi-resizer, tag: v1.14.0, digest: ""}
  snapshotter: {repository: registry.k8s.io/sig-storage/csi-snapshotter, tag: v8.7.0, digest: ""}
  # An image with SPDK's nvmf_tgt, for spdk.mode external: SPDK publishes none.
  #   spdk: {repository: registry.example/spdk, tag: v26.05, digest: ""}
  pullPolicy: IfNotPresent
  pullSecrets: []

# The key of the node label, and of the CSI topology segment, that holds a
# node's network domain.
topologyKey: topology.storage.distort.io/network-domain
# The network domain of storage nodes that no StorageNode object describes.
defaultNetworkDomain: default
# The network domain of nodes that run pods. When empty, each node's label
# topologyKey says it, and a node without the label cannot start the driver.
networkDomain: default
# What exports a volume whose StorageClass does not say: kernel.
defaultBackend: kernel
# The folder of the kubelet on every node.
kubeletDir: /var/lib/kubelet

# OpenTelemetry's standard variables, for every program of DISTORT. Without an
# endpoint no spans are made, and that costs nothing. For example:
#   OTEL_EXPORTER_OTLP_ENDPOINT: http://collector.observability:4317
#   OTEL_EXPORTER_OTLP_PROTOCOL: grpc
#   OTEL_TRACES_SAMPLER: parentbased_traceidratio
#   OTEL_TRACES_SAMPLER_ARG: "0.1"
# With networkPolicy.apiServerPorts set, the collector's port must be among them.
otel: {}

# How long another replica waits for a silent leader before it takes over, for the
# manager and the sidecars.
leaderElection:
  leaseSeconds: 15

manager:
  replicas: 1
  priorityClassName: system-cluster-critical
  resources:
    requests: {cpu: 20m, memory: 64Mi}
    limits: {memory: 256Mi}
  nodeSelector: {}
  tolerations: []
  extraArgs: []

agent:
  # Where agents run: the nodes whose drives may be used.
  nodeSelector:
    storage.distort.io/storage-node: "true"
  tolerations:
    - operator: Exists
  priorityClassName: system-node-critical
  # How a new version replaces the pods. Exports go on without the agent; with type
  # OnDelete an administrator says, node by node, when its agent is replaced.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1}
  # The network interface whose addresses NVMe/TCP targets listen on; when empty,
  # the node's internal address. RDMA ports are found by themselves.
  tcpInterface: ""
  tcpPort: 4420
  rdmaPort: 4421
  # Ports on the node: probes, on the loopback address only; metrics, when enabled.
  healthPort: 9811
  metricsPort: 9813
  # Serial numbers of drives that are never inventory.
  denySerials: []
  # Export datasets of pools through the NFS server that runs on the node. The agent then
  # runs the node's exportfs and mount, and writes to its /etc/exports.d.
  nfs: false
  # The Secrets of the release's namespace that hold keys of encrypted volumes. Agents may
  # read these, and no others.
  encryptionSecrets: []
  # Load nvmet, nvmet-tcp and nvmet-rdma at start.
  loadModules: true
  resources:
    requests: {cpu: 20m, memory: 48Mi}
    limits: {memory: 256Mi}
  extraArgs: []

# Volumes of backend spdk, on drives that SPDK's nvmf_tgt drives from user space.
#   none:     there are none.
#   external: a DaemonSet of images.spdk runs nvmf_tgt wherever there is an agent.
#   managed:  the agent starts nvmf_tgt, which its image then must have, and ends it with
#             itself: hosts wait while an agent is replaced.
# The nodes need free huge pages of 2 MiB, and vfio-pci with an IOMMU, or else
# uio_pci_generic.
spdk:
  mode: none
  # The path of nvmf_tgt in its image.
  target: /usr/local/bin/nvmf_tgt
  # The CPUs that it runs on, all of the time unless in interrupt mode.
  coreMask: "0x1"
  # MiB of huge pages.
  memoryMiB: 512
  # Queues that hosts are expected to have at a node in all: up to 9 for each volume in
  # use. A managed target is not started where its buffers would not do, and an external
  # one gets no volumes.
  queues: 576
  interruptMode: false
  # How a new version replaces external targets.
  updateStrategy:
    type: OnDelete

csiController:
  replicas: 1
  # Let a VolumeAttributesClass change compression and rate limits. The sidecars must read
  # them by the API of storage.k8s.io that the cluster has: csi-resizer from 2.0 and
  # csi-provisioner from 6.0 on for Kubernetes 1.36 and later.
  volumeAttributesClasses: false
  priorityClassName: system-cluster-critical
  # external-provisioner, -attacher and -resizer ask the API server and the driver
  # at these rates; their own defaults cap a cluster at a few volumes a second.
  workerThreads: 100
  kubeAPIQPS: 100
  kubeAPIBurst: 200
  timeout: 60s
  storageCapacity:
    # Publish how much room each network domain has (CSIStorageCapacity), so that
    # the scheduler sends no pod to where its new volume does not fit. A pod whose
    # volume binds late then waits until capacity is published.
    publish: true
    # How old it may be. It is also renewed after each volume that is made or
    # refused; nothing is written while it is the same.
    pollInterval: 15s
  resources:
    requests: {cpu: 20m, memory: 64Mi}
    limits: {memory: 256Mi}
  # Of each of the sidecars.
  sidecarResources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 256Mi}
  nodeSelector: {}
  tolerations: []
  extraArgs: []

csiNode:
  nodeSelector: {}
  tolerations:
    - operator: Exists
  # A graceful shutdown of the node ends pods of this class last, after those whose
  # volumes the driver has mounted.
  priorityClassName: system-node-critical
  # How a new version replaces the pods. Mounted volumes do not notice.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1}
  # Ports on the node: probes, on the loopback address only; metrics, when enabled.
  healthPort: 9812
  metricsPort: 9814
  # How many volumes a node takes; 0 for no limit. Each has an NVMe controller of its
  # own, with up to 9 queues. The scheduler counts by it, and the driver keeps to it.
  maxVolumes: 128
  # A file of the host that exists while it goes down; its folder is mounted
  # read-only. The driver then has connections to lost targets give up within
  # seconds, so that the node can unmount and go. When empty, only kubelet's
  # graceful shutdown is noticed.
  shutdownMarker: /run/nologin
  # Load nvme-tcp and nvme-rdma at start.
  loadModules: true
  resources:
    requests: {cpu: 20m, memory: 48Mi}
    limits: {memory: 256Mi}
  extraArgs: []

# Prometheus metrics of every component, over plain HTTP. Those of agents and nodes
# are then served on the node's own addresses.
metrics:
  enabled: false
  # A ServiceMonitor of the Prometheus operator for each component.
  serviceMonitor:
    enabled: false
    interval: 30s
    # Labels by which a Prometheus finds it.
    labels: {}
  # A PrometheusRule of the Prometheus operator with the alerts of files/alerts.yaml.
  prometheusRule: false
  # A ConfigMap with the Grafana dashboard of files/dashboard.json, with the label by
  # which Grafana's sidecar finds it.
  dashboard: false

# Who may speak with the pods that have a network of their own, manager and CSI
# controller. Nobody needs to, but Prometheus and the kubelet's probes.
networkPolicy:
  enabled: true
  # NetworkPolicyPeers that may read metrics; empty: every pod, when metrics are
  # enabled.
  metricsFrom: []
  # When not empty, these pods may speak with nothing but DNS and these TCP ports,
  # which must be those of the API server's endpoints.
  apiServerPorts: []

# Refuse `helm uninstall` while the release's namespace has volumes or claims on
# drives, which nobody could delete any more afterwards.
uninstallGuard: true

# StorageClasses to make. `parameters` are documented in modules/csi/README.md.
storageClasses:
  - name: distort-tcp
    default: false
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
    mountOptions: []
    parameters:
      transport: tcp
  - name: distort-rdma
    default: false
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
    mountOptions: []
    parameters:
      transport: rdma
  # Needs a StorageNode that declares pools.
  - name: distort-zfs-tcp
    default: false
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
    mountOptions: []
    parameters:
      target-backend: zfs
      transport: tcp

# VolumeSnapshots of volumes of pools and of SPDK. The cluster needs the CRDs and the
# snapshot-controller of external-snapshotter, which are not part of this chart.
snapshots:
  # Run csi-snapshotter beside the CSI controller.
  enabled: false
  # VolumeSnapshotClasses to make, if the cluster has that kind when the chart is
  # installed or upgraded.
  classes:
    - name: distort
      default: false
      deletionPolicy: Delete
