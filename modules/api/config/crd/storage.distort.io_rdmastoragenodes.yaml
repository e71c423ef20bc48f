---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: rdmastoragenodes.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: RDMAStorageNode
    listKind: RDMAStorageNodeList
    plural: rdmastoragenodes
    singular: rdmastoragenode
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .spec.portals[*].address
      name: Portals
      type: string
    - jsonPath: .status.activeExports
      name: Exports
      type: integer
    - jsonPath: .status.totalText
      name: Total
      type: string
    - jsonPath: .status.freeText
      name: Free
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          RDMAStorageNode is a node that serves volumes over the fabric. Its name is the
          node's.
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
            description: RDMAStorageNodeSpec is what distort-agent found.
            properties:
              nodeLabels:
                additionalProperties:
                  type: string
                description: NodeLabels are the labels of the Kubernetes node, for
                  selectors and failure domains.
                type: object
              nodeName:
                description: NodeName is the Kubernetes node.
                maxLength: 253
                minLength: 1
                type: string
              portals:
                description: |-
                  Portals are the addresses that targets of this node listen on: for RDMA
                  only active ports with a usable address.
                items:
                  description: NodePortal is an address of a storage node that a target
                    can listen on.
                  properties:
                    address:
                      description: Address is an IPv4 address or an IPv6 address without
                        brackets.
                      maxLength: 45
                      minLength: 2
                      type: string
                    device:
                      description: Device is the RDMA device or network interface.
                      maxLength: 64
                      type: string
                    fabric:
                      description: Fabric is the network that the address is on.
                      enum:
                      - RoCEv2
                      - InfiniBand
                      - TCP
                      type: string
                    linkSpeed:
                      description: LinkSpeed in Mbit/s; absent when unknown.
                      format: int64
                      minimum: 0
                      type: integer
                    numaNode:
                      description: NUMANode of the network card; absent when unknown.
                      format: int32
                      minimum: 0
                      type: integer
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
                  - fabric
                  - port
                  - transport
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              targetBackends:
                description: |-
                  TargetBackends are the backends that serve volumes on this node's drives now.
                  Absent, as from an agent of before there were others, it is the kernel alone.
                items:
                  description: TargetBackend is what exports a volume on a drive.
                  enum:
                  - kernel
                  - spdk
                  type: string
                maxItems: 8
                type: array
                x-kubernetes-list-type: set
              unschedulable:
                description: |-
                  Unschedulable is true while the Kubernetes node is cordoned. It then gets only the volumes
                  that no other node can hold.
                type: boolean
              volumeManagers:
                description: VolumeManagers are those that the node has beside partition,
                  which every node has.
                items:
                  description: |-
                    VolumeManager is what creates volumes on a drive. With targetBackend it selects the storage driver.
                    A drive has one volume manager until its last volume is gone.
                  enum:
                  - partition
                  - lvm
                  - lvm-thin
                  type: string
                maxItems: 8
                type: array
                x-kubernetes-list-type: set
            required:
            - nodeName
            type: object
            x-kubernetes-validations:
            - message: nodeName is immutable
              rule: self.nodeName == oldSelf.nodeName
          status:
            description: |-
              RDMAStorageNodeStatus is written by distort-agent, but for FreeCapacity and
              for Ready=False of a stale node.
            properties:
              activeExports:
                description: ActiveExports counts the subsystems that this node exports.
                format: int32
                type: integer
              cannotAuthenticate:
                description: CannotAuthenticate says why the node's kernel target
                  admits hosts without authentication.
                type: string
              conditions:
                description: |-
                  Conditions are Ready, NVMeInventoryReady, one for each source, SPDKReady,
                  BlockDevicesAccepted and TargetAudited.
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
                  FreeCapacity is what placement can still give on this node in bytes.
                  Written by distort-manager.
                format: int64
                type: integer
              freeText:
                description: FreeText is freeCapacity for people.
                type: string
              lastHeartbeatTime:
                description: |-
                  LastHeartbeatTime is when the agent last wrote this status; its liveness is
                  the Lease.
                format: date-time
                type: string
              skippedDrives:
                description: SkippedDrives are the first 64 that get no NVMeDevice.
                items:
                  description: SkippedDrive is a drive that the node uses itself,
                    that is denied, or that cannot be read.
                  properties:
                    name:
                      description: Name is its device, path or PCI address.
                      type: string
                    reason:
                      description: Reason says why it is skipped.
                      type: string
                    serialNumber:
                      description: SerialNumber is absent if it is not known.
                      type: string
                  required:
                  - name
                  - reason
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              totalCapacity:
                description: TotalCapacity is the sum of the claimed drives' allocatable
                  sizes in bytes.
                format: int64
                type: integer
              totalText:
                description: TotalText is totalCapacity for people, such as "3.5Ti".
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
