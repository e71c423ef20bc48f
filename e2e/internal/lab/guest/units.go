package guest

import "github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"

// managerText and slowServiceText give an emulated guest on a busy host the time to boot. The second is a drop-in for
// every service, because some set a timeout or a watchdog of their own. The timeouts of a shutdown stay as they are.
const (
	managerText = `[Manager]
DefaultTimeoutStartSec=30min
DefaultDeviceTimeoutSec=30min
`
	slowServiceText = `[Service]
TimeoutStartSec=30min
WatchdogSec=0
`
)

// sliceText gives pods two thirds of a busy processor. kubelet weighs them by the number of processors. With
// only one, the periodic work of kubelet and containerd would leave the pods of a slow guest next to nothing.
const sliceText = `[Slice]
CPUWeight=20
`

// wantedText enables the units that come from no Debian package.
const wantedText = `[Unit]
Wants=lab.service tlshd.service kubelet.service kube-proxy.service
`

// commandServerUnit serves the host's commands. It starts first and is never stopped, so that
// a boot or a shutdown that hangs can be inspected for as long as the network is up.
const commandServerUnit = `[Unit]
Description=Command server of the lab
DefaultDependencies=no
StartLimitIntervalSec=0

[Service]
Environment=PATH=` + guestspec.SearchPath + ` HOME=/root LANG=C.UTF-8
ExecStart=` + guestspec.Program + ` ` + guestspec.Serve + `
Restart=always
KillMode=process
OOMPolicy=continue
TasksMax=infinity
`

// tlshdUnit takes the file that tlshd needs, and its command line.
const tlshdUnit = `[Unit]
Description=TLS handshakes of the kernel
ConditionPathExists=%s

[Service]
ExecStart=%s
Restart=always
`

// cheapRuntime spares an emulated CPU what Go's runtime does for latency:
// preemption by signals, and collection of a heap that is small anyway.
const cheapRuntime = "Environment=GODEBUG=asyncpreemptoff=1 GOGC=400\n"

// kubeletUnit takes the node's address and its labels.
const kubeletUnit = `[Unit]
Description=kubelet
Wants=network-online.target
After=network-online.target containerd.service
StartLimitIntervalSec=0

[Service]
` + cheapRuntime + `ExecStart=/opt/lab/bin/kubelet --config=` + kubeletConfig + ` --kubeconfig=` + kubeletKubeconfig + ` \
  --node-ip=%s --node-labels=%s --housekeeping-interval=60s --v=2
Restart=always
RestartSec=1
`

const proxyUnit = `[Unit]
Description=kube-proxy
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
` + cheapRuntime + `ExecStart=/opt/lab/bin/kube-proxy --config=` + proxyConfig + `
Restart=always
RestartSec=1
`
