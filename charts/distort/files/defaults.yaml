# Images are named by an exact tag or by a digest, which wins; `latest` is refused.
# For spdk.mode external add `spdk`, an image with nvmf_tgt, in the same form: `make images SPDK_DIR=…` builds one.
images:
  # distort-manager.
  manager: {repository: ghcr.io/distort-io/distort-manager, tag: v0.3.0, digest: ""}
  # distort-agent.
  agent: {repository: ghcr.io/distort-io/distort-agent, tag: v0.3.0, digest: ""}
  # distort-csi, as controller and as node plugin.
  csi: {repository: ghcr.io/distort-io/distort-csi, tag: v0.3.0, digest: ""}
  # The sidecar that creates and deletes volumes.
  provisioner: {repository: registry.k8s.io/sig-storage/csi-provisioner, tag: v6.4.1, digest: ""}
  # The sidecar that attaches and detaches them.
  attacher: {repository: registry.k8s.io/sig-storage/csi-attacher, tag: v4.13.0, digest: ""}
  # The sidecar that expands and modifies them.
  resizer: {repository: registry.k8s.io/sig-storage/csi-resizer, tag: v2.3.1, digest: ""}
  # The sidecar for snapshots, with snapshots.enabled.
  snapshotter: {repository: registry.k8s.io/sig-storage/csi-snapshotter, tag: v8.7.0, digest: ""}
  # The imagePullPolicy of every container.
  pullPolicy: IfNotPresent
  # Secrets for pulling, each as {name: NAME}.
  pullSecrets: []

# The key of the node label, and of the CSI topology segment, that holds a
# node's network domain.
topologyKey: topology.storage.distort.io/network-domain
# The network domain of storage nodes that no StorageNode object describes.
defaultNetworkDomain: default
# The network domain of nodes that run pods. When empty, each node's label
# topologyKey gives its domain, and the node plugin does not start on a node without that label.
networkDomain: default
# The target-backend of a StorageClass that names none. It must be kernel.
defaultBackend: kernel
# Whether node and target authenticate each other, unless the StorageClass sets it:
# required; preferred, wherever both can; or off. A change applies only to new attachments.
authentication: preferred
# The folder of the kubelet on every node.
kubeletDir: /var/lib/kubelet

# OpenTelemetry's standard variables, for every program of DISTORT. Without an
# endpoint no spans are recorded, and that costs nothing. For example:
#   OTEL_EXPORTER_OTLP_ENDPOINT: http://collector.observability:4317
#   OTEL_EXPORTER_OTLP_PROTOCOL: grpc
#   OTEL_TRACES_SAMPLER: parentbased_traceidratio
#   OTEL_TRACES_SAMPLER_ARG: "0.1"
# With networkPolicy.apiServerPorts set, the collector's port must be among them.
otel: {}

# How long a standby pod waits for a silent leader before it takes over, for the
# manager and the sidecars.
leaderElection:
  # The duration of the Lease.
  leaseSeconds: 15

manager:
  # How many pods run; one leads.
  replicas: 1
  # The pods' priority class.
  priorityClassName: system-cluster-critical
  resources:
    # What the container requests.
    requests: {cpu: 20m, memory: 64Mi}
    # What the container may use at most.
    limits: {memory: 512Mi}
  # The nodes on which the pods may run.
  nodeSelector: {}
  # The taints that the pods tolerate.
  tolerations: []
  # Further flags of the program.
  extraArgs: []

