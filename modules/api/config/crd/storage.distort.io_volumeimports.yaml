---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: volumeimports.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: VolumeImport
    listKind: VolumeImportList
    plural: volumeimports
    singular: volumeimport
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.ownerNode
      name: Node
      type: string
    - jsonPath: .spec.dataset
      name: Dataset
      type: string
    - jsonPath: .status.volumeName
      name: Volume
      type: string
    - jsonPath: .status.conditions[?(@.type=="Adopted")].status
      name: Adopted
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: VolumeImport adopts an existing zvol or dataset.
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
              VolumeImportSpec is written by an administrator and never changes, but for
              the deletion policy and a move.
            properties:
              accessMode:
                default: ReadWriteOnce
                description: AccessMode is who may use the volume at once.
                enum:
                - ReadWriteOnce
                - ReadWriteOncePod
                - ReadOnlyMany
                - ReadWriteMany
                type: string
              dataset:
                description: Dataset is the zvol or dataset.
                maxLength: 200
                pattern: ^[A-Za-z0-9][A-Za-z0-9_.:-]*(/[A-Za-z0-9][A-Za-z0-9_.:-]*)*$
                type: string
              deletionPolicy:
                default: Retain
                description: |-
                  DeletionPolicy is Retain unless said otherwise: de-adoption removes
                  transport state and never data.
                enum:
                - Delete
                - Retain
                type: string
              encryption:
                description: Encryption names the key of an encrypted dataset.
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
                description: |-
                  FSType is the filesystem that a zvol holds; absent for a raw one. An imported zvol
                  is never formatted.
                enum:
                - ext4
                - xfs
                type: string
              movedFrom:
                description: |-
                  MovedFrom is the former ownerNode, which changes only together with this field. Written by
                  `kubectl distort move`.
                maxLength: 253
                type: string
              nfsExport:
                description: NFSExport says who may mount a dataset of type filesystem.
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
                description: OwnerNode is the StorageNode that owns the pool.
                maxLength: 253
                minLength: 1
                type: string
              poolGUID:
                description: PoolGUID is the pool.
                maxLength: 20
                minLength: 1
                pattern: ^[1-9][0-9]{0,19}$
                type: string
              transport:
                description: Transport of the export.
                enum:
                - nfs
                - nvme-tcp
                - nvme-rdma
                type: string
              type:
                description: Type of the dataset.
                enum:
                - block
                - filesystem
                type: string
            required:
            - dataset
            - ownerNode
            - poolGUID
            - transport
            - type
            type: object
            x-kubernetes-validations:
            - message: ownerNode, poolGUID, dataset, type and transport are immutable
              rule: (self.ownerNode == oldSelf.ownerNode || has(self.movedFrom) &&
                self.movedFrom == oldSelf.ownerNode) && self.poolGUID == oldSelf.poolGUID
                && self.dataset == oldSelf.dataset && self.type == oldSelf.type &&
                self.transport == oldSelf.transport
            - message: nfsExport is immutable
              rule: has(self.nfsExport) == has(oldSelf.nfsExport) && (!has(self.nfsExport)
                || self.nfsExport == oldSelf.nfsExport)
            - message: type filesystem needs transport nfs, and type block needs nvme-tcp
                or nvme-rdma
              rule: (self.type == 'filesystem') == (self.transport == 'nfs')
            - message: nfsExport must be set for type filesystem and absent for block
              rule: (self.type == 'filesystem') == has(self.nfsExport)
            - message: fsType is immutable
              rule: has(self.fsType) == has(oldSelf.fsType) && (!has(self.fsType)
                || self.fsType == oldSelf.fsType)
            - message: encryption is immutable
              rule: has(self.encryption) == has(oldSelf.encryption) && (!has(self.encryption)
                || self.encryption == oldSelf.encryption)
            - message: accessMode is immutable
              rule: self.accessMode == oldSelf.accessMode
            - message: fsType needs type block and an accessMode of one node
              rule: '!has(self.fsType) || (self.type == ''block'' && self.accessMode
                in [''ReadWriteOnce'', ''ReadWriteOncePod''])'
          status:
            description: VolumeImportStatus is written by distort-manager.
            properties:
              capacity:
                description: |-
                  Capacity in bytes: of a zvol its size; of a dataset its refquota or, without one,
                  what it held and could take when it was adopted.
                format: int64
                type: integer
              conditions:
                description: Conditions are Adopted.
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
              volumeHandle:
                description: VolumeHandle is what a PersistentVolume says in spec.csi.volumeHandle
                  to use it.
                type: string
              volumeName:
                description: VolumeName is the Volume that stands for the dataset.
                type: string
            type: object
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.ownerNode
    served: true
    storage: true
    subresources:
      status: {}
