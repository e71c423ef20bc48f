---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: nvmedeviceclaims.storage.distort.io
spec:
  group: storage.distort.io
  names:
    categories:
    - distort
    kind: NVMeDeviceClaim
    listKind: NVMeDeviceClaimList
    plural: nvmedeviceclaims
    singular: nvmedeviceclaim
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.serialNumber
      name: Serial
      type: string
    - jsonPath: .status.conditions[?(@.type=="Bound")].status
      name: Bound
      type: string
    - jsonPath: .status.conditions[?(@.type=="Bound")].reason
      name: Reason
      type: string
    - jsonPath: .status.nodeName
      name: Node
      type: string
    - jsonPath: .status.matchedDevice
      name: Device
      type: string
    - jsonPath: .spec.layout
      name: Layout
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          NVMeDeviceClaim gives one drive to DISTORT. An administrator creates it, or the manager by a rule
          of autoClaim. It is the only permission by which a drive's content may change.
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
            description: NVMeDeviceClaimSpec says which drive DISTORT may use.
            properties:
              evacuate:
                description: Evacuate keeps new volumes off the drive, and migrates
                  those that it has.
                type: boolean
              evacuateWhenFailing:
                description: EvacuateWhenFailing does the same while the drive's condition
                  Healthy has the reason DriveFailing.
                type: boolean
              layout:
                description: |-
                  Layout keeps the drive for volumes of one layout. Without it the drive takes the layout
                  of its first volume. It may change at any time, and existing volumes stay.
                enum:
                - partition
                - lvm
                - lvm-thin
                - lvol
                type: string
              overcommitRatio:
                description: |-
                  OvercommitRatio is how many times its size the drive's thin pool may promise to
                  volumes and snapshots of volume manager lvm-thin, such as 1.5. Absent means 1, with
                  which the pool cannot run out of space. It may change at any time.
                maximum: 1000
                minimum: 1
                type: number
              serialNumber:
                description: SerialNumber is the exact serial number of the drive.
                maxLength: 20
                minLength: 1
                pattern: ^[!-~]([ -~]*[!-~])?$
                type: string
                x-kubernetes-validations:
                - message: serialNumber is immutable
                  rule: self == oldSelf
            required:
            - serialNumber
            type: object
          status:
            description: NVMeDeviceClaimStatus is written by distort-manager.
            properties:
              active:
                description: Active is true while the claim owns a drive and is not
                  being deleted.
                type: boolean
              conditions:
                description: Conditions are Bound.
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
              matchedDevice:
                description: MatchedDevice is the name of the NVMeDevice that the
                  claim owns.
                type: string
              nodeName:
                description: NodeName is the node that the drive is in.
                type: string
            type: object
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.serialNumber
    served: true
    storage: true
    subresources:
      status: {}
