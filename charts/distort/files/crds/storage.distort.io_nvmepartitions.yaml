---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: nvmepartitions.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: NVMePartition
    listKind: NVMePartitionList
    plural: nvmepartitions
    singular: nvmepartition
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.state
      name: State
      type: string
    - jsonPath: .status.sizeText
      name: Size
      type: string
    - jsonPath: .spec.targetBackend
      name: Backend
      type: string
    - jsonPath: .spec.transport
      name: Transport
      type: string
    - jsonPath: .spec.nodeName
      name: Node
      type: string
    - jsonPath: .spec.parentDeviceSerialNumber
      name: Drive
      type: string
    - jsonPath: .status.nqn
      name: NQN
      priority: 1
      type: string
    - jsonPath: .status.verdict.reason
      name: Broken
      type: string
    - jsonPath: .spec.volumeManager
      name: Manager
      type: string
    - jsonPath: .metadata.annotations.storage\.distort\.io/requested-by
      name: Claim
      type: string
    - jsonPath: .spec.size
      name: Bytes
      priority: 1
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          NVMePartition is a volume on one drive,
          exported over NVMe-oF.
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
            description: NVMePartitionSpec is written by distort-csi, but for the
              placement fields.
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
                    - message: namespace must be set for an NVMePartition and absent
                        for a Volume, which has cluster scope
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
            - message: nodeName, parentDeviceSerialNumber and claimRef are set together
              rule: has(self.nodeName) == has(self.parentDeviceSerialNumber) && has(self.nodeName)
                == has(self.claimRef)
            - message: nodeName, parentDeviceSerialNumber and claimRef are immutable
                once set
              rule: '!has(oldSelf.nodeName) || (has(self.nodeName) && (self.nodeName
                == oldSelf.nodeName || has(self.movedFrom) && self.movedFrom == oldSelf.nodeName)
                && self.parentDeviceSerialNumber == oldSelf.parentDeviceSerialNumber
                && self.claimRef == oldSelf.claimRef)'
            - message: filesystem must be set for accessType mount and absent for
                block
              rule: (self.accessType == 'mount') == has(self.filesystem)
            - message: 'accessMode ReadWriteMany needs accessType block: a filesystem
                has one writer'
              rule: self.accessMode != 'ReadWriteMany' || self.accessType == 'block'
            - message: targetOptions.spdkCoreMask needs targetBackend spdk
              rule: '!has(self.targetOptions) || !has(self.targetOptions.spdkCoreMask)
                || self.targetBackend == ''spdk'''
            - message: targetOptions.thin needs targetBackend spdk
              rule: '!has(self.targetOptions) || !has(self.targetOptions.thin) ||
                self.targetBackend == ''spdk'''
            - message: rateLimits needs targetBackend spdk
              rule: '!has(self.rateLimits) || self.targetBackend == ''spdk'''
            - message: volumeManager lvm and lvm-thin need targetBackend kernel
              rule: self.volumeManager == 'partition' || self.targetBackend == 'kernel'
            - message: security is immutable
              rule: has(self.security) == has(oldSelf.security) && (!has(self.security)
                || self.security == oldSelf.security)
            - message: security.tls needs transport tcp and targetBackend kernel
              rule: '!has(self.security) || !has(self.security.tls) || !self.security.tls
                || (self.transport == ''tcp'' && self.targetBackend == ''kernel'')'
          status:
            description: |-
              NVMePartitionStatus is written by distort-agent, but for condition
              Placed=False.
            properties:
              allocatedCapacity:
                description: AllocatedCapacity is the size of the backing volume as
                  read back, in bytes.
                format: int64
                type: integer
              backend:
                description: Backend identifies the backing volume.
                properties:
                  lvolName:
                    description: LvolName and LvolUUID are the logical volume of SPDK
                      or LVM.
                    type: string
                  lvolUUID:
                    type: string
                  lvstoreName:
                    description: LvstoreName and LvstoreUUID are SPDK's logical volume
                      store, or LVM's volume group.
                    type: string
                  lvstoreUUID:
                    type: string
                  partitionUUID:
                    description: PartitionUUID is the unique GUID of the GPT partition
                      (kernel backend).
                    type: string
                type: object
              conditions:
                description: |-
                  Conditions are ClaimAuthorized, Placed, Provisioned, Exported, Resized, Modified and
                  Retained.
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
              externalID:
                description: ExternalID names the volume outside Kubernetes (identity.ExternalID).
                type: string
              filesystem:
                description: |-
                  Filesystem is the format record, copied from the attachment whose node
                  made it, at the latest before that attachment goes.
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
              logicalBlockSize:
                description: |-
                  LogicalBlockSize is the size in bytes of the blocks that hosts address with backend
                  kernel. It lets attached hosts wait while the drive is missing.
                format: int64
                minimum: 0
                type: integer
              namespaceNGUID:
                type: string
              namespaceUUID:
                description: NamespaceUUID and NamespaceNGUID are the identity of
                  the NVMe namespace.
                type: string
              nqn:
                description: NQN of the subsystem.
                type: string
              portals:
                description: Portals are the addresses where the target listens.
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
              rateLimits:
                description: RateLimits are those that were last read back from the
                  target.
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
              sizeText:
                description: SizeText is that size for people, such as "1.5Gi".
                type: string
              snapshotCapacity:
                description: |-
                  SnapshotCapacity is what the Snapshots of a logical volume take of the drive besides,
                  in bytes. With lvm-thin that is the blocks that they hold, each counted once. With SPDK
                  each counts with the size that the volume had.
                format: int64
                minimum: 0
                type: integer
              state:
                description: State sums the conditions up in one word.
                enum:
                - Pending
                - Creating
                - Exported
                - Failed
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
              volumeHandle:
                description: VolumeHandle is the CSI volume ID (package handle).
                type: string
              zeroed:
                description: |-
                  Zeroed is true when the backend is known to return zeros for what was
                  never written.
                type: boolean
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec.size
          message: size may only grow, or go back to no less than status.allocatedCapacity
          rule: self.spec.size >= oldSelf.spec.size || (has(oldSelf.status) && has(oldSelf.status.allocatedCapacity)
            && self.spec.size >= oldSelf.status.allocatedCapacity)
    selectableFields:
    - jsonPath: .spec.nodeName
    - jsonPath: .spec.parentDeviceSerialNumber
    served: true
    storage: true
    subresources:
      status: {}
