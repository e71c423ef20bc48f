---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: nvmevolumeattachments.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: NVMeVolumeAttachment
    listKind: NVMeVolumeAttachmentList
    plural: nvmevolumeattachments
    singular: nvmevolumeattachment
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.volumeRef.name
      name: Volume
      type: string
    - jsonPath: .spec.nodeID
      name: Node
      type: string
    - jsonPath: .spec.targetNode
      name: Target
      type: string
    - jsonPath: .status.conditions[?(@.type=="AccessReady")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="AccessReady")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="Authenticated")].status
      name: Authenticated
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: NVMeVolumeAttachment admits one host to one export.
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
            description: NVMeVolumeAttachmentSpec is written by distort-csi and never
              changes.
            properties:
              attachmentID:
                description: |-
                  AttachmentID tells the lifetimes of attachments of one name apart: a UUID
                  made when the attachment is requested.
                maxLength: 36
                pattern: ^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$
                type: string
              authentication:
                description: |-
                  Authentication is that of the volume, or the driver's default. Attachments of datasets, and those that an
                  older version made, have none.
                enum:
                - required
                - preferred
                - "off"
                type: string
              clientAddresses:
                description: |-
                  ClientAddresses are those of the host to which a dataset is exported; volumes
                  over NVMe-oF have none.
                items:
                  maxLength: 45
                  type: string
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
              hostNQN:
                description: |-
                  HostNQN is the node's NQN (identity.HostNQN). The target admits it unless
                  status.hostNQN names another one.
                maxLength: 60
                pattern: ^nqn\.2026-01\.io\.distort:host-[0-9a-f]{32}$
                type: string
              hostPublicKey:
                description: HostPublicKey is what the node had published when it
                  was attached.
                maxLength: 44
                pattern: ^[A-Za-z0-9+/]{43}=$
                type: string
              nodeID:
                description: NodeID is the CSI node ID of the host.
                maxLength: 253
                minLength: 1
                type: string
              sameZone:
                description: |-
                  SameZone is true for a replica whose storage node has the same label topology.kubernetes.io/zone as the host.
                  The host prefers such a replica for reads.
                type: boolean
              sharedVolume:
                description: |-
                  SharedVolume is the handle of a shared volume, if the host is one of its NFS clients. The volumeRef then has
                  the kind SharedVolume and the name of the volume's server.
                maxLength: 128
                type: string
              targetNode:
                description: TargetNode is the storage node whose target admits the
                  host, or the name of a shared volume's server.
                maxLength: 253
                minLength: 1
                type: string
              uniqueNQNs:
                description: |-
                  UniqueNQNs asks for NQNs that no other attachment ever has, so that a connection
                  which outlives this attachment reaches nothing. distort-csi sets it for volumes over
                  NVMe-oF when the node's plugin has the feature unique-nqns.
                type: boolean
              volumeRef:
                description: VolumeRef is the volume.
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
                - message: namespace must be set for an NVMePartition and absent for
                    a Volume, which has cluster scope
                  rule: (self.kind == 'NVMePartition') == has(self.__namespace__)
            required:
            - attachmentID
            - hostNQN
            - nodeID
            - targetNode
            - volumeRef
            type: object
            x-kubernetes-validations:
            - message: the spec of an attachment is immutable
              rule: self == oldSelf
            - message: sharedVolume must be set exactly if volumeRef has the kind
                SharedVolume
              rule: (self.volumeRef.kind == 'SharedVolume') == has(self.sharedVolume)
          status:
            description: |-
              NVMeVolumeAttachmentStatus is written by distort-agent, but for the fields that name another
              writer and the reason StorageNodeSilent. For a client of a shared volume, its server takes the place of the agent.
            properties:
              acceptedLoss:
                description: |-
                  AcceptedLoss is a writeCache that was lost. distort-csi on the node writes it once it has failed all
                  I/O that relied on that cache, and is then admitted again.
                maxLength: 128
                type: string
              checkpoint:
                description: Checkpoint answers checkpointRequest.
                properties:
                  counting:
                    description: Counting is false if the writes to this replica cannot
                      be counted.
                    type: boolean
                  id:
                    description: ID is that of the request.
                    maxLength: 64
                    type: string
                required:
                - id
                type: object
              checkpointRequest:
                description: CheckpointRequest is written by distort-csi on the node
                  that holds a replicated volume.
                properties:
                  id:
                    description: ID names the new counters.
                    maxLength: 64
                    pattern: ^[0-9a-z-]+$
                    type: string
                  keep:
                    description: Keep names earlier counters that are still needed.
                      All others are deleted.
                    maxLength: 64
                    type: string
                required:
                - id
                type: object
              conditions:
                description: Conditions are AccessReady, Authenticated and Retained.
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
              expansion:
                description: Expansion is the last one that the server's node was
                  asked for. Written by distort-csi on the node.
                properties:
                  error:
                    description: Error is absent if the filesystem was expanded.
                    maxLength: 512
                    type: string
                  request:
                    description: Request is the one that it answers.
                    maxLength: 64
                    type: string
                required:
                - request
                type: object
              filesystem:
                description: |-
                  Filesystem is the format record: the volume's as distort-agent knew it when
                  it granted access, then written by distort-csi on the node. distort-agent
                  copies it back to the volume.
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
              flush:
                description: Flush is the last one that a snapshot or clone has asked
                  for. Written by distort-csi on the node.
                properties:
                  error:
                    description: Error is absent if the volume was flushed.
                    maxLength: 512
                    type: string
                  request:
                    description: Request is the highest one that it answers.
                    format: int64
                    type: integer
                required:
                - request
                type: object
              freeze:
                description: Freeze is the last one that a group snapshot has asked
                  for. Written by distort-csi on the node.
                properties:
                  ended:
                    description: Ended is true once writes go on.
                    type: boolean
                  error:
                    description: Error says why the volume was not frozen, or did
                      not stay frozen until the request was withdrawn.
                    maxLength: 512
                    type: string
                  id:
                    description: ID is different each time that the volume is frozen.
                    maxLength: 64
                    type: string
                  request:
                    description: Request is the one that it answers.
                    maxLength: 64
                    type: string
                required:
                - id
                - request
                type: object
              holes:
                description: Holes answer holesRequest.
                properties:
                  ranges:
                    description: Ranges are the largest holes, in order. There is
                      none for a volume that is not thin.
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
                    maxItems: 1024
                    type: array
                    x-kubernetes-list-type: atomic
                  request:
                    description: Request is the holesRequest that they answer.
                    maxLength: 64
                    type: string
                  unchanged:
                    description: Unchanged are the largest ranges that were not written
                      since the checkpoint holesSince, in order.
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
                    maxItems: 1024
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - request
                type: object
              holesRequest:
                description: |-
                  HolesRequest asks for holes, once for each new value. distort-csi on the node writes it when it compares
                  replicas, and removes it together with the answer.
                maxLength: 64
                type: string
              holesSince:
                description: HolesSince is the ID of a checkpoint. With it, holesRequest
                  also asks what is unchanged since then.
                maxLength: 64
                type: string
              hostCannotAuthenticate:
                description: |-
                  HostCannotAuthenticate withdraws the node's key. distort-csi on the node writes it when the node has
                  come back with a kernel that cannot authenticate.
                type: boolean
              hostNQN:
                description: |-
                  HostNQN is the NQN by which the node connects for this attachment alone
                  (identity.AttachmentHostNQN). It is absent where spec.hostNQN is admitted: without
                  spec.uniqueNQNs, or when an agent without that feature answered first.
                maxLength: 223
                type: string
              hostPublicKey:
                description: HostPublicKey replaces that of the spec. distort-csi
                  on the node writes it when it has lost its key.
                maxLength: 44
                pattern: ^[A-Za-z0-9+/]{43}=$
                type: string
              ioLimitsError:
                description: |-
                  IOLimitsError says why the node does not enforce the volume's ioLimits. Written by distort-csi on the node.
                  distort-manager repeats it as an event on the claim.
                maxLength: 512
                type: string
              ioLimitsLifted:
                description: |-
                  IOLimitsLifted asks the server of a shared volume to lift its write limits, because this client shuts down and
                  must write its page cache first. Written by distort-csi on the node.
                type: boolean
              lastStageFailure:
                description: LastStageFailure is written by distort-csi on the node.
                  distort-manager repeats it as an event on the claim.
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
                description: LastStageWarning is written by distort-csi on the node.
                  distort-manager repeats it as an event on the claim.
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
              noWriteCache:
                description: |-
                  NoWriteCache is true if nothing on the storage node can ever cache a write of this volume or replica, so that
                  the holder of a mirror sends it no flushes. A drive whose cache is only switched off does not count.
                type: boolean
              observedAttachmentID:
                description: ObservedAttachmentID is the attachment that the conditions
                  speak of.
                type: string
              observedHostPublicKey:
                description: ObservedHostPublicKey is the node's key from which the
                  target's secrets are derived.
                maxLength: 44
                pattern: ^[A-Za-z0-9+/]{43}=$
                type: string
              portals:
                description: |-
                  Portals are where a volume over NVMe-oF is served now. A node that has lost all paths connects there.
                  A client of a shared volume has the address of the server's Service, which distort-manager writes.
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
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              revocation:
                description: Revocation is the evidence, written before the finalizer
                  goes.
                properties:
                  agent:
                    description: Agent is the storage node whose agent read it.
                    maxLength: 253
                    type: string
                  observed:
                    description: Observed says what was read.
                    maxLength: 1024
                    type: string
                  observedAt:
                    description: ObservedAt is when it was read, by the clock of the
                      storage node.
                    format: date-time
                    type: string
                  source:
                    description: 'Source is where it was read: configfs, an SPDK call,
                      or the tables of nfsd.'
                    maxLength: 253
                    type: string
                required:
                - agent
                - observed
                - observedAt
                - source
                type: object
              server:
                description: Server is that of a shared volume, which writes it for
                  each of its clients.
                properties:
                  error:
                    description: Error says why it does not serve. It is absent while
                      it does.
                    maxLength: 512
                    type: string
                  node:
                    description: Node is where the server runs.
                    maxLength: 253
                    type: string
                  since:
                    description: Since is when it began or ceased to serve.
                    format: date-time
                    type: string
                required:
                - node
                - since
                type: object
              subsystemNQN:
                description: |-
                  SubsystemNQN is the subsystem that serves this attachment alone
                  (identity.AttachmentNQN), as the kernel target has one for each node of a shared
                  volume. It is absent where the node connects to the volume's own subsystem.
                maxLength: 223
                type: string
              targetPublicKey:
                description: |-
                  TargetPublicKey is the storage node's, if the target demands authentication. Both nodes derive
                  the attachment's secrets from their own private key and the other's public one.
                maxLength: 44
                pattern: ^[A-Za-z0-9+/]{43}=$
                type: string
              trim:
                description: Trim is the last one that distort-manager has asked for.
                  Written by distort-csi on the node.
                properties:
                  error:
                    description: Error is absent if the filesystem was trimmed.
                    maxLength: 512
                    type: string
                  request:
                    description: Request is the one that it answers.
                    maxLength: 64
                    type: string
                required:
                - request
                type: object
              writeCache:
                description: |-
                  WriteCache identifies the volatile cache on the storage node that holds the host's writes until they
                  are flushed. It is absent where every acknowledged write is durable.
                maxLength: 128
                type: string
            type: object
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.targetNode
    - jsonPath: .spec.nodeID
    served: true
    storage: true
    subresources:
      status: {}
