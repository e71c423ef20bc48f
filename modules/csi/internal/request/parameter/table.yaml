# The parameters of a StorageClass. The driver reads this table, and `make generate` makes
# docs/reference/parameters.md of it. Fields: see Parameter in table.go.
- name: target-backend
  type: enum
  values: [[kernel, nvmet], [spdk], [zfs]]
  text: >-
    What the volume is: a partition or a logical volume of LVM, a logical volume of SPDK, or a zvol or dataset. Without it,
    `pool`, `type` and `transport: nfs` mean `zfs`; `spdk-core-mask` and `volume-manager: lvol` mean `spdk`;
    `volume-manager: lvm` and `lvm-thin` mean `kernel`; the default is `kernel`.
- name: volume-manager
  type: enum
  values: [[partition], [lvm, lvm-linear], [lvm-thin, lvmthin, lvm_thin, thin-lvm], [lvol]]
  backends: [kernel, spdk]
  text: >-
    How a drive is divided. With `kernel`: `partition`, the default; `lvm`, whose volumes expand into any free space of their drive; or
    `lvm-thin`, which adds snapshots and instant clones. See [LVM](../operations/lvm.md). With `spdk`, `partition` and `lvol`
    both mean its logical volumes.
- name: transport
  type: enum
  values: [[rdma, nvme-rdma], [tcp, nvme-tcp], [nfs, nfs4]]
  text: >-
    How nodes reach the volume; `nfs` makes it a dataset that many nodes can write. The default is
    `rdma`; in a class that chooses ZFS by `pool` or `type` alone it is `tcp`.
- name: csi.storage.k8s.io/fstype
  aliases: [fsType]
  type: word
  text: "`ext4`, the default, or `xfs`, for which a PVC is rounded up to 300 MiB. A copy defaults to its source's. A dataset ignores it, and may say `nfs`."
- name: allow-multi-writer
  type: boolean
  text: Allows raw block volumes that several nodes write at once (ReadWriteMany). One that has replicas or was migrated serves [two nodes at a time](../operations/virtual-machines.md).
- name: mkfs-options
  type: arguments
  text: Options of mkfs.ext4 or mkfs.xfs; see [mount and mkfs options](../operations/mount-options.md).