agent:
  # Where agents run: the nodes whose drives may be used.
  nodeSelector:
    # The label of storage nodes; set it to null to select them by another.
    storage.distort.io/storage-node: "true"
  # The taints that the pods tolerate.
  tolerations:
    - operator: Exists
  # The pods' priority class.
  priorityClassName: system-node-critical
  # How a new version replaces the pods. Exports keep working without the agent, unless spdk.mode is managed.
  # With type OnDelete, an administrator replaces each agent by deleting its pod.
  updateStrategy:
    # RollingUpdate or OnDelete.
    type: RollingUpdate
    # How many nodes are updated at a time.
    rollingUpdate: {maxUnavailable: 1}
  # The network interface whose addresses NVMe/TCP targets listen on; when empty,
  # the node's internal address.
  tcpInterface: ""
  # Networks, such as 10.0.0.0/24, outside which NVMe/TCP targets do not listen; when empty, any.
  tcpCIDRs: []
  # The network interfaces whose addresses NVMe/RDMA targets listen on; when empty, those of
  # every active RDMA port.
  rdmaInterfaces: []
  # Networks outside which NVMe/RDMA targets do not listen; when empty, any. It keeps virtual
  # addresses out. A host connects to at most 16 addresses of a volume.
  rdmaCIDRs: []
  # The port of NVMe/TCP targets.
  tcpPort: 4420
  # The port of NVMe/RDMA targets.
  rdmaPort: 4421
  # The port of NVMe/TCP targets with TLS.
  tlsPort: 4422
  # The node's folder for its key, the history of its volumes and the note of an orderly shutdown. It must
  # survive a reboot. Empty: the node does not authenticate, keeps no history, and treats every reboot as a crash.
  stateDir: /var/lib/distort/state
  # The node's port for probes, on the loopback address only.
  healthPort: 9811
  # The node's port for metrics, when they are enabled.
  metricsPort: 9813
  # Further devices for the inventory: /dev/loopN, or stable paths below /dev of virtio and
  # SATA/SCSI disks or of partitions, such as /dev/disk/by-id/NAME. Every storage node gets the same list and
  # skips the paths that it does not have.
  blockDevices: []
  # Serial numbers that several NVMe drives have, with * for any text. Such drives get serial numbers that are
  # derived from node, PCI address and namespace. A drive with volumes keeps the serial number that it was claimed under.
  sharedSerials: []
  # Serial numbers of drives that the agents ignore.
  denySerials: []
  # Export datasets of pools through the NFS server that runs on the node. The agent then
  # runs the node's exportfs and mount, and writes to its /etc/exports.d.
  nfs: false
  # The Secrets of the release's namespace that hold keys of encrypted volumes. Agents may
  # read these, and no others.
  encryptionSecrets: []
  # The node's directory for udev rules. The agent installs one there that keeps the node from
  # activating LVM or md devices inside volumes. Empty installs none, for a read-only /etc.
  udevRulesDir: /etc/udev/rules.d
  # Leave the volatile write caches of drives and zvols on. That is faster, and their pods must be
  # restarted after a storage node has lost power.
  keepWriteCaches: false
  # Let pods on a storage node reach its volumes without the target and the network stack.
  localPath: true
  # Load nvmet, nvmet-tcp, nvmet-rdma, loop, dm-mod and dm-thin-pool at start; with SPDK also vfio-pci, uio_pci_generic and rdma_ucm.
  loadModules: true
  resources:
    # What the container requests. The CPU request is its share beside busy pods, which failovers depend on.
    requests: {cpu: 100m, memory: 48Mi}
    # What the container may use at most.
    limits: {memory: 256Mi}
  # Further flags of the program.
  extraArgs: []

# Volumes of backend spdk, on drives that SPDK's nvmf_tgt drives from user space.
#   none:     there are none.
#   external: a DaemonSet of images.spdk runs nvmf_tgt wherever there is an agent.
#   managed:  the agent starts nvmf_tgt, which its image must contain. The target stops with
#             the agent, so I/O waits while an agent is replaced.
# The nodes need free huge pages of 2 MiB, and vfio-pci with an IOMMU, or else
# uio_pci_generic.
spdk:
  # none, external or managed.
  mode: none
  # The path of nvmf_tgt in its image.
  target: /usr/local/bin/nvmf_tgt
  # The CPUs of the target. It keeps them fully busy, except in interrupt mode.
  coreMask: "0x1"
  # MiB of huge pages.
  memoryMiB: 512
  # How many NVMe queues you expect on one storage node: up to 9 for each volume in
  # use. 512 MiB hold 124, and 1024 MiB hold 764. A target with too little memory or too few
  # buffers for that number gets no new volumes.
  queues: 117
  # Wait for interrupts instead of polling.
  interruptMode: false
  # The target's port for NVMe/TCP; 0 means `agent.tcpPort`. Set an unused port to export volumes of SPDK and of the kernel at once.
  tcpPort: 0
  # The target's port for NVMe/RDMA; 0 means `agent.rdmaPort`.
  rdmaPort: 0
  # How a new version replaces external targets.
  updateStrategy:
    # RollingUpdate or OnDelete.
    type: OnDelete

csiController:
  # How many pods run; one leads.
  replicas: 1
  # Let a VolumeAttributesClass change I/O limits, compression and the number of replicas: true, false or auto. It
  # needs Kubernetes 1.34, csi-provisioner 6 and csi-resizer 2; auto goes by the sidecars' tags,
  # and is false where a digest names them.
  volumeAttributesClasses: auto
  # Names of Secrets that the sidecars may read in any namespace; ["*"] for all. Only a class
  # with provisioner-secret-name or controller-*-secret-name needs that.
  secrets: []
  # The pods' priority class.
  priorityClassName: system-cluster-critical
  # Calls that each sidecar makes at a time. The sidecars' own defaults for this and the
  # rates below would slow down the creation of many volumes.
  workerThreads: 100
  # Requests a second that each sidecar may send to the API server.
  kubeAPIQPS: 100
  # The burst above that rate.
  kubeAPIBurst: 200
  # How long a sidecar waits for one call before it retries.
  timeout: 60s
  storageCapacity:
    # Publish the free capacity of each network domain (CSIStorageCapacity), so that
    # the scheduler sends no pod to where its new volume does not fit. A pod whose
    # volume binds late then waits until capacity is published.
    publish: true
    # How often the capacity is refreshed. It is also refreshed after each volume that is created or
    # refused, and is written only if it has changed.
    pollInterval: 15s
  resources:
    # What the container requests.
    requests: {cpu: 20m, memory: 64Mi}
    # What the container may use at most.
    limits: {memory: 256Mi}
  # Resources of each sidecar.
  sidecarResources:
    # What the container requests.
    requests: {cpu: 10m, memory: 32Mi}
    # What the container may use at most.
    limits: {memory: 256Mi}
  # The nodes on which the pods may run.
  nodeSelector: {}
  # The taints that the pods tolerate.
  tolerations: []
  # Further flags of the program.
  extraArgs: []

