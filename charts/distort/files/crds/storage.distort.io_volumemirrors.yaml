---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: volumemirrors.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: VolumeMirror
    listKind: VolumeMirrorList
    plural: volumemirrors
    singular: volumemirror
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.annotations.storage\.distort\.io/requested-by
      name: Claim
      type: string
    - jsonPath: .status.current
      name: Current
      type: string
    - jsonPath: .status.conditions[?(@.type=="Replicated")].reason
      name: State
      type: string
    - jsonPath: .status.rebuild
      name: Rebuild
      type: string
    - jsonPath: .status.conditions[?(@.type=="Migrating")].reason
      name: Migration
      type: string
    - jsonPath: .status.holder.nodeID
      name: Holder
      type: string
    - jsonPath: .status.verdict.reason
      name: Broken
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.secondNode.nodeID
      name: Second Node
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Replicated")].message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          VolumeMirror is a volume that is replicated or was migrated. Its replicas are ordinary volumes, over which the pod's node
          mirrors in its kernel.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: VolumeMirrorSpec is written by distort-csi. An administrator
              may change replicas, backend, migration, verify and skipUnreadable.
            properties:
              authentication:
                description: Authentication is that of a node which rebuilds the volume
                  while no pod uses it, if the replicas name none.
                enum:
                - required
                - preferred
                - "off"
                type: string
              backend:
                description: Backend takes the place of the one that partition or
                  volume has. Replicas of any other backend are migrated.
                properties:
                  compression:
                    description: Compression is that of a Volume, for zfs.
                    maxLength: 16
                    type: string
                  name:
                    description: Name is that of a volume manager of the kernel target,
                      or spdk, or zfs.
                    enum:
                    - partition
                    - lvm
                    - lvm-thin
                    - spdk
                    - zfs
                    type: string
                  rateLimits:
                    description: RateLimits are those of an NVMePartition, for spdk.
                    properties:
                      readMiBps:
                        description: ReadMiBps are MiB read in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 0
                        type: integer
                      readWriteIOPS:
                        description: ReadWriteIOPS are reads and writes in a second,
                          a multiple of 1000.
                        format: int64
                        maximum: 1000000000
                        minimum: 0
                        multipleOf: 1000
                        type: integer
                      readWriteMiBps:
                        description: ReadWriteMiBps are MiB read and written in a
                          second.
                        format: int64
                        maximum: 1000000000
                        minimum: 0
                        type: integer
                      writeMiBps:
                        description: WriteMiBps are MiB written in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 0
                        type: integer
                    type: object
                  thin:
                    description: Thin is for spdk and zfs what the parameter thin-provision
                      is.
                    type: boolean
                required:
                - name
                type: object
              initialReplicas:
                description: InitialReplicas is how many it is created with, if the
                  storage nodes for the others are down then.
                format: int32
                maximum: 3
                minimum: 1
                type: integer
              migration:
                description: Migration asks for one replica to be migrated. Removing
                  it cancels that, unless the copy is current already.
                properties:
                  replica:
                    description: Replica is the name of the one that is to be replaced.
                    maxLength: 253
                    minLength: 1
                    type: string
                  to:
                    description: To is a storage node, the serial number of a drive
                      or the GUID of a pool. Absent means any other drive or pool.
                    maxLength: 253
                    type: string
                required:
                - replica
                type: object
              minCurrentReplicas:
                default: 1
                description: MinCurrentReplicas is how many must have a write before
                  it is acknowledged.
                format: int32
                minimum: 1
                type: integer
              origin:
                description: |-
                  Origin is the handle of a volume of the same name that was created without a mirror. It becomes the first
                  replica, and its handle then stands for the mirror, so its PersistentVolume stays as it is.
                maxLength: 128
                type: string
              partition:
                description: Partition is the spec of each replica on a drive. Only
                  the first replica gets its source.
                properties:
                  accessMode:
                    description: AccessMode is who may use the volume at once.
                    enum:
                    - ReadWriteOnce
                    - ReadWriteOncePod
                    - ReadOnlyMany
                    - ReadWriteMany
                    type: string
                  accessType:
                    description: AccessType is how a pod sees the volume.
                    enum:
                    - mount
                    - block
                    type: string
                  claimRef:
                    description: ClaimRef is the claim by which the drive may be used.
                    properties:
                      name:
                        description: Name is the object's name.
                        maxLength: 253
                        minLength: 1
                        type: string
                      namespace:
                        description: Namespace is the object's namespace.
                        maxLength: 63
                        minLength: 1
                        type: string
                      uid:
                        description: |-
                          UID is the object's identity: a recreated object of the same name is
                          another one.
                        maxLength: 36
                        minLength: 1
                        type: string
                    required:
                    - name
                    - namespace
                    - uid
                    type: object
                  filesystem:
                    description: Filesystem is made once, for accessType mount.
                    enum:
                    - ext4
                    - xfs
                    type: string
                  ioLimits:
                    description: IOLimits of the volume's pods. They may change while
                      it is in use. Those of a replica mean nothing.
                    properties:
                      readIOPS:
                        description: ReadIOPS are reads in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 2
                        type: integer
                      readMiBps:
                        description: ReadMiBps are MiB read in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 1
                        type: integer
                      writeIOPS:
                        description: WriteIOPS are writes in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 2
                        type: integer
                      writeMiBps:
                        description: WriteMiBps are MiB written in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 1
                        type: integer
                    type: object
                  movedFrom:
                    description: |-
                      MovedFrom is the former nodeName, which changes only together with this field. Written by
                      `kubectl distort move`.
                    maxLength: 253
                    type: string
                  nodeName:
                    description: |-
                      NodeName is the storage node. Set once by distort-manager, together with
                      ParentDeviceSerialNumber and ClaimRef.
                    maxLength: 253
                    minLength: 1
                    type: string
                  parentDeviceSerialNumber:
                    description: ParentDeviceSerialNumber is the drive.
                    maxLength: 20
                    minLength: 1
                    type: string
                  placement:
                    description: Placement has the rules of the volume's class for
                      where it goes.
                    properties:
                      driveSelector:
                        description: |-
                          DriveSelector is the same for drives. A drive has the labels of its NVMeDevice and of its
                          NVMeDeviceClaim.
                        maxLength: 4096
                        type: string
                      failureDomain:
                        description: |-
                          FailureDomain is the node label whose values are the failure domains; absent means that
                          each node is one.
                        maxLength: 317
                        type: string
                      followPodAfterSeconds:
                        description: |-
                          FollowPodAfterSeconds is how long pods must have used the volume on another storage node before the volume, or
                          one of its replicas, is migrated there. Absent means never.
                        format: int32
                        minimum: 1
                        type: integer
                      moveToExpand:
                        description: MoveToExpand lets a volume that cannot expand
                          in place be migrated to where it can.
                        type: boolean
                      nodeSelector:
                        description: |-
                          NodeSelector is a label selector, as kubectl takes it, for the Kubernetes nodes that may
                          store the volume.
                        maxLength: 4096
                        type: string
                      preferredNode:
                        description: PreferredNode is the node of the claim's first
                          pod, if the volume should be stored there.
                        maxLength: 253
                        type: string
                      spread:
                        description: Spread is how the volume is kept apart from its
                          siblings; absent means preferred.
                        enum:
                        - preferred
                        - required
                        - "off"
                        type: string
                      spreadGroup:
                        description: |-
                          SpreadGroup is the same for all siblings. Without it, the siblings are the volumes whose
                          claims are named as those of one StatefulSet template.
                        maxLength: 4096
                        type: string
                      togetherGroup:
                        description: TogetherGroup is the same for all volumes that
                          must be on one drive or pool.
                        maxLength: 4096
                        type: string
                    type: object
                  rateLimits:
                    description: RateLimits of a logical volume. They may change while
                      it is in use.
                    properties:
                      readMiBps:
                        description: ReadMiBps are MiB read in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 0
                        type: integer
                      readWriteIOPS:
                        description: ReadWriteIOPS are reads and writes in a second,
                          a multiple of 1000.
                        format: int64
                        maximum: 1000000000
                        minimum: 0
                        multipleOf: 1000
                        type: integer
                      readWriteMiBps:
                        description: ReadWriteMiBps are MiB read and written in a
                          second.
                        format: int64
                        maximum: 1000000000
                        minimum: 0
                        type: integer
                      writeMiBps:
                        description: WriteMiBps are MiB written in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 0
                        type: integer
                    type: object
                  requestFingerprint:
                    description: |-
                      RequestFingerprint distinguishes a retry of the request from another one
                      (handle.Fingerprint).
                    maxLength: 64
                    pattern: ^[0-9a-f]{64}$
                    type: string
                  security:
                    description: Security is how the volume is protected on the fabric
                      and at rest.
                    properties:
                      authentication:
                        description: Authentication of its attachments; absent means
                          the driver's default at the time of each.
                        enum:
                        - required
                        - preferred
                        - "off"
                        type: string
                      encrypted:
                        description: |-
                          Encrypted has the node that uses the volume encrypt it with LUKS2. The sizes in the object then include
                          16 MiB for the header.
                        type: boolean
                      tls:
                        description: TLS encrypts its connections over TCP.
                        type: boolean
                    type: object
                    x-kubernetes-validations:
                    - message: tls needs authentication required
                      rule: '!has(self.tls) || !self.tls || (has(self.authentication)
                        && self.authentication == ''required'')'
                  size:
                    description: |-
                      Size in bytes, a multiple of 4 MiB. It may grow; a growth that was not
                      possible is withdrawn by setting it back, at most to
                      status.allocatedCapacity.
                    format: int64
                    minimum: 4194304
                    multipleOf: 4194304
                    type: integer
                  source:
                    description: Source is what the volume is a copy of.
                    properties:
                      snapshot:
                        description: Snapshot to restore.
                        properties:
                          name:
                            description: Name is the Snapshot's name.
                            maxLength: 253
                            minLength: 1
                            type: string
                          uid:
                            description: UID is the Snapshot's identity.
                            maxLength: 36
                            minLength: 1
                            type: string
                        required:
                        - name
                        - uid
                        type: object
                      volume:
                        description: Volume to clone.
                        properties:
                          kind:
                            description: Kind is the kind of the object.
                            enum:
                            - NVMePartition
                            - Volume
                            - SharedVolume
                            type: string
                          name:
                            description: Name is the object's name.
                            maxLength: 253
                            minLength: 1
                            type: string
                          namespace:
                            description: Namespace is the object's namespace; a Volume
                              has none.
                            maxLength: 63
                            minLength: 1
                            type: string
                          uid:
                            description: UID is the object's identity.
                            maxLength: 36
                            minLength: 1
                            type: string
                        required:
                        - kind
                        - name
                        - uid
                        type: object
                        x-kubernetes-validations:
                        - message: kind must be NVMePartition or Volume
                          rule: self.kind != 'SharedVolume'
                        - message: namespace must be set for an NVMePartition and
                            absent for a Volume, which has cluster scope
                          rule: (self.kind == 'NVMePartition') == has(self.__namespace__)
                    type: object
                    x-kubernetes-validations:
                    - message: exactly one of snapshot and volume must be set
                      rule: has(self.snapshot) != has(self.volume)
                  targetBackend:
                    description: TargetBackend exports the partition.
                    enum:
                    - kernel
                    - spdk
                    type: string
                  targetOptions:
                    description: TargetOptions are options of the backend.
                    properties:
                      spdkCoreMask:
                        description: SPDKCoreMask is the core mask that SPDK's reactors
                          run on, such as 0x3.
                        pattern: ^0x[0-9a-fA-F]{1,32}$
                        type: string
                      thin:
                        description: |-
                          Thin has a logical volume take its clusters when they are first written. It counts
                          with its whole size all the same.
                        type: boolean
                    type: object
                  topology:
                    description: Topology says from where the volume must be reachable.
                    properties:
                      all:
                        description: |-
                          All are domains of which each must reach the volume. distort-manager gives a later replica
                          those of its PersistentVolume.
                        items:
                          description: DomainName is the value of a network domain,
                            in the grammar of label values.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      preferred:
                        description: Preferred ranks domains inside Requisite, best
                          first.
                        items:
                          description: DomainName is the value of a network domain,
                            in the grammar of label values.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      requisite:
                        description: |-
                          Requisite are the domains of which one must reach the volume; empty means
                          any.
                        items:
                          description: DomainName is the value of a network domain,
                            in the grammar of label values.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  transport:
                    description: Transport of the export.
                    enum:
                    - rdma
                    - tcp
                    type: string
                  volumeManager:
                    default: partition
                    description: VolumeManager creates the backing volume.
                    enum:
                    - partition
                    - lvm
                    - lvm-thin
                    type: string
                required:
                - accessMode
                - accessType
                - requestFingerprint
                - size
                - targetBackend
                - transport
                type: object
                x-kubernetes-validations:
                - message: targetBackend is immutable
                  rule: self.targetBackend == oldSelf.targetBackend
                - message: volumeManager is immutable
                  rule: self.volumeManager == oldSelf.volumeManager
                - message: transport is immutable
                  rule: self.transport == oldSelf.transport
                - message: targetOptions is immutable
                  rule: has(self.targetOptions) == has(oldSelf.targetOptions) && (!has(self.targetOptions)
                    || self.targetOptions == oldSelf.targetOptions)
                - message: accessMode is immutable
                  rule: self.accessMode == oldSelf.accessMode
                - message: accessType is immutable
                  rule: self.accessType == oldSelf.accessType
                - message: filesystem is immutable
                  rule: has(self.filesystem) == has(oldSelf.filesystem) && (!has(self.filesystem)
                    || self.filesystem == oldSelf.filesystem)
                - message: requestFingerprint is immutable
                  rule: self.requestFingerprint == oldSelf.requestFingerprint
                - message: topology is immutable
                  rule: has(self.topology) == has(oldSelf.topology) && (!has(self.topology)
                    || self.topology == oldSelf.topology)
                - message: source is immutable
                  rule: has(self.source) == has(oldSelf.source) && (!has(self.source)
                    || self.source == oldSelf.source)
                - message: nodeName, parentDeviceSerialNumber and claimRef are set
                    together
                  rule: has(self.nodeName) == has(self.parentDeviceSerialNumber) &&
                    has(self.nodeName) == has(self.claimRef)
                - message: nodeName, parentDeviceSerialNumber and claimRef are immutable
                    once set
                  rule: '!has(oldSelf.nodeName) || (has(self.nodeName) && (self.nodeName
                    == oldSelf.nodeName || has(self.movedFrom) && self.movedFrom ==
                    oldSelf.nodeName) && self.parentDeviceSerialNumber == oldSelf.parentDeviceSerialNumber
                    && self.claimRef == oldSelf.claimRef)'
                - message: filesystem must be set for accessType mount and absent
                    for block
                  rule: (self.accessType == 'mount') == has(self.filesystem)
                - message: 'accessMode ReadWriteMany needs accessType block: a filesystem
                    has one writer'
                  rule: self.accessMode != 'ReadWriteMany' || self.accessType == 'block'
                - message: targetOptions.spdkCoreMask needs targetBackend spdk
                  rule: '!has(self.targetOptions) || !has(self.targetOptions.spdkCoreMask)
                    || self.targetBackend == ''spdk'''
                - message: targetOptions.thin needs targetBackend spdk
                  rule: '!has(self.targetOptions) || !has(self.targetOptions.thin)
                    || self.targetBackend == ''spdk'''
                - message: rateLimits needs targetBackend spdk
                  rule: '!has(self.rateLimits) || self.targetBackend == ''spdk'''
                - message: volumeManager lvm and lvm-thin need targetBackend kernel
                  rule: self.volumeManager == 'partition' || self.targetBackend ==
                    'kernel'
                - message: security is immutable
                  rule: has(self.security) == has(oldSelf.security) && (!has(self.security)
                    || self.security == oldSelf.security)
                - message: security.tls needs transport tcp and targetBackend kernel
                  rule: '!has(self.security) || !has(self.security.tls) || !self.security.tls
                    || (self.transport == ''tcp'' && self.targetBackend == ''kernel'')'
              replaceAfterSeconds:
                default: 600
                description: ReplaceAfterSeconds is how long a replica may be away
                  before another one takes its place.
                format: int32
                minimum: 1
                type: integer
              replicas:
                description: Replicas is how many the volume should have.
                format: int32
                maximum: 3
                minimum: 1
                type: integer
              seed:
                description: |-
                  Seed is set if no replica can be a clone of the source, because the source has no snapshots or another backend, or its
                  drive or pool cannot take the volume.
                properties:
                  backend:
                    description: Backend is that of the source.
                    enum:
                    - partition
                    - lvm
                    - lvm-thin
                    - spdk
                    - zfs
                    type: string
                  encryption:
                    description: Encryption is that of a source which ZFS encrypts.
                    properties:
                      secretName:
                        description: |-
                          SecretName names a Secret in the driver's namespace whose field "key" has the 32
                          bytes of the key. distort-agent reads it when ZFS needs it.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    required:
                    - secretName
                    type: object
                  size:
                    description: Size of the source in bytes.
                    format: int64
                    minimum: 1
                    type: integer
                  volume:
                    description: Volume is the handle of a source that has no snapshots.
                      Its own VolumeMirror writes the first replica of this one.
                    maxLength: 128
                    type: string
                required:
                - backend
                - size
                type: object
              skipUnreadable:
                description: SkipUnreadable is the ID of unreadable data without which
                  a rebuild may finish. Written by `kubectl distort skip-unreadable`.
                maxLength: 64
                type: string
              verify:
                description: |-
                  Verify asks for a comparison of the current replicas, once for each new value. Written by `kubectl distort verify`,
                  and by distort-manager for its schedule.
                maxLength: 64
                type: string
              volume:
                description: Volume is the same for replicas on pools.
                properties:
                  accessMode:
                    description: AccessMode is who may use the volume at once; absent
                      means ReadWriteOnce.
                    enum:
                    - ReadWriteOnce
                    - ReadWriteOncePod
                    - ReadOnlyMany
                    - ReadWriteMany
                    type: string
                  adopts:
                    description: Adopts is what an imported volume stands for.
                    properties:
                      dataset:
                        description: Dataset is the one that was there.
                        maxLength: 200
                        pattern: ^[A-Za-z0-9][A-Za-z0-9_.:-]*(/[A-Za-z0-9][A-Za-z0-9_.:-]*)*$
                        type: string
                      importName:
                        description: ImportName is the VolumeImport that asks for
                          it.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - dataset
                    - importName
                    type: object
                  capacity:
                    description: |-
                      Capacity in bytes, a multiple of 4 MiB; 0 for an imported volume, which stays as
                      large as it is. It may grow; a growth that was not possible is withdrawn by setting
                      it back, at most to status.actualCapacity.
                    format: int64
                    minimum: 0
                    type: integer
                  compression:
                    description: |-
                      Compression is the ZFS property of that name; absent leaves it to the pool. It may
                      change, and then holds for what is written from then on.
                    maxLength: 16
                    pattern: ^(on|off|lz4|lzjb|zle|gzip(-[1-9])?|zstd(-([1-9]|1[0-9]))?|zstd-fast(-([1-9]|10|20|30|40|50|60|70|80|90|100|500|1000))?)$
                    type: string
                  deletionPolicy:
                    description: DeletionPolicy reports what becomes of the data.
                    enum:
                    - Delete
                    - Retain
                    type: string
                  encryption:
                    description: Encryption names the key of a volume that ZFS encrypts.
                    properties:
                      secretName:
                        description: |-
                          SecretName names a Secret in the driver's namespace whose field "key" has the 32
                          bytes of the key. distort-agent reads it when ZFS needs it.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    required:
                    - secretName
                    type: object
                  fsType:
                    description: FSType is the filesystem on a block volume; absent
                      for a raw one.
                    enum:
                    - ext4
                    - xfs
                    type: string
                  ioLimits:
                    description: IOLimits of the volume's pods. They may change while
                      it is in use. Those of a replica mean nothing.
                    properties:
                      readIOPS:
                        description: ReadIOPS are reads in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 2
                        type: integer
                      readMiBps:
                        description: ReadMiBps are MiB read in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 1
                        type: integer
                      writeIOPS:
                        description: WriteIOPS are writes in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 2
                        type: integer
                      writeMiBps:
                        description: WriteMiBps are MiB written in a second.
                        format: int64
                        maximum: 1000000000
                        minimum: 1
                        type: integer
                    type: object
                  movedFrom:
                    description: |-
                      MovedFrom is the former ownerNode, which changes only together with this field. Written by
                      `kubectl distort move`.
                    maxLength: 253
                    type: string
                  networkDomain:
                    description: NetworkDomain is that of the first owner.
                    maxLength: 63
                    minLength: 1
                    pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                    type: string
                  nfsExport:
                    description: NFSExport says who may mount a volume of type filesystem.
                    properties:
                      accessMode:
                        default: rw
                        description: AccessMode of the export.
                        enum:
                        - ro
                        - rw
                        type: string
                      cidrs:
                        description: |-
                          CIDRs are the networks from which nodes may mount. The dataset is exported to the
                          addresses that its attached nodes have in them, and to no others.
                        items:
                          maxLength: 49
                          type: string
                          x-kubernetes-validations:
                          - message: must be an IPv4 or IPv6 network such as 10.0.0.0/24
                            rule: isCIDR(self)
                        maxItems: 64
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                      rootSquash:
                        default: true
                        description: RootSquash maps a client's root to nobody.
                        type: boolean
                    required:
                    - cidrs
                    type: object
                  ownerNode:
                    description: |-
                      OwnerNode is the StorageNode. Set once by placement, together with PoolGUID
                      and NetworkDomain.
                    maxLength: 253
                    minLength: 1
                    type: string
                  placement:
                    description: Placement has the rules of the volume's class for
                      where it goes.
                    properties:
                      driveSelector:
                        description: |-
                          DriveSelector is the same for drives. A drive has the labels of its NVMeDevice and of its
                          NVMeDeviceClaim.
                        maxLength: 4096
                        type: string
                      failureDomain:
                        description: |-
                          FailureDomain is the node label whose values are the failure domains; absent means that
                          each node is one.
                        maxLength: 317
                        type: string
                      followPodAfterSeconds:
                        description: |-
                          FollowPodAfterSeconds is how long pods must have used the volume on another storage node before the volume, or
                          one of its replicas, is migrated there. Absent means never.
                        format: int32
                        minimum: 1
                        type: integer
                      moveToExpand:
                        description: MoveToExpand lets a volume that cannot expand
                          in place be migrated to where it can.
                        type: boolean
                      nodeSelector:
                        description: |-
                          NodeSelector is a label selector, as kubectl takes it, for the Kubernetes nodes that may
                          store the volume.
                        maxLength: 4096
                        type: string
                      preferredNode:
                        description: PreferredNode is the node of the claim's first
                          pod, if the volume should be stored there.
                        maxLength: 253
                        type: string
                      spread:
                        description: Spread is how the volume is kept apart from its
                          siblings; absent means preferred.
                        enum:
                        - preferred
                        - required
                        - "off"
                        type: string
                      spreadGroup:
                        description: |-
                          SpreadGroup is the same for all siblings. Without it, the siblings are the volumes whose
                          claims are named as those of one StatefulSet template.
                        maxLength: 4096
                        type: string
                      togetherGroup:
                        description: TogetherGroup is the same for all volumes that
                          must be on one drive or pool.
                        maxLength: 4096
                        type: string
                    type: object
                  pool:
                    description: |-
                      Pool is the name that the pool must have on which the volume is placed; absent
                      means any.
                    maxLength: 128
                    pattern: ^[A-Za-z][A-Za-z0-9_.:-]*$
                    type: string
                  poolGUID:
                    description: PoolGUID is the pool.
                    maxLength: 20
                    minLength: 1
                    pattern: ^[1-9][0-9]{0,19}$
                    type: string
                  provenance:
                    description: Provenance reports how the volume came to be known.
                    enum:
                    - Dynamic
                    - Imported
                    type: string
                  recordSize:
                    description: |-
                      RecordSize of the dataset in bytes, a power of two from 512 to 16 MiB; absent leaves
                      it to the pool.
                    enum:
                    - 512
                    - 1024
                    - 2048
                    - 4096
                    - 8192
                    - 16384
                    - 32768
                    - 65536
                    - 131072
                    - 262144
                    - 524288
                    - 1048576
                    - 2097152
                    - 4194304
                    - 8388608
                    - 16777216
                    format: int32
                    type: integer
                  requestFingerprint:
                    description: RequestFingerprint distinguishes a retry of the request
                      from another one.
                    maxLength: 64
                    pattern: ^[0-9a-f]{64}$
                    type: string
                  security:
                    description: Security is how the volume is protected on the fabric
                      and at rest.
                    properties:
                      authentication:
                        description: Authentication of its attachments; absent means
                          the driver's default at the time of each.
                        enum:
                        - required
                        - preferred
                        - "off"
                        type: string
                      encrypted:
                        description: |-
                          Encrypted has the node that uses the volume encrypt it with LUKS2. The sizes in the object then include
                          16 MiB for the header.
                        type: boolean
                      tls:
                        description: TLS encrypts its connections over TCP.
                        type: boolean
                    type: object
                    x-kubernetes-validations:
                    - message: tls needs authentication required
                      rule: '!has(self.tls) || !self.tls || (has(self.authentication)
                        && self.authentication == ''required'')'
                  sourceSnapshot:
                    description: SourceSnapshot is what the volume is restored from.
                    properties:
                      name:
                        description: Name is the Snapshot's name.
                        maxLength: 253
                        minLength: 1
                        type: string
                      uid:
                        description: UID is the Snapshot's identity.
                        maxLength: 36
                        minLength: 1
                        type: string
                    required:
                    - name
                    - uid
                    type: object
                  sourceVolume:
                    description: SourceVolume is what the volume is cloned from.
                    properties:
                      kind:
                        description: Kind is the kind of the object.
                        enum:
                        - NVMePartition
                        - Volume
                        - SharedVolume
                        type: string
                      name:
                        description: Name is the object's name.
                        maxLength: 253
                        minLength: 1
                        type: string
                      namespace:
                        description: Namespace is the object's namespace; a Volume
                          has none.
                        maxLength: 63
                        minLength: 1
                        type: string
                      uid:
                        description: UID is the object's identity.
                        maxLength: 36
                        minLength: 1
                        type: string
                    required:
                    - kind
                    - name
                    - uid
                    type: object
                    x-kubernetes-validations:
                    - message: kind must be NVMePartition or Volume
                      rule: self.kind != 'SharedVolume'
                    - message: namespace must be set for an NVMePartition and absent
                        for a Volume, which has cluster scope
                      rule: (self.kind == 'NVMePartition') == has(self.__namespace__)
                  thin:
                    description: |-
                      Thin volumes reserve no space in ZFS. They count against their pool by the
                      overcommitRatio of its StorageNode.
                    type: boolean
                  topology:
                    description: Topology says from where the volume must be reachable.
                    properties:
                      all:
                        description: |-
                          All are domains of which each must reach the volume. distort-manager gives a later replica
                          those of its PersistentVolume.
                        items:
                          description: DomainName is the value of a network domain,
                            in the grammar of label values.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      preferred:
                        description: Preferred ranks domains inside Requisite, best
                          first.
                        items:
                          description: DomainName is the value of a network domain,
                            in the grammar of label values.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      requisite:
                        description: |-
                          Requisite are the domains of which one must reach the volume; empty means
                          any.
                        items:
                          description: DomainName is the value of a network domain,
                            in the grammar of label values.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  transport:
                    description: Transport of the export.
                    enum:
                    - nfs
                    - nvme-tcp
                    - nvme-rdma
                    type: string
                  type:
                    description: Type of the volume.
                    enum:
                    - block
                    - filesystem
                    type: string
                  volBlockSize:
                    description: VolBlockSize of the zvol in bytes, a power of two
                      from 512 to 128 KiB.
                    enum:
                    - 512
                    - 1024
                    - 2048
                    - 4096
                    - 8192
                    - 16384
                    - 32768
                    - 65536
                    - 131072
                    format: int32
                    type: integer
                required:
                - capacity
                - deletionPolicy
                - provenance
                - transport
                - type
                type: object
                x-kubernetes-validations:
                - message: type is immutable
                  rule: self.type == oldSelf.type
                - message: transport is immutable
                  rule: self.transport == oldSelf.transport
                - message: fsType is immutable
                  rule: has(self.fsType) == has(oldSelf.fsType) && (!has(self.fsType)
                    || self.fsType == oldSelf.fsType)
                - message: volBlockSize is immutable
                  rule: has(self.volBlockSize) == has(oldSelf.volBlockSize) && (!has(self.volBlockSize)
                    || self.volBlockSize == oldSelf.volBlockSize)
                - message: recordSize is immutable
                  rule: has(self.recordSize) == has(oldSelf.recordSize) && (!has(self.recordSize)
                    || self.recordSize == oldSelf.recordSize)
                - message: recordSize needs type filesystem
                  rule: self.type == 'filesystem' || !has(self.recordSize)
                - message: thin is immutable
                  rule: (has(self.thin) && self.thin) == (has(oldSelf.thin) && oldSelf.thin)
                - message: provenance is immutable
                  rule: self.provenance == oldSelf.provenance
                - message: sourceSnapshot is immutable
                  rule: has(self.sourceSnapshot) == has(oldSelf.sourceSnapshot) &&
                    (!has(self.sourceSnapshot) || self.sourceSnapshot == oldSelf.sourceSnapshot)
                - message: sourceVolume is immutable
                  rule: has(self.sourceVolume) == has(oldSelf.sourceVolume) && (!has(self.sourceVolume)
                    || self.sourceVolume == oldSelf.sourceVolume)
                - message: topology is immutable
                  rule: has(self.topology) == has(oldSelf.topology) && (!has(self.topology)
                    || self.topology == oldSelf.topology)
                - message: requestFingerprint is immutable
                  rule: has(self.requestFingerprint) == has(oldSelf.requestFingerprint)
                    && (!has(self.requestFingerprint) || self.requestFingerprint ==
                    oldSelf.requestFingerprint)
                - message: ownerNode, poolGUID and networkDomain are set together
                  rule: has(self.ownerNode) == has(self.poolGUID) && has(self.ownerNode)
                    == has(self.networkDomain)
                - message: ownerNode, poolGUID and networkDomain are immutable once
                    set
                  rule: '!has(oldSelf.ownerNode) || (has(self.ownerNode) && (self.ownerNode
                    == oldSelf.ownerNode || has(self.movedFrom) && self.movedFrom
                    == oldSelf.ownerNode) && self.poolGUID == oldSelf.poolGUID &&
                    self.networkDomain == oldSelf.networkDomain)'
                - message: type filesystem needs transport nfs, and type block needs
                    nvme-tcp or nvme-rdma
                  rule: (self.type == 'filesystem') == (self.transport == 'nfs')
                - message: nfsExport must be set for type filesystem and absent for
                    block
                  rule: (self.type == 'filesystem') == has(self.nfsExport)
                - message: fsType and volBlockSize need type block
                  rule: self.type == 'block' || (!has(self.fsType) && !has(self.volBlockSize))
                - message: accessMode is immutable
                  rule: has(self.accessMode) == has(oldSelf.accessMode) && (!has(self.accessMode)
                    || self.accessMode == oldSelf.accessMode)
                - message: 'accessMode ReadWriteMany of a block volume needs no fsType:
                    a filesystem on a block device has one writer'
                  rule: '!has(self.accessMode) || self.accessMode != ''ReadWriteMany''
                    || self.type == ''filesystem'' || !has(self.fsType)'
                - message: at most one of sourceSnapshot and sourceVolume may be set
                  rule: '!has(self.sourceSnapshot) || !has(self.sourceVolume)'
                - message: requestFingerprint must be set for provenance Dynamic and
                    absent for Imported
                  rule: (self.provenance == 'Dynamic') == has(self.requestFingerprint)
                - message: pool is immutable
                  rule: has(self.pool) == has(oldSelf.pool) && (!has(self.pool) ||
                    self.pool == oldSelf.pool)
                - message: encryption is immutable
                  rule: has(self.encryption) == has(oldSelf.encryption) && (!has(self.encryption)
                    || self.encryption == oldSelf.encryption)
                - message: adopts is immutable
                  rule: has(self.adopts) == has(oldSelf.adopts) && (!has(self.adopts)
                    || self.adopts == oldSelf.adopts)
                - message: provenance Imported needs adopts and capacity 0, and Dynamic
                    neither
                  rule: (self.provenance == 'Imported') == has(self.adopts) && has(self.adopts)
                    == (self.capacity == 0)
                - message: security is immutable
                  rule: has(self.security) == has(oldSelf.security) && (!has(self.security)
                    || self.security == oldSelf.security)
                - message: security needs type block
                  rule: '!has(self.security) || self.type == ''block'''
                - message: ioLimits needs type block
                  rule: '!has(self.ioLimits) || self.type == ''block'''
                - message: security.tls needs transport nvme-tcp
                  rule: '!has(self.security) || !has(self.security.tls) || !self.security.tls
                    || self.transport == ''nvme-tcp'''
            required:
            - replicas
            type: object
            x-kubernetes-validations:
            - message: exactly one of partition and volume must be set
              rule: has(self.partition) != has(self.volume)
            - message: the kind of the replicas is immutable
              rule: has(self.partition) == has(oldSelf.partition)
            - message: minCurrentReplicas is immutable
              rule: self.minCurrentReplicas == oldSelf.minCurrentReplicas
            - message: origin is immutable
              rule: has(self.origin) == has(oldSelf.origin) && (!has(self.origin)
                || self.origin == oldSelf.origin)
            - message: a volume that ZFS encrypts cannot get another backend, which
                would store it in plain text
              rule: '!has(self.backend) || self.backend.name == ''zfs'' || !has(self.volume)
                || !has(self.volume.encryption)'
            - message: minCurrentReplicas must not be above replicas
              rule: self.minCurrentReplicas <= self.replicas
            - message: seed is immutable
              rule: has(self.seed) == has(oldSelf.seed) && (!has(self.seed) || self.seed
                == oldSelf.seed)
          status:
            description: |-
              VolumeMirrorStatus is written by distort-manager, distort-csi and the holder, each under the resourceVersion
              that it has decided with. That orders the loss of a replica against a change of the holder.
            properties:
              checkpoint:
                description: Checkpoint is the last one. Written by the holder. Without
                  it, replicas are compared as a whole after a holder's crash.
                properties:
                  behind:
                    additionalProperties:
                      type: string
                    description: |-
                      Behind maps the name of a replica that was flushed and given up in order to that of one which went on.
                      The two differ only where the second was written, so the first needs no counters.
                    maxProperties: 16
                    type: object
                  busy:
                    description: Busy are the ranges that had requests in flight.
                      They are always compared.
                    items:
                      description: ByteRange is a part of a volume.
                      properties:
                        length:
                          description: Length in bytes.
                          format: int64
                          minimum: 1
                          type: integer
                        offset:
                          description: Offset of its first byte.
                          format: int64
                          minimum: 0
                          type: integer
                      required:
                      - length
                      - offset
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  id:
                    description: ID names the counters on the storage nodes. It begins
                      with the ID of the holder that has taken it.
                    maxLength: 64
                    type: string
                  replicas:
                    description: Replicas are the names of those whose writes are
                      counted.
                    items:
                      maxLength: 253
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - id
                - replicas
                type: object
              compression:
                description: Compression is what was last read back from the replicas.
                type: string
              conditions:
                description: |-
                  Conditions are Replicated, Migrating and Verified; and Placed, Provisioned, Exported, Resized, Modified and AccessReady as far as
                  they sum up those of the replicas and their attachments.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              current:
                description: Current is how many replicas are current, of how many,
                  such as "2/3".
                type: string
              filesystem:
                description: Filesystem is the format record. distort-manager copies
                  it to the replicas, for their snapshots.
                properties:
                  formatStartedAt:
                    description: FormatStartedAt is when mkfs was about to run.
                    format: date-time
                    type: string
                  formattedAt:
                    description: FormattedAt is when the filesystem was read back
                      after mkfs.
                    format: date-time
                    type: string
                  recoveredAt:
                    description: |-
                      RecoveredAt is when the first node that reads a ReadOnlyMany volume had
                      replayed its journal, after which no node writes to it. Other volumes have
                      none.
                    format: date-time
                    type: string
                  type:
                    description: Type of the filesystem.
                    enum:
                    - ext4
                    - xfs
                    type: string
                  uuid:
                    description: UUID that the filesystem is made with, identity.FilesystemUUID.
                    maxLength: 36
                    type: string
                required:
                - type
                - uuid
                type: object
              holder:
                description: Holder is absent while no node has the volume.
                properties:
                  authentication:
                    description: Authentication is that of its attachments.
                    enum:
                    - required
                    - preferred
                    - "off"
                    type: string
                  hostPublicKey:
                    description: HostPublicKey is what the node had published when
                      it became the holder.
                    maxLength: 44
                    pattern: ^[A-Za-z0-9+/]{43}=$
                    type: string
                  id:
                    description: ID is different each time that a node gets the volume.
                      It stays when holder and second node change places.
                    maxLength: 36
                    minLength: 1
                    type: string
                  nodeID:
                    description: NodeID is its CSI node ID.
                    maxLength: 253
                    minLength: 1
                    type: string
                  published:
                    description: |-
                      Published is true if the node has the volume for its pods. Otherwise it only rebuilds or verifies
                      replicas, and yields to a pod at once.
                    type: boolean
                  releasing:
                    description: Releasing is true while the node is being fenced.
                      It can record nothing any more.
                    type: boolean
                  yields:
                    description: Yields is true for a holder that becomes the second
                      node when it is released.
                    type: boolean
                required:
                - id
                - nodeID
                type: object
              lastStageFailure:
                description: LastStageFailure is written by the holder. distort-manager
                  repeats it as an event on the claim.
                properties:
                  message:
                    description: Message is the cause.
                    maxLength: 512
                    type: string
                  time:
                    description: Time is when the node noticed it.
                    format: date-time
                    type: string
                required:
                - message
                - time
                type: object
              lastStageWarning:
                description: LastStageWarning is written by the holder. distort-manager
                  repeats it as an event on the claim.
                properties:
                  message:
                    description: Message names the risk, and says what to do.
                    maxLength: 512
                    type: string
                  time:
                    description: Time is when the node noticed it.
                    format: date-time
                    type: string
                required:
                - message
                - time
                type: object
              lostCaches:
                description: |-
                  LostCaches counts how often a ReadWriteMany volume was opened without writes that had not been flushed. A second node fails
                  its I/O when that has happened since it staged the volume. Written by the holder.
                format: int32
                type: integer
              needsRestart:
                description: NeedsRestart is written by a holder whose pods use a
                  device that no new mirror can be put under.
                type: boolean
              networkDomain:
                description: NetworkDomain is that of the first replica's node.
                maxLength: 63
                minLength: 1
                pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                type: string
              noDiscards:
                description: NoDiscards is true while no earlier holder can have left
                  blocks that a discard has made different.
                type: boolean
              open:
                description: |-
                  Open is true from before a holder's first write until it has stopped in order. While it is true,
                  current replicas may differ in writes that were not acknowledged.
                type: boolean
              rateLimits:
                description: RateLimits are what was last read back from the replicas.
                properties:
                  readMiBps:
                    description: ReadMiBps are MiB read in a second.
                    format: int64
                    maximum: 1000000000
                    minimum: 0
                    type: integer
                  readWriteIOPS:
                    description: ReadWriteIOPS are reads and writes in a second, a
                      multiple of 1000.
                    format: int64
                    maximum: 1000000000
                    minimum: 0
                    multipleOf: 1000
                    type: integer
                  readWriteMiBps:
                    description: ReadWriteMiBps are MiB read and written in a second.
                    format: int64
                    maximum: 1000000000
                    minimum: 0
                    type: integer
                  writeMiBps:
                    description: WriteMiBps are MiB written in a second.
                    format: int64
                    maximum: 1000000000
                    minimum: 0
                    type: integer
                type: object
              rebuild:
                description: Rebuild is the progress of a rebuild, such as "40%".
                type: string
              relay:
                description: Relay answers relayRequest. Written by the holder.
                properties:
                  error:
                    description: Error says why the holder cannot export the volume.
                      It keeps trying.
                    maxLength: 512
                    type: string
                  id:
                    description: ID is that of the request.
                    maxLength: 36
                    minLength: 1
                    type: string
                  portal:
                    description: Portal is where the holder listens.
                    properties:
                      address:
                        description: Address is an IPv4 address or an IPv6 address
                          without brackets.
                        maxLength: 45
                        minLength: 2
                        type: string
                      port:
                        description: Port is the transport service ID, a TCP or RDMA-CM
                          port.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      transport:
                        description: Transport of the listener.
                        enum:
                        - rdma
                        - tcp
                        type: string
                    required:
                    - address
                    - port
                    - transport
                    type: object
                  targetPublicKey:
                    description: TargetPublicKey is the holder's, if it demands authentication.
                    maxLength: 44
                    pattern: ^[A-Za-z0-9+/]{43}=$
                    type: string
                required:
                - id
                type: object
              relayRequest:
                description: RelayRequest is present while the second node has the
                  volume staged. Written by that node.
                properties:
                  connected:
                    description: Connected is true while the I/O of the second node
                      reaches the holder.
                    type: boolean
                  hostPublicKey:
                    description: HostPublicKey is absent if the second node does not
                      authenticate.
                    maxLength: 44
                    pattern: ^[A-Za-z0-9+/]{43}=$
                    type: string
                  id:
                    description: ID is different each time that the second node stages
                      the volume. Its host NQN and its secrets derive from it.
                    maxLength: 36
                    minLength: 1
                    type: string
                  lost:
                    description: Lost is true while the second node has a device for
                      its pods, and that does not reach the holder any more.
                    type: boolean
                  lostCaches:
                    description: LostCaches is status.lostCaches as it was when the
                      second node staged the volume. The holder answers only while
                      both are equal.
                    format: int32
                    type: integer
                required:
                - id
                type: object
              replicas:
                description: Replicas are the volume's, with those that replace others,
                  and the first one of a clone that is being copied.
                items:
                  description: Replica is one NVMePartition or Volume of a replicated
                    volume.
                  properties:
                    attachmentID:
                      description: |-
                        AttachmentID is that of the holder's attachment. A replica that becomes stale gets a new one, so that no
                        write from before can land after its rebuild.
                      maxLength: 36
                      type: string
                    awaySince:
                      description: AwaySince is when it became unavailable, or when
                        the first of its failed rebuilds ended.
                      format: date-time
                      type: string
                    damaged:
                      description: Damaged is true for a stale replica that has wrong
                        data, so that its rebuild compares all of it. Written by `kubectl
                        distort repair`.
                      type: boolean
                    estimatedEnd:
                      description: EstimatedEnd is when its rebuild ends if it keeps
                        its rate so far.
                      format: date-time
                      type: string
                    failedRebuilds:
                      description: FailedRebuilds counts those since it was last current.
                      format: int32
                      minimum: 0
                      type: integer
                    granted:
                      description: Granted is true once the target has admitted that
                        attachment.
                      type: boolean
                    guest:
                      description: Guest is true for the first replica of a clone,
                        which is only listed while it is copied.
                      type: boolean
                    intact:
                      description: |-
                        Intact is true for a stale replica that lacks no write, because the volume was stopped in order and has not been
                        opened since. It is current again as soon as the last holder is fenced on it.
                      type: boolean
                    leaving:
                      description: Leaving asks the holder to stop using it, since
                        enough other replicas are current.
                      type: boolean
                    message:
                      description: Message says why it became stale, or why its last
                        rebuild failed.
                      maxLength: 512
                      type: string
                    name:
                      description: Name is that of its object.
                      maxLength: 253
                      type: string
                    node:
                      description: Node is its storage node.
                      maxLength: 253
                      type: string
                    progress:
                      description: Progress of its rebuild, in percent.
                      format: int32
                      maximum: 100
                      minimum: 0
                      type: integer
                    replaces:
                      description: Replaces names the replica that is removed when
                        this one is current.
                      maxLength: 253
                      type: string
                    since:
                      description: Since is when it got that state.
                      format: date-time
                      type: string
                    state:
                      description: State says whether it has the volume's data.
                      enum:
                      - Current
                      - Stale
                      - Syncing
                      - Removing
                      type: string
                    uid:
                      description: UID is the one in its handle. It is absent until
                        the object exists.
                      maxLength: 36
                      type: string
                    unreadable:
                      description: Unreadable is present while its rebuild lacks only
                        data that no current replica can read.
                      properties:
                        bytes:
                          description: Bytes is the size of all of them.
                          format: int64
                          type: integer
                        id:
                          description: ID changes with the blocks.
                          maxLength: 64
                          type: string
                        ranges:
                          description: Ranges are the first of them. The offsets count
                            from the start of the replica.
                          items:
                            description: ByteRange is a part of a volume.
                            properties:
                              length:
                                description: Length in bytes.
                                format: int64
                                minimum: 1
                                type: integer
                              offset:
                                description: Offset of its first byte.
                                format: int64
                                minimum: 0
                                type: integer
                            required:
                            - length
                            - offset
                            type: object
                          maxItems: 64
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - bytes
                      - id
                      - ranges
                      type: object
                    writeCache:
                      description: |-
                        WriteCache is the status.writeCache of the attachment through which it was last written. After a holder's crash,
                        a replica whose new attachment has the same one is preferred. Written by the holder.
                      type: string
                  required:
                  - name
                  - since
                  - state
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              secondNode:
                description: SecondNode has a ReadWriteMany volume for its pods too.
                  Its I/O goes through the holder, whose place it takes when that
                  is released.
                properties:
                  authentication:
                    description: Authentication is that of its attachments.
                    enum:
                    - required
                    - preferred
                    - "off"
                    type: string
                  hostPublicKey:
                    description: HostPublicKey is what the node had published when
                      it became the holder.
                    maxLength: 44
                    pattern: ^[A-Za-z0-9+/]{43}=$
                    type: string
                  id:
                    description: ID is different each time that a node gets the volume.
                      It stays when holder and second node change places.
                    maxLength: 36
                    minLength: 1
                    type: string
                  nodeID:
                    description: NodeID is its CSI node ID.
                    maxLength: 253
                    minLength: 1
                    type: string
                  published:
                    description: |-
                      Published is true if the node has the volume for its pods. Otherwise it only rebuilds or verifies
                      replicas, and yields to a pod at once.
                    type: boolean
                  releasing:
                    description: Releasing is true while the node is being fenced.
                      It can record nothing any more.
                    type: boolean
                  yields:
                    description: Yields is true for a holder that becomes the second
                      node when it is released.
                    type: boolean
                required:
                - id
                - nodeID
                type: object
              size:
                description: Size in bytes, which every current replica has. It is
                  absent until all first replicas exist.
                format: int64
                type: integer
              unstaged:
                description: Unstaged is true if the pods of the holder have left
                  a ReadWriteMany volume, so that it yields to the second node. Written
                  by the holder.
                type: boolean
              verdict:
                description: Verdict is condition Broken. Written by distort-manager.
                properties:
                  lastTransitionTime:
                    description: |-
                      lastTransitionTime is the last time the condition transitioned from one status to another.
                      This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                    format: date-time
                    type: string
                  message:
                    description: |-
                      message is a human readable message indicating details about the transition.
                      This may be an empty string.
                    maxLength: 32768
                    type: string
                  observedGeneration:
                    description: |-
                      observedGeneration represents the .metadata.generation that the condition was set based upon.
                      For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                      with respect to the current state of the instance.
                    format: int64
                    minimum: 0
                    type: integer
                  reason:
                    description: |-
                      reason contains a programmatic identifier indicating the reason for the condition's last transition.
                      Producers of specific condition types may define expected values and meanings for this field,
                      and whether the values are considered a guaranteed API.
                      The value should be a CamelCase string.
                      This field may not be empty.
                    maxLength: 1024
                    minLength: 1
                    pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                    type: string
                  status:
                    description: status of the condition, one of True, False, Unknown.
                    enum:
                    - "True"
                    - "False"
                    - Unknown
                    type: string
                  type:
                    description: type of condition in CamelCase or in foo.example.com/CamelCase.
                    maxLength: 316
                    pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                    type: string
                required:
                - lastTransitionTime
                - message
                - reason
                - status
                - type
                type: object
              verification:
                description: Verification is the last one.
                properties:
                  differentBytes:
                    description: DifferentBytes is the size of the blocks in which
                      they differ, or which one of them cannot read.
                    format: int64
                    type: integer
                  discardedBytes:
                    description: DiscardedBytes is the size of further blocks that
                      are blank on only some replicas. A discard explains those.
                    format: int64
                    type: integer
                  error:
                    description: Error says why the comparison was not completed.
                    maxLength: 512
                    type: string
                  files:
                    description: Files are the first that have such a block. They
                      are known only while the filesystem is mounted.
                    items:
                      maxLength: 512
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  fingerprints:
                    description: Fingerprints of the different blocks are written
                      only by version 0.2.0, and are not used any more.
                    format: byte
                    maxLength: 10924
                    type: string
                  outlier:
                    description: Outlier is the replica that cannot read those blocks,
                      or that differs from two others which agree.
                    maxLength: 253
                    type: string
                  ranges:
                    description: Ranges are the first of the different blocks. The
                      offsets count from the start of the replica.
                    items:
                      description: ByteRange is a part of a volume.
                      properties:
                        length:
                          description: Length in bytes.
                          format: int64
                          minimum: 1
                          type: integer
                        offset:
                          description: Offset of its first byte.
                          format: int64
                          minimum: 0
                          type: integer
                      required:
                      - length
                      - offset
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  replicas:
                    description: Replicas are those that were compared.
                    items:
                      maxLength: 253
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  request:
                    description: Request is the spec.verify that it answers.
                    maxLength: 64
                    type: string
                  time:
                    description: Time is when it ended.
                    format: date-time
                    type: string
                required:
                - request
                - time
                type: object
              verificationProgress:
                description: VerificationProgress is present while a comparison is
                  unfinished. Written by the holder.
                properties:
                  found:
                    description: Found is the result up to that offset. A comparison
                      goes on only for the same request and the same replicas.
                    properties:
                      differentBytes:
                        description: DifferentBytes is the size of the blocks in which
                          they differ, or which one of them cannot read.
                        format: int64
                        type: integer
                      discardedBytes:
                        description: DiscardedBytes is the size of further blocks
                          that are blank on only some replicas. A discard explains
                          those.
                        format: int64
                        type: integer
                      error:
                        description: Error says why the comparison was not completed.
                        maxLength: 512
                        type: string
                      files:
                        description: Files are the first that have such a block. They
                          are known only while the filesystem is mounted.
                        items:
                          maxLength: 512
                          type: string
                        maxItems: 16
                        type: array
                        x-kubernetes-list-type: atomic
                      fingerprints:
                        description: Fingerprints of the different blocks are written
                          only by version 0.2.0, and are not used any more.
                        format: byte
                        maxLength: 10924
                        type: string
                      outlier:
                        description: Outlier is the replica that cannot read those
                          blocks, or that differs from two others which agree.
                        maxLength: 253
                        type: string
                      ranges:
                        description: Ranges are the first of the different blocks.
                          The offsets count from the start of the replica.
                        items:
                          description: ByteRange is a part of a volume.
                          properties:
                            length:
                              description: Length in bytes.
                              format: int64
                              minimum: 1
                              type: integer
                            offset:
                              description: Offset of its first byte.
                              format: int64
                              minimum: 0
                              type: integer
                          required:
                          - length
                          - offset
                          type: object
                        maxItems: 16
                        type: array
                        x-kubernetes-list-type: atomic
                      replicas:
                        description: Replicas are those that were compared.
                        items:
                          maxLength: 253
                          type: string
                        maxItems: 8
                        type: array
                        x-kubernetes-list-type: atomic
                      request:
                        description: Request is the spec.verify that it answers.
                        maxLength: 64
                        type: string
                      time:
                        description: Time is when it ended.
                        format: date-time
                        type: string
                    required:
                    - request
                    - time
                    type: object
                  offset:
                    description: Offset is the one up to which the replicas were compared,
                      in bytes.
                    format: int64
                    minimum: 0
                    type: integer
                required:
                - found
                - offset
                type: object
            type: object
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .status.holder.nodeID
    - jsonPath: .status.secondNode.nodeID
    served: true
    storage: true
    subresources:
      status: {}
