---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: nvmedevices.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: NVMeDevice
    listKind: NVMeDeviceList
    plural: nvmedevices
    singular: nvmedevice
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.nodeName
      name: Node
      type: string
    - jsonPath: .spec.serialNumber
      name: Serial
      type: string
    - jsonPath: .status.state
      name: State
      type: string
    - jsonPath: .status.claimRef.name
      name: Claim
      type: string
    - jsonPath: .status.activeBackend
      name: Backend
      type: string
    - jsonPath: .spec.totalText
      name: Total
      type: string
    - jsonPath: .status.freeText
      name: Free
      type: string
    - jsonPath: .status.volumeGroup.thinPool.dataPercent
      name: Thin%
      priority: 1
      type: integer
    - jsonPath: .status.conditions[?(@.type=="MediaUsable")].reason
      name: Media
      priority: 1
      type: string
    - jsonPath: .spec.model
      name: Model
      priority: 1
      type: string
    - jsonPath: .spec.pciAddress
      name: PCI
      priority: 1
      type: string
    - jsonPath: .spec.blockDevicePath
      name: Path
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Healthy")].reason
      name: Health
      priority: 1
      type: string
    - jsonPath: .status.zeroing
      name: Zeroing
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          NVMeDevice is a local NVMe drive of a storage node, or a block device that an
          administrator named for the inventory.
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
            description: NVMeDeviceSpec is what distort-agent found.
            properties:
              blockDevicePath:
                description: |-
                  BlockDevicePath is the path by which an administrator named a loop device, virtio
                  disk, SATA/SCSI disk or partition for the inventory. Only backend kernel serves such a device.
                maxLength: 512
                pattern: ^/dev/[!-~]+$
                type: string
              copyOf:
                description: |-
                  CopyOf is the serial number of another drive whose layout this one has. The copy may be outdated, so it does
                  not take that drive's place while this object exists.
                maxLength: 20
                type: string
              detectedSerialNumber:
                description: |-
                  DetectedSerialNumber is set for a drive that has kept its serial number through a change of its node's name, its
                  slot or the agent's settings. It is the one that the drive would get if it were new.
                maxLength: 20
                type: string
              logicalBlockSize:
                description: LogicalBlockSize is the size of its sectors in bytes.
                format: int64
                type: integer
              model:
                description: Model is the drive's model number.
                maxLength: 40
                type: string
              namespaceID:
                description: |-
                  NamespaceID is set for an NVMe namespace whose serial number is derived: any but the first one, and each of a
                  drive whose own serial number is shared. Only backend kernel serves it.
                format: int64
                type: integer
              nodeName:
                description: NodeName is the node that the drive is in.
                maxLength: 253
                minLength: 1
                type: string
              numaNode:
                description: NUMANode is the NUMA node of the drive's slot; absent
                  when unknown.
                format: int32
                minimum: 0
                type: integer
              pciAddress:
                description: |-
                  PCIAddress is the drive's PCI function, such as 0000:3b:00.0. It may
                  change when the drive moves to another slot. A named block device has none.
                maxLength: 16
                pattern: ^[0-9a-f]{4,8}:[0-9a-f]{2}:[0-9a-f]{2}\.[0-7]$
                type: string
              serialNumber:
                description: |-
                  SerialNumber is the exact serial number: the drive's identity. It is derived
                  for a named block device that has none of at most 20 characters.
                maxLength: 20
                minLength: 1
                type: string
              totalCapacity:
                description: TotalCapacity is the allocatable size in bytes (capacity.Allocatable).
                format: int64
                minimum: 0
                type: integer
              totalText:
                description: TotalText is totalCapacity for people, such as "3.5Ti".
                type: string
            required:
            - nodeName
            - serialNumber
            - totalCapacity
            type: object
            x-kubernetes-validations:
            - message: nodeName is immutable
              rule: self.nodeName == oldSelf.nodeName
            - message: serialNumber is immutable
              rule: self.serialNumber == oldSelf.serialNumber
            - message: exactly one of pciAddress and blockDevicePath must be set
              rule: has(self.pciAddress) != has(self.blockDevicePath)
          status:
            description: NVMeDeviceStatus is who owns the drive and what is left of
              it.
            properties:
              activeBackend:
                description: |-
                  ActiveBackend is the backend that has partitions on the drive. Written by
                  distort-agent.
                enum:
                - none
                - kernel
                - spdk
                type: string
              claimRef:
                description: ClaimRef is the claim that owns the drive. Written by
                  distort-manager.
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
              conditions:
                description: |-
                  Conditions are HardwareAvailable, MediaUsable, Healthy, Audited and ThinPoolHealthy. Written by
                  distort-agent.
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
              freeCapacity:
                description: |-
                  FreeCapacity is what placement can still give in bytes. Written by
                  distort-manager.
                format: int64
                minimum: 0
                type: integer
              freeText:
                description: FreeText is freeCapacity for people.
                type: string
              largestFreeExtent:
                description: |-
                  LargestFreeExtent is the largest contiguous space in bytes that one new
                  partition could get, as distort-agent last saw it: partitions that are
                  placed but not created yet are still to come out of it, and what was created
                  since the agent's last scan too. 0 or absent means that it is not known,
                  unless partitionLimit is set. Written by distort-agent.
                format: int64
                minimum: 0
                type: integer
              orphanedCapacity:
                description: |-
                  OrphanedCapacity is the size in bytes of all orphans, listed or not. It counts as used. Written
                  by distort-agent.
                format: int64
                minimum: 0
                type: integer
              orphans:
                description: |-
                  Orphans are the first 256 volumes and snapshots on the drive that no object owns. Written
                  by distort-agent.
                items:
                  description: |-
                    Orphan is a volume or snapshot that DISTORT has created and that no object owns. It is never
                    changed; `kubectl distort recover` gives it an object again.
                  properties:
                    backend:
                      description: Backend is gpt, lvm, lvm-thin, lvol or zfs.
                      maxLength: 16
                      type: string
                    filesystem:
                      description: Filesystem is ext4, xfs or none, as read from a
                        volume without a label; absent if unknown.
                      maxLength: 16
                      type: string
                    id:
                      description: ID is its UUID on the drive, or its GUID in ZFS.
                      maxLength: 36
                      type: string
                    label:
                      description: Label is what it says of itself (medium.Label).
                        Those of earlier releases have none.
                      maxLength: 4096
                      type: string
                    name:
                      description: 'Name is the one on the medium: vol- or snap-,
                        and 32 digits.'
                      maxLength: 40
                      type: string
                    size:
                      description: Size in bytes.
                      format: int64
                      type: integer
                    source:
                      description: Source is the name on the medium of a snapshot's
                        volume, if that is known and exists.
                      maxLength: 40
                      type: string
                    uid:
                      description: UID is that of its first object, if it has no label
                        and its backend records that.
                      maxLength: 36
                      type: string
                    zfs:
                      description: ZFS is set for an orphan in a pool.
                      properties:
                        encrypted:
                          description: Encrypted is true if it needs the key from
                            a Secret.
                          type: boolean
                        poolGUID:
                          description: PoolGUID is the pool.
                          maxLength: 20
                          minLength: 1
                          pattern: ^[1-9][0-9]{0,19}$
                          type: string
                        thin:
                          description: Thin is true if it has no reservation.
                          type: boolean
                        type:
                          description: Type is absent for a snapshot.
                          enum:
                          - block
                          - filesystem
                          type: string
                        volBlockSize:
                          description: VolBlockSize of a zvol in bytes.
                          format: int32
                          type: integer
                      required:
                      - poolGUID
                      type: object
                  required:
                  - backend
                  - id
                  - name
                  - size
                  type: object
                maxItems: 256
                type: array
                x-kubernetes-list-type: atomic
              overcommitRatio:
                description: OvercommitRatio is that of the claim. Written by distort-manager.
                maximum: 1000
                minimum: 1
                type: number
              partitionLimit:
                description: |-
                  PartitionLimit is how many NVMePartitions of backend kernel the drive's partition
                  table can hold: its 128 entries, less those that belong to no NVMePartition. It is
                  absent when the agent has not read a table. Written by distort-agent.
                format: int32
                minimum: 0
                type: integer
              reservations:
                description: |-
                  Reservations are the partitions that were last given space on the drive, in
                  the order of their UIDs. A reservation is written, under the resourceVersion
                  that the decision was made with, before the partition is placed; a later write
                  moves it to Tally. It also goes when its partition is gone or is placed
                  elsewhere. Written by distort-manager.
                  The API server refuses a second one of the same UID.
                items:
                  description: Reservation is the space on a drive that one partition
                    has, or is about to get.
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
                    size:
                      description: Size in bytes that is kept for the partition.
                      format: int64
                      minimum: 0
                      type: integer
                    targetBackend:
                      description: 'TargetBackend of the partition: a drive has partitions
                        of one backend.'
                      enum:
                      - kernel
                      - spdk
                      type: string
                    uid:
                      description: |-
                        UID is the object's identity: a recreated object of the same name is
                        another one.
                      maxLength: 36
                      minLength: 1
                      type: string
                    volumeManager:
                      description: VolumeManager of the partition; absent means partition.
                      enum:
                      - partition
                      - lvm
                      - lvm-thin
                      type: string
                  required:
                  - name
                  - namespace
                  - size
                  - targetBackend
                  - uid
                  type: object
                maxItems: 1024
                type: array
                x-kubernetes-list-map-keys:
                - uid
                x-kubernetes-list-type: map
              state:
                description: State reports whether the drive can be claimed. Written
                  by distort-manager.
                enum:
                - Available
                - Claimed
                - Unavailable
                type: string
              tally:
                description: |-
                  Tally stands for the other partitions on the drive; absent when there is none.
                  Whoever adds a reservation has seen them all. Written by distort-manager.
                properties:
                  count:
                    description: Count is how many they are.
                    format: int32
                    minimum: 1
                    type: integer
                  digest:
                    description: |-
                      Digest distinguishes the set from any other: the exclusive or of the first eight bytes
                      of the SHA-256 of each partition's UID, in hexadecimal.
                    maxLength: 16
                    type: string
                required:
                - count
                - digest
                type: object
              volatileWriteCache:
                description: |-
                  VolatileWriteCache is true for an NVMe drive that has one. The agent switches it off when a volume of a partition or
                  of linear LVM is attached, which makes the writes of some drives slow. Written by distort-agent.
                type: boolean
              volumeGroup:
                description: VolumeGroup is DISTORT's LVM volume group, if the drive
                  has one. Written by distort-agent.
                properties:
                  capacity:
                    description: Capacity in bytes of the group, or of its thin pool.
                    format: int64
                    minimum: 0
                    type: integer
                  orphanedCapacity:
                    description: |-
                      OrphanedCapacity is the size in bytes of logical volumes that no object owns. It
                      counts as used.
                    format: int64
                    minimum: 0
                    type: integer
                  thinPool:
                    description: ThinPool is absent without an active thin pool.
                    properties:
                      dataPercent:
                        description: DataPercent of the pool's blocks hold data.
                        format: int32
                        minimum: 0
                        type: integer
                      metadataPercent:
                        description: MetadataPercent of its metadata is in use.
                        format: int32
                        minimum: 0
                        type: integer
                    required:
                    - dataPercent
                    - metadataPercent
                    type: object
                  volumeManager:
                    description: VolumeManager is the one whose volumes the group
                      holds.
                    enum:
                    - partition
                    - lvm
                    - lvm-thin
                    type: string
                required:
                - capacity
                - volumeManager
                type: object
              zeroing:
                description: 'Zeroing is how the space of volumes is erased: WriteZeroes,
                  DiscardAndVerify or Overwrite. Written by distort-agent.'
                type: string
            type: object
            x-kubernetes-validations:
            - message: claimRef is immutable while the drive has reservations or a
                tally
              rule: '!has(oldSelf.claimRef) || (has(self.claimRef) && self.claimRef
                == oldSelf.claimRef) || (!has(self.tally) && (!has(self.reservations)
                || size(self.reservations) == 0))'
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.nodeName
    - jsonPath: .spec.serialNumber
    served: true
    storage: true
    subresources:
      status: {}