csiNode:
  # The nodes on which the pods may run.
  nodeSelector: {}
  # The taints that the pods tolerate.
  tolerations:
    - operator: Exists
  # A graceful shutdown of the node ends pods of this class last, after those whose
  # volumes the node plugin has mounted.
  priorityClassName: system-node-critical
  # How a new version replaces the pods. Mounted volumes keep working, but a failover waits for the new pod.
  updateStrategy:
    # RollingUpdate or OnDelete.
    type: RollingUpdate
    # How many nodes are updated at a time.
    rollingUpdate: {maxUnavailable: 1}
  # The node's port for probes, on the loopback address only.
  healthPort: 9812
  # The node's port for metrics, when they are enabled.
  metricsPort: 9814
  # The TCP port on which a node serves a replicated volume to a second node, as during the live migration of a virtual machine.
  # Volumes with TLS use the next port. A node listens only while it has such a volume.
  relayPort: 4430
  # How many volumes can be attached to a node; 0 for no limit. Each has an NVMe controller of its
  # own, with up to 9 queues. Both the scheduler and the driver enforce this limit.
  maxVolumes: 128
  # Bytes per second, such as 100Mi, that the rebuilds, migrations and verifications of each node share; 0 for no limit.
  # A rebuild that pods wait for, because of min-current-replicas, is never limited.
  rebuildRate: 0
  # Who gives the files of a volume to a pod's fsGroup: Kubelet, by each pod's
  # fsGroupChangePolicy; or the node plugin, with Always or OnRootMismatch for all pods. kubelet fails on
  # NFS that squashes root, so empty means Always with agent.nfs, and Kubelet without.
  fsGroup: ""
  # A file of the host that exists while it shuts down; its folder is mounted
  # read-only. The node plugin then gives up connections to lost targets within
  # seconds, so that the node can unmount its volumes, and the agent flushes volatile write
  # caches. When empty, only kubelet's graceful shutdown is noticed.
  shutdownMarker: /run/nologin
  # The node's /run. The node plugin marks its mounts as _netdev in mount/utab, and installs a rule in
  # udev/rules.d that keeps the node from activating md or LVM devices inside volumes. Through the socket in
  # systemd, it starts a unit that flushes volumes before a shutdown stops the network. In distort, it keeps the
  # state of replicated volumes while the node's disk is full. Empty does none of this.
  runDir: /run
  # Load nvme-fabrics, nvme-tcp, nvme-rdma, dm-crypt, dm-multipath, dm-round-robin, dm-mirror and loop at start, and raid0 and nvmet where they are needed.
  loadModules: true
  resources:
    # What the container requests. The CPU request is its share beside busy pods, which failovers depend on.
    requests: {cpu: 100m, memory: 80Mi}
    # What the container may use at most. The node plugin leaves most of it to checks of large filesystems.
    limits: {memory: 1Gi}
  # Further flags of the program.
  extraArgs: []

# Prometheus metrics of every component, over plain HTTP. Those of agents and nodes
# are then served on the node's own addresses.
metrics:
  # Serve /metrics.
  enabled: false
  # A ServiceMonitor of the Prometheus operator for each component.
  serviceMonitor:
    # Create them.
    enabled: false
    # How often Prometheus scrapes.
    interval: 30s
    # Labels by which a Prometheus finds it.
    labels: {}
  # A PrometheusRule of the Prometheus operator with the alerts of files/alerts.yaml.
  prometheusRule: false
  # A ConfigMap with the Grafana dashboard of files/dashboard.json, with the label by
  # which Grafana's sidecar finds it.
  dashboard: false

# Who may connect to the pods that have a network of their own, manager and CSI
# controller. Only Prometheus and the kubelet's probes need to.
networkPolicy:
  # Create the NetworkPolicies.
  enabled: true
  # NetworkPolicyPeers that may read metrics; empty: every pod, when metrics are
  # enabled.
  metricsFrom: []
  # When not empty, these pods may connect to nothing but DNS and these TCP ports,
  # which must be those of the API server's endpoints.
  apiServerPorts: []

