---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: storagenodes.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: StorageNode
    listKind: StorageNodeList
    plural: storagenodes
    singular: storagenode
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.networkDomain
      name: Domain
      type: string
    - jsonPath: .spec.enabled
      name: Enabled
      type: boolean
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .spec.reachableFrom
      name: Reachable From
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          StorageNode declares the ZFS pools and the storage network of a node. An administrator
          creates it, with the node's name.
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
            description: StorageNodeSpec is written by an administrator.
            properties:
              authoritativePoolGUIDs:
                description: |-
                  AuthoritativePoolGUIDs are the only pools that this node owns. A node that
                  serves drives alone has none. A GUID may be added at any time, and removed once its
                  pool holds no volume.
                items:
                  description: PoolGUID is a ZFS pool's GUID as a canonical decimal
                    number, not zero.
                  maxLength: 20
                  minLength: 1
                  pattern: ^[1-9][0-9]{0,19}$
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: set
              cordonedPoolGUIDs:
                description: CordonedPoolGUIDs are those of the pools that take no
                  new volumes.
                items:
                  description: PoolGUID is a ZFS pool's GUID as a canonical decimal
                    number, not zero.
                  maxLength: 20
                  minLength: 1
                  pattern: ^[1-9][0-9]{0,19}$
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: set
              enabled:
                default: true
                description: Enabled lets new volumes be placed here.
                type: boolean
              endpoints:
                description: |-
                  Endpoints choose the addresses on which the node serves its drives and pools. A protocol without one
                  has the addresses that the agent is configured with, and nfs those of nvme-tcp.
                items:
                  description: EndpointHost names addresses of a storage node for
                    one protocol.
                  properties:
                    host:
                      description: |-
                        Host is an IPv4 address, an IPv6 address without brackets, or a DNS name. The node's agent resolves
                        a name, and uses those of its addresses that the node has.
                      maxLength: 253
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: must be an IP address or a DNS name, without a port,
                          brackets or a scheme
                        messageExpression: '''host '' + self + '' must be an IP address
                          or a DNS name, without a port, brackets or a scheme'''
                        rule: isIP(self) || self.matches('^([A-Za-z0-9]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?[.])*[A-Za-z]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?[.]?$')
                    protocol:
                      description: Protocol that is served there.
                      enum:
                      - nfs
                      - nvme-tcp
                      - nvme-rdma
                      type: string
                  required:
                  - host
                  - protocol
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - protocol
                - host
                x-kubernetes-list-type: map
              evacuate:
                description: Evacuate keeps new volumes off the node's drives and
                  pools, and migrates those that they have.
                type: boolean
              networkDomain:
                description: NetworkDomain is the network that the node's endpoints
                  are on.
                maxLength: 63
                minLength: 1
                pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                type: string
              overcommitRatio:
                description: |-
                  OvercommitRatio is how many times their space each pool may promise to thin volumes,
                  such as 1.5. Absent means 1. It may change at any time.
                maximum: 1000
                minimum: 1
                type: number
              reachableFrom:
                description: |-
                  ReachableFrom are further network domains whose nodes reach the endpoints. It may change at any
                  time, which moves no volume and changes no PersistentVolume.
                items:
                  description: DomainName is the value of a network domain, in the
                    grammar of label values.
                  maxLength: 63
                  minLength: 1
                  pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                  type: string
                maxItems: 63
                type: array
                x-kubernetes-list-type: set
            required:
            - networkDomain
            type: object
            x-kubernetes-validations:
            - message: networkDomain is immutable
              rule: self.networkDomain == oldSelf.networkDomain
            - message: every GUID of cordonedPoolGUIDs must be in authoritativePoolGUIDs
              rule: '!has(self.cordonedPoolGUIDs) || self.cordonedPoolGUIDs.all(g,
                has(self.authoritativePoolGUIDs) && g in self.authoritativePoolGUIDs)'
          status:
            description: StorageNodeStatus is written by distort-agent, but for Reservations.
            properties:
              conditions:
                description: Conditions are Ready, EndpointsResolved, PoolsAvailable,
                  PoolsHealthy, Audited, ZFSCompatible and ThinPoolHealthy.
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
              endpoints:
                description: Endpoints are the addresses that volumes are served from.
                items:
                  description: Endpoint is an address of a storage node.
                  properties:
                    address:
                      description: Address is the IP address that Host stands for,
                        if that is a DNS name. A name with several has an entry for
                        each.
                      maxLength: 45
                      type: string
                    host:
                      description: Host is an IPv4 address, an IPv6 address without
                        brackets, or a DNS name.
                      maxLength: 253
                      minLength: 1
                      type: string
                    port:
                      description: Port that the endpoint listens on.
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    protocol:
                      description: Protocol that the endpoint speaks.
                      enum:
                      - nfs
                      - nvme-tcp
                      - nvme-rdma
                      type: string
                  required:
                  - host
                  - port
                  - protocol
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              lastObservedTime:
                description: LastObservedTime is when the pools were last sampled.
                format: date-time
                type: string
              missingPools:
                description: MissingPools are the declared pools that ZFS has not
                  imported.
                items:
                  description: PoolGUID is a ZFS pool's GUID as a canonical decimal
                    number, not zero.
                  maxLength: 20
                  minLength: 1
                  pattern: ^[1-9][0-9]{0,19}$
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: set
              observedGeneration:
                description: ObservedGeneration is the generation that the status
                  speaks of.
                format: int64
                type: integer
              orphans:
                description: Orphans are the first 256 volumes and snapshots in the
                  pools that no object owns.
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
              pools:
                description: Pools are the observed pools.
                items:
                  description: PoolStatus is an observed pool.
                  properties:
                    capacityObservedAt:
                      description: CapacityObservedAt is when the sample was taken.
                      format: date-time
                      type: string
                    degraded:
                      description: Degraded is true while ZFS reports that the pool
                        works with a missing or failing disk.
                      type: boolean
                    freeBytes:
                      description: FreeBytes is the sampled free space, less what
                        thin volumes still count for.
                      format: int64
                      minimum: 0
                      type: integer
                    guid:
                      description: GUID is the pool's identity.
                      maxLength: 20
                      minLength: 1
                      pattern: ^[1-9][0-9]{0,19}$
                      type: string
                    inUse:
                      description: InUse is true while the pool holds a Volume.
                      type: boolean
                    name:
                      description: Name is the pool's name now.
                      maxLength: 255
                      type: string
                    ready:
                      description: Ready is true when volumes can be placed on the
                        pool.
                      type: boolean
                    sampleGeneration:
                      description: |-
                        SampleGeneration only grows; a volume whose accountedGeneration it has
                        reached is part of the sample.
                      format: int64
                      minimum: 0
                      type: integer
                    thin:
                      description: Thin is absent for a pool without thin volumes
                        and overcommit.
                      properties:
                        dataPercent:
                          description: DataPercent of the space that thin volumes
                            can reach is used by them, rounded down.
                          format: int32
                          minimum: 0
                          type: integer
                        nearlyFull:
                          description: NearlyFull pools take no new volume, snapshot
                            or expansion.
                          type: boolean
                        overcommitRatio:
                          description: OvercommitRatio is the one that freeBytes was
                            computed with.
                          maximum: 1000
                          minimum: 1
                          type: number
                      required:
                      - dataPercent
                      - overcommitRatio
                      type: object
                  required:
                  - freeBytes
                  - guid
                  - name
                  - sampleGeneration
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - guid
                x-kubernetes-list-type: map
              reachableFrom:
                description: 'ReachableFrom are the network domains that reach the
                  endpoints: spec.networkDomain and spec.reachableFrom.'
                items:
                  description: DomainName is the value of a network domain, in the
                    grammar of label values.
                  maxLength: 63
                  minLength: 1
                  pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              reservations:
                description: |-
                  Reservations are the volumes that the samples in Pools do not contain. Written
                  by distort-manager under the resourceVersion that the decision was made with,
                  before a volume is placed; so managers that are active at once never give more
                  than a pool has.
                  The API server refuses a second one of the same UID.
                items:
                  description: |-
                    PoolReservation is the space on a pool that a volume has, or is about to get, and
                    that the published sample of the pool does not contain yet.
                  properties:
                    name:
                      description: Name of the Volume.
                      maxLength: 253
                      minLength: 1
                      type: string
                    poolGUID:
                      description: PoolGUID is the pool.
                      maxLength: 20
                      minLength: 1
                      pattern: ^[1-9][0-9]{0,19}$
                      type: string
                    size:
                      description: |-
                        Size in bytes that is taken of the pool (capacity.Zvol, and capacity.ThinShare of that for
                        a thin volume).
                      format: int64
                      minimum: 1
                      type: integer
                    uid:
                      description: UID of the Volume.
                      maxLength: 36
                      minLength: 1
                      type: string
                  required:
                  - name
                  - poolGUID
                  - size
                  - uid
                  type: object
                maxItems: 1024
                type: array
                x-kubernetes-list-map-keys:
                - uid
                x-kubernetes-list-type: map
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec.authoritativePoolGUIDs
          message: a pool that holds volumes (status.pools[].inUse) must stay declared
          rule: '!has(oldSelf.status) || !has(oldSelf.status.pools) || !has(oldSelf.spec.authoritativePoolGUIDs)
            || oldSelf.status.pools.all(p, !has(p.inUse) || !p.inUse || !(p.guid in
            oldSelf.spec.authoritativePoolGUIDs) || has(self.spec.authoritativePoolGUIDs)
            && p.guid in self.spec.authoritativePoolGUIDs)'
    selectableFields:
    - jsonPath: .spec.networkDomain
    served: true
    storage: true
    subresources:
      status: {}