- name: check-filesystem
  type: boolean
  text: Checks the filesystem before a node mounts it. It is refused if it is still damaged after the [safe repairs](../operations/outages.md#repair-a-damaged-filesystem).

- name: authentication
  aliases: [auth]
  type: enum
  values: [[required, require, "true", "on", "yes"], [preferred, prefer, optional], ["off", "false", "no", none, disabled]]
  text: >-
    Whether node and target prove themselves to each other; see [authentication](../operations/authenticate.md). The
    default is the chart's `authentication`.
- name: tls
  type: boolean
  backends: [kernel, zfs]
  text: "Encrypts NVMe/TCP with TLS 1.3, and implies `transport: tcp` and `authentication: required`. Both nodes need tlshd."
- name: encrypted
  aliases: [luks]
  type: boolean
  text: >-
    Encrypts a block volume with LUKS2 on the node that uses it, with the passphrase in the class's node-stage Secret; see
    [encryption](../operations/encrypt.md).

- name: node-selector
  aliases: [storage-node-selector]
  type: text
  text: A label selector, such as `zone in (a,b)`, for the Kubernetes nodes that may store the volume; see [placement](../operations/placement.md).
- name: drive-selector
  aliases: [disk-selector, device-selector]
  type: text
  backends: [kernel, spdk]
  text: A label selector, such as `tier=fast`, for the drives. A drive has the labels of its NVMeDeviceClaim and its NVMeDevice.
- name: spread
  type: enum
  values: [[preferred, prefer, soft, best-effort, "true", "on", "yes"], [required, require, hard, strict], ["off", "false", "no", none, disabled]]
  text: Whether the volumes of one application's pods go to different failure domains; default `preferred`.
- name: spread-by-label
  aliases: [spread-by-labels, spread-by, spread-label]
  type: text
  text: >-
    Keys of labels, separated by commas. PVCs of a namespace with the same values belong to one application, and are spread. By
    default, those are the PVCs of one StatefulSet template.
- name: failure-domain
  aliases: [failure-domain-label, failure-domain-key, topology-key]
  type: text
  text: The key of a node label, such as `topology.kubernetes.io/zone`, whose values are the failure domains; by default each node is one.
- name: keep-together-by-label
  aliases: [keep-together-by-labels, keep-together-by]
  type: text
  text: Keys of labels, separated by commas. PVCs of a namespace with the same values get one pool or drive. A group snapshot within one ZFS pool pauses no writes.
- name: prefer-pod-node
  type: boolean
  text: "Prefers the node of the PVC's first pod. Needs `volumeBindingMode: WaitForFirstConsumer`."
- name: follow-pod-after
  type: seconds
  text: "How long a pod must have run on another storage node before the volume, or one of its replicas, is [migrated there](../operations/local-pods.md#let-the-volume-follow-its-pod); default never."
- name: move-to-expand
  type: boolean
  text: "A block volume that cannot expand in place is [migrated](../operations/migrate.md#expand-beyond-the-drive) to where it can."

- name: replicas
  aliases: [numberOfReplicas, repl]
  type: integer
  mutable: true
  text: "How many copies a block volume has, each in another failure domain: 1, the default, 2 or 3. See [Replicate a volume](../operations/replication.md)."
- name: min-current-replicas
  type: integer
  text: How many replicas must have a write before it is acknowledged; default 1. With fewer current replicas, I/O waits.
- name: replace-replica-after
  type: seconds
  text: How long a replica may be away before a new one takes its place; default 10m.

- name: ctrl-loss-tmo
  type: seconds
  text: How long the kernel tries to reconnect, -1 to 86400; -1, the default, is for ever. A class with replicas must keep the default.
- name: reconnect-delay
  type: seconds
  text: The time between two attempts, 1 to 3600; default 10.
- name: keep-alive-tmo
  type: seconds
  text: After how long without an answer a connection is lost, 1 to 3600; default the kernel's.
- name: fast-io-fail-tmo
  type: seconds
  text: After how long without a connection I/O fails, -1 to 86400 and not above `ctrl-loss-tmo`; -1, the default, is never. A class with replicas must keep the default.
- name: nr-io-queues
  type: integer
  text: Queues of a connection, 1 to 1024; default one for each CPU, up to 8. By default the connection to a replica over TCP has up to 4 more, for writes.
- name: queue-size
  type: integer
  text: Commands in a queue, 16 to 1024; default the kernel's.

- name: spdk-core-mask
  type: word
  backends: [spdk]
  text: Must equal the chart's `spdk.coreMask`, because all volumes of a node share one target.
- name: thin-provision
  type: boolean
  backends: [spdk, zfs]
  text: Allocates space when it is first written. The volume still counts with its whole size, unless its ZFS pool is overcommitted. SPDK ignores it on a drive that does not promise zeros after a discard.
- name: rw-ios-per-sec
  type: integer
  backends: [spdk]
  mutable: true
  text: Limits reads and writes per second, in steps of 1000; 0 is no limit.
- name: rw-mbytes-per-sec
  type: integer
  backends: [spdk]
  mutable: true
  text: Limits the MiB read and written per second; 0 is no limit.
- name: r-mbytes-per-sec
  type: integer
  mutable: true
  text: "[Limits](../operations/limit-io.md) the MiB read per second; 0 is no limit. Not for datasets."
- name: w-mbytes-per-sec
  type: integer
  mutable: true
  text: Limits the MiB written per second; 0 is no limit. Not for datasets.
- name: r-ios-per-sec
  aliases: [riops, read-iops]
  type: integer
  mutable: true
  text: Limits the reads per second, to 2 or more; 0 is no limit. Not for datasets.
- name: w-ios-per-sec
  aliases: [wiops, write-iops]
  type: integer
  mutable: true
  text: Limits the writes per second, to 2 or more; 0 is no limit. Not for datasets.

- name: pool
  type: text
  backends: [zfs]
  text: The name of the pools to place volumes on; default any.
- name: type
  type: enum
  values: [[block, zvol], [filesystem, dataset]]
  backends: [zfs]
  text: "A zvol over NVMe-oF, or a dataset over NFS; `filesystem` says the same as `transport: nfs`."
- name: blocksize
  aliases: [volblocksize]
  type: size
  backends: [zfs]
  text: The volblocksize of a zvol, a power of two from 512 to 128k.
- name: recordsize
  type: size
  backends: [zfs]
  text: The recordsize of a dataset, a power of two from 512 to 16M; default that of the pool.
- name: compression
  type: word
  values: [["on", "true", "yes"], ["off", "false", "no", none]]
  backends: [zfs]
  mutable: true
  text: A value of the ZFS property, such as `lz4`, `zstd-3` or `off`.
- name: encryption-secret
  type: text
  backends: [zfs]
  text: Has ZFS encrypt the volume. Names a Secret in the driver's namespace whose field `key` has 32 bytes.
- name: nfs-export-cidrs
  type: text
  backends: [zfs]
  text: The networks or addresses from which attached nodes may mount, separated by commas or blanks; default any.
- name: nfs-access-mode
  aliases: [nfsExportAccessMode]
  type: enum
  values: [[rw, read-write], [ro, read-only]]
  backends: [zfs]
  text: The default is `rw`.
- name: nfs-root-squash
  type: boolean
  backends: [zfs]
  text: "`false` lets root of a pod be root of the dataset, so that chown works and fsGroup changes files; default `true`."
