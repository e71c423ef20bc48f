---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: snapshots.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: Snapshot
    listKind: SnapshotList
    plural: snapshots
    singular: snapshot
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.source.name
      name: Source
      type: string
    - jsonPath: .status.readyToUse
      name: Ready
      type: boolean
    - jsonPath: .status.sizeText
      name: Size
      type: string
    - jsonPath: .status.size
      name: Bytes
      priority: 1
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .metadata.annotations.storage\.distort\.io/consistency
      name: Consistency
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Snapshot is a snapshot of a Volume or of a logical volume's NVMePartition.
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
            description: SnapshotSpec is written by distort-csi, and changes only
              by a move.
            properties:
              encrypted:
                description: 'Encrypted: the source has security.encrypted, and so
                  must what is restored from the snapshot.'
                type: boolean
              encryption:
                description: |-
                  Encryption names the key with which ZFS encrypts the source, whose object may be gone before the snapshot is restored.
                  Snapshots of earlier versions do not have it.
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
              group:
                description: Group is set if the snapshot is taken at the same instant
                  as others.
                properties:
                  frozen:
                    description: Frozen is true if its volumes are not in one pool.
                      Each Snapshot is then taken by itself, while the volumes are
                      frozen.
                    type: boolean
                  id:
                    description: ID is a random UUID, which a later group of the same
                      name does not have.
                    maxLength: 36
                    pattern: ^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$
                    type: string
                  name:
                    description: Name is derived from the name in the request.
                    maxLength: 63
                    minLength: 1
                    type: string
                  size:
                    description: Size is the number of its volumes.
                    format: int32
                    minimum: 1
                    type: integer
                required:
                - id
                - name
                - size
                type: object
              movedFrom:
                description: |-
                  MovedFrom is the former nodeName, which changes only together with this field. Written by
                  `kubectl distort move`.
                maxLength: 253
                type: string
              nodeName:
                description: NodeName is the storage node that has the source.
                maxLength: 253
                minLength: 1
                type: string
              requestFingerprint:
                description: RequestFingerprint distinguishes a retry of the request
                  from another one.
                maxLength: 64
                pattern: ^[0-9a-f]{64}$
                type: string
              source:
                description: Source is the volume.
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
            required:
            - nodeName
            - requestFingerprint
            - source
            type: object
            x-kubernetes-validations:
            - message: the spec of a snapshot is immutable
              rule: self.source == oldSelf.source && has(self.encrypted) == has(oldSelf.encrypted)
                && self.requestFingerprint == oldSelf.requestFingerprint && has(self.group)
                == has(oldSelf.group) && (!has(self.group) || self.group == oldSelf.group)
                && (self.nodeName == oldSelf.nodeName || has(self.movedFrom) && self.movedFrom
                == oldSelf.nodeName)
          status:
            description: SnapshotStatus is written by distort-agent.
            properties:
              atomic:
                description: |-
                  Atomic is true if it was taken together with the rest of its group. An agent that knows
                  no groups takes it alone.
                type: boolean
              backendGUID:
                description: |-
                  BackendGUID is what the backend knows the snapshot by: ZFS's GUID, or the UUID in SPDK or LVM.
                  Deletion goes by it.
                maxLength: 36
                type: string
              backendName:
                description: BackendName is the exact snapshot, such as pool/dataset@name,
                  where it was taken.
                type: string
              conditions:
                description: Conditions are ReadyToUse and Retained.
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
              createdAt:
                description: CreatedAt is when the snapshot was taken.
                format: date-time
                type: string
              filesystem:
                description: |-
                  Filesystem is the format record of the source when the snapshot was taken; a
                  volume that is restored begins with it.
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
              poolGUID:
                description: |-
                  PoolGUID is the pool that the snapshot is on; that of a logical volume has none, and
                  is on the drive of its source.
                maxLength: 20
                minLength: 1
                pattern: ^[1-9][0-9]{0,19}$
                type: string
              readyToUse:
                description: ReadyToUse is true when a volume can be restored.
                type: boolean
              size:
                description: Size is the smallest size in bytes of a volume restored
                  from the snapshot.
                format: int64
                type: integer
              sizeText:
                description: SizeText is that size for people, such as "1.5Gi".
                type: string
            type: object
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.nodeName
    served: true
    storage: true
    subresources:
      status: {}