# Rules by which blank drives are claimed as they appear. A rule may have nodeSelector, model (with * for any text),
# minSize and maxSize, and a layout and labels for the drive claim. The rule {} matches every blank drive,
# except the network disks of clouds, which match only their whole model name.
autoClaim: []

# Let kubelet mount a volume with its pod's SELinux label, instead of relabelling each file.
seLinuxMount: false

# Make `kubectl drain` wait while a node has the last current replica of a replicated volume.
# Each node with such replicas gets two idle pods and a PodDisruptionBudget for that.
drainGuard: true

podFailover:
  # Fence and delete the pods of a node that stays unreachable, and restart pods whose volume has failed. The manager
  # may then list and delete pods in all namespaces. It and the CSI controller get two pods each, unless they are pinned to one node.
  enabled: false
  # How long Kubernetes must have marked a node as unreachable before its pods fail over.
  delaySeconds: 10

sharedVolumes:
  # Let a PVC with ReadWriteMany have a filesystem on any block class. Each such volume in use gets an NFS server,
  # which is a privileged pod in this namespace. It sets the sysctl fs.leases-enable of its node to 0.
  enabled: false
  # The nodes on which the servers may run, among those of csiNode.nodeSelector.
  nodeSelector: {}
  # The taints that the servers tolerate. Pod failover leaves a pod alone that tolerates every taint.
  tolerations: []
  # A graceful shutdown of a node ends the servers after the pods that use them.
  priorityClassName: system-cluster-critical
  # How many requests one server works on at a time.
  threads: 16
  # Resources of each server's program. The threads of nfsd belong to the kernel, and do not count.
  resources:
    # What the scheduler reserves.
    requests: {cpu: 10m, memory: 32Mi}
    # What the program may use.
    limits: {memory: 128Mi}

upkeep:
  # When the filesystems of thin volumes are trimmed. The syntax is that of a CronJob, in UTC unless it
  # begins with a zone such as "CRON_TZ=Europe/Berlin ". Empty means never.
  trim: "0 2 * * 0"
  # When the replicas of each volume are compared.
  verify: "0 3 1 * *"

# Let the manager delete the pod of a node plugin that no longer answers, or that cannot end because it waits for I/O.
# Until that pod is replaced, no volume on its node reconnects or fails over.
replaceStuckPlugins: true

# Annotate the nodes that store volumes, so that cluster-autoscaler and Karpenter do not remove them.
autoscalerGuard: true

# Refuse `helm uninstall` while there are volumes or drive claims, whose deletion
# would never finish afterwards. Output of `helm template` has no guard.
uninstallGuard: true

platform:
  # Let the pods use OpenShift's SecurityContextConstraints privileged and nonroot-v2.
  openShift: false
  # Add the ResourceQuota without which GKE refuses pods of the system's priority classes.
  criticalPodsQuota: false

# StorageClasses to create. Their parameters are in docs/reference/parameters.md.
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
  # Logical volumes of LVM, which expand into any free space of their drive.
  - name: distort-lvm-tcp
    default: false
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
    mountOptions: []
    parameters:
      volume-manager: lvm
      transport: tcp
  # Thin logical volumes, with snapshots and instant clones.
  - name: distort-lvm-thin-tcp
    default: false
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
    mountOptions: []
    parameters:
      volume-manager: lvm-thin
      transport: tcp
  # Needs a StorageNode that declares pools.
  - name: distort-zfs-tcp
    default: false
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
    mountOptions: []
    parameters:
      target-backend: zfs
      transport: tcp
  # Two replicas on LVM. Needs two storage nodes.
  - name: distort-replicated-tcp
    default: false
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
    mountOptions: []
    parameters:
      volume-manager: lvm
      transport: tcp
      replicas: "2"
  # The same on thin LVM, which adds snapshots and instant clones.
  - name: distort-replicated-thin-tcp
    default: false
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
    mountOptions: []
    parameters:
      volume-manager: lvm-thin
      transport: tcp
      replicas: "2"

# VolumeSnapshots of volumes of lvm-thin, ZFS and SPDK. The cluster needs the CRDs and the
# snapshot-controller of external-snapshotter, which are not part of this chart.
snapshots:
  # Run csi-snapshotter beside the CSI controller.
  enabled: false
  # VolumeSnapshotClasses and VolumeGroupSnapshotClasses to create, if the cluster has
  # that kind when the chart is installed or upgraded.
  classes:
    - name: distort
      default: false
      deletionPolicy: Delete

# Do not set this. It names the chart that the defaults come from, which is an older one after `helm upgrade --reuse-values`.
defaultsVersion: v0.3.0
