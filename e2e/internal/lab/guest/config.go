package guest

// kubeletText is kubelet's configuration. Nothing is evicted and no image is
// collected, since a lab's disk is small and its images cannot be pulled again.
// A grown volume's filesystem is expanded at the next sync of its pod. A slow guest can take minutes to start a container.
const kubeletText = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: ` + clientCAPath + `}
authorization: {mode: Webhook}
cgroupDriver: systemd
containerRuntimeEndpoint: unix://` + containerdSocket + `
failSwapOn: false
resolvConf: /etc/resolv.conf
evictionHard: {memory.available: "0%", nodefs.available: "0%", imagefs.available: "0%", nodefs.inodesFree: "0%", imagefs.inodesFree: "0%"}
imageGCHighThresholdPercent: 100
nodeStatusUpdateFrequency: 10s
syncFrequency: 20s
runtimeRequestTimeout: 15m
nodeLeaseDurationSeconds: 40
volumeStatsAggPeriod: 10m
localStorageCapacityIsolation: false
makeIPTablesUtilChains: false
clusterDomain: cluster.local
`

// proxyText takes the node's address. kube-proxy applies a change at once; it checks its
// unchanged rules seldom, to spare an emulated CPU.
const proxyText = `apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
bindAddress: %s
clientConnection: {kubeconfig: ` + proxyKubeconfig + `}
mode: iptables
iptables: {syncPeriod: 10m}
`

// sysctlText has the node route the packets of its pods, and apply kube-proxy's rules to those on its bridge.
const sysctlText = `net.ipv4.ip_forward = 1
net.bridge.bridge-nf-call-iptables = 1
`

// containerdText takes the image that holds a pod's namespaces. Statistics of snapshots
// are collected seldom, to spare an emulated CPU.
const containerdText = `version = 2
disabled_plugins = ['io.containerd.snapshotter.v1.aufs']
[plugins.'io.containerd.grpc.v1.cri']
  sandbox_image = '%s'
  stats_collect_period = 300
  [plugins.'io.containerd.grpc.v1.cri'.cni]
    bin_dir = '/usr/lib/cni'
    conf_dir = '/etc/cni/net.d'
  [plugins.'io.containerd.grpc.v1.cri'.containerd.runtimes.runc]
    runtime_type = 'io.containerd.runc.v2'
    options = {SystemdCgroup = true}
`

// cniText takes the network of the node's pods.
const cniText = `{"cniVersion": "0.4.0", "name": "lab", "plugins": [
  {"type": "bridge", "bridge": "cni0", "isGateway": true, "ipMasq": true, "hairpinMode": true,
   "ipam": {"type": "host-local", "ranges": [[{"subnet": "%s"}]], "routes": [{"dst": "0.0.0.0/0"}]}},
  {"type": "portmap", "capabilities": {"portMappings": true}}
]}
`
