---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: volumes.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: Volume
    listKind: VolumeList
    plural: volumes
    singular: volume
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.state
      name: State
      type: string
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .status.sizeText
      name: Capacity
      type: string
    - jsonPath: .spec.transport
      name: Transport
      type: string
    - jsonPath: .spec.ownerNode
      name: Node
      type: string
    - jsonPath: .spec.poolGUID
      name: Pool
      priority: 1
      type: string
    - jsonPath: .status.datasetPath
      name: Dataset
      priority: 1
      type: string
    - jsonPath: .status.verdict.reason
      name: Broken
      type: string
    - jsonPath: .metadata.annotations.storage\.distort\.io/requested-by
      name: Claim
      type: string
    - jsonPath: .spec.capacity
      name: Bytes
      priority: 1
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'Volume is a volume of the pool family: a zvol or dataset of
          one ZFS pool.'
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
            description: |-
              VolumeSpec is written by distort-csi or by an import, but for the placement
              fields.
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
                    description: ImportName is the VolumeImport that asks for it.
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
                description: FSType is the filesystem on a block volume; absent for
                  a raw one.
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
                description: Placement has the rules of the volume's class for where
                  it goes.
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
                    description: MoveToExpand lets a volume that cannot expand in
                      place be migrated to where it can.
                    type: boolean
                  nodeSelector:
                    description: |-
                      NodeSelector is a label selector, as kubectl takes it, for the Kubernetes nodes that may
                      store the volume.
                    maxLength: 4096
                    type: string
                  preferredNode:
                    description: PreferredNode is the node of the claim's first pod,
                      if the volume should be stored there.
                    maxLength: 253
                    type: string
                  spread:
                    description: Spread is how the volume is kept apart from its siblings;
                      absent means preferred.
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
                    description: TogetherGroup is the same for all volumes that must
                      be on one drive or pool.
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
                    description: Authentication of its attachments; absent means the
                      driver's default at the time of each.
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
                    description: Namespace is the object's namespace; a Volume has
                      none.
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
                - message: namespace must be set for an NVMePartition and absent for
                    a Volume, which has cluster scope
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
                      description: DomainName is the value of a network domain, in
                        the grammar of label values.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  preferred:
                    description: Preferred ranks domains inside Requisite, best first.
                    items:
                      description: DomainName is the value of a network domain, in
                        the grammar of label values.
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
                      description: DomainName is the value of a network domain, in
                        the grammar of label values.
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
                description: VolBlockSize of the zvol in bytes, a power of two from
                  512 to 128 KiB.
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
              rule: has(self.sourceSnapshot) == has(oldSelf.sourceSnapshot) && (!has(self.sourceSnapshot)
                || self.sourceSnapshot == oldSelf.sourceSnapshot)
            - message: sourceVolume is immutable
              rule: has(self.sourceVolume) == has(oldSelf.sourceVolume) && (!has(self.sourceVolume)
                || self.sourceVolume == oldSelf.sourceVolume)
            - message: topology is immutable
              rule: has(self.topology) == has(oldSelf.topology) && (!has(self.topology)
                || self.topology == oldSelf.topology)
            - message: requestFingerprint is immutable
              rule: has(self.requestFingerprint) == has(oldSelf.requestFingerprint)
                && (!has(self.requestFingerprint) || self.requestFingerprint == oldSelf.requestFingerprint)
            - message: ownerNode, poolGUID and networkDomain are set together
              rule: has(self.ownerNode) == has(self.poolGUID) && has(self.ownerNode)
                == has(self.networkDomain)
            - message: ownerNode, poolGUID and networkDomain are immutable once set
              rule: '!has(oldSelf.ownerNode) || (has(self.ownerNode) && (self.ownerNode
                == oldSelf.ownerNode || has(self.movedFrom) && self.movedFrom == oldSelf.ownerNode)
                && self.poolGUID == oldSelf.poolGUID && self.networkDomain == oldSelf.networkDomain)'
            - message: type filesystem needs transport nfs, and type block needs nvme-tcp
                or nvme-rdma
              rule: (self.type == 'filesystem') == (self.transport == 'nfs')
            - message: nfsExport must be set for type filesystem and absent for block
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
            - message: requestFingerprint must be set for provenance Dynamic and absent
                for Imported
              rule: (self.provenance == 'Dynamic') == has(self.requestFingerprint)
            - message: pool is immutable
              rule: has(self.pool) == has(oldSelf.pool) && (!has(self.pool) || self.pool
                == oldSelf.pool)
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
          status:
            description: VolumeStatus is written by distort-agent.
            properties:
              accountedGeneration:
                description: |-
                  AccountedGeneration is the first sample generation that contained the
                  volume; recorded once.
                format: int64
                type: integer
              actualCapacity:
                description: ActualCapacity was read back, in bytes.
                format: int64
                type: integer
              compression:
                description: |-
                  Compression is the value of spec.compression that was last read back from the
                  zvol, in the word that the spec has for it.
                type: string
              conditions:
                description: Conditions are Placed, Provisioned, Exported, Resized,
                  Modified and Retained.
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
              datasetGUID:
                description: |-
                  DatasetGUID is the ZFS GUID of the zvol or dataset: the exact thing that was
                  made. Deletion goes by it and never by a name that merely matches.
                maxLength: 20
                type: string
              datasetPath:
                description: DatasetPath is the zvol or dataset, below <pool>/distort
                  unless it was imported.
                type: string
              deviceGUID:
                type: string
              exportPath:
                type: string
              filesystem:
                description: |-
                  Filesystem is the format record, copied from the attachment whose node
                  made it.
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
              nfsServer:
                description: NFSServer and ExportPath are the NFS export.
                type: string
              portalHost:
                type: string
              portalPort:
                format: int32
                type: integer
              portals:
                description: Portals are all the addresses where the target listens.
                items:
                  description: Portal is an address where a target listens.
                  properties:
                    address:
                      description: Address is an IPv4 address or an IPv6 address without
                        brackets.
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
                type: array
                x-kubernetes-list-type: atomic
              sizeText:
                description: SizeText is that size for people, such as "1.5Gi".
                type: string
              state:
                description: State sums the conditions up in one word.
                enum:
                - Pending
                - Ready
                - ReadyToPublish
                - Deleting
                - Destroyed
                - Error
                type: string
              targetNQN:
                description: |-
                  TargetNQN, PortalHost, PortalPort and DeviceGUID are the NVMe-oF export: the
                  subsystem, the first of Portals, and the UUID of the namespace.
                type: string
              verdict:
                description: |-
                  Verdict is condition Broken. distort-manager writes it, and so it stands beside the
                  list that distort-agent writes as a whole.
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
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec.capacity
          message: capacity may only grow, or go back to no less than status.actualCapacity
          rule: self.spec.capacity >= oldSelf.spec.capacity || (has(oldSelf.status)
            && has(oldSelf.status.actualCapacity) && self.spec.capacity >= oldSelf.status.actualCapacity)
    selectableFields:
    - jsonPath: .spec.ownerNode
    - jsonPath: .spec.poolGUID
    served: true
    storage: true
    subresources:
      status: {}
