{{- include "distort.defaults" . -}}
{{- /* What each program may do, and no more. Reads are cluster-wide where RBAC
       knows nothing narrower; node-policies.yaml narrows what agents and nodes
       write. No component lists secrets. */ -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "distort.name" "manager" }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "manager") | nindent 4 }}
rules:
  - apiGroups: [storage.distort.io]
    resources: [nvmedevices, rdmastoragenodes, storagenodes]
    verbs: [list, watch]
  # What volumes are restored from; read past the cache where that is behind. Each gets
  # its handle as an annotation, for backups.
  - apiGroups: [storage.distort.io]
    resources: [snapshots]
    verbs: [get, list, watch, patch]
  # Finalizers of claims, placement of partitions and volumes; they are also read
  # past the cache before something is taken for gone.
  - apiGroups: [storage.distort.io]
    resources: [nvmedeviceclaims, nvmepartitions, volumes]
    verbs: [get, list, watch, patch]
  - apiGroups: [storage.distort.io]
    resources: [nvmedevices/status, nvmedeviceclaims/status, nvmepartitions/status, rdmastoragenodes/status, storagenodes/status, volumes/status]
    verbs: [patch]
  # Imports, and the Volumes that stand for them.
  - apiGroups: [storage.distort.io]
    resources: [volumeimports]
    verbs: [list, watch, patch]
  - apiGroups: [storage.distort.io]
    resources: [volumeimports/status]
    verbs: [patch]
  - apiGroups: [storage.distort.io]
    resources: [volumes]
    verbs: [create, delete]
  # Replicated volumes, and what a node that could rebuild one has announced.
  - apiGroups: [storage.distort.io]
    resources: [volumemirrors]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [storage.distort.io]
    resources: [volumemirrors/status]
    verbs: [patch]
  - apiGroups: [storage.k8s.io]
    resources: [csinodes]
    verbs: [get]
  {{- if .Values.snapshots.enabled }}
  # The UID for an event on a snapshot whose drive is given up.
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots]
    verbs: [get]
  {{- end }}
  # Cordons, unreachable nodes and their volumesInUse, and the annotations for autoscalers. A policy refuses any other change.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch{{ if .Values.autoscalerGuard }}, patch{{ end }}]
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
  {{- if include "distort.podFailover" . }}
  # Pod failover. Policies refuse pods without a claim or a controller, and the attachments of other drivers.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, delete]
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [delete]
  {{- end }}
  # The objects of drives that were taken out for good.
  - apiGroups: [storage.distort.io]
    resources: [nvmedevices]
    verbs: [delete]
  # Volumes that no PersistentVolume speaks of are counted.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list, watch]
  {{- if include "distort.sharedVolumes" . }}
  # The volumes of NFS servers. A policy refuses any other.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, create, delete]
  {{- end }}
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "distort.name" "manager" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "manager") | nindent 4 }}
rules:
  # What a revocation waits for while its storage node is silent. Those that come back
  # from a backup are deleted. Those of replicas are the manager's own.
  - apiGroups: [storage.distort.io]
    resources: [nvmevolumeattachments]
    verbs: [get, list, watch, create, patch, delete]
  {{- if .Values.autoClaim }}
  - apiGroups: [storage.distort.io]
    resources: [nvmedeviceclaims]
    verbs: [create]
  {{- end }}
  # Replicas on drives.
  - apiGroups: [storage.distort.io]
    resources: [nvmepartitions]
    verbs: [create, delete]
  - apiGroups: [storage.distort.io]
    resources: [nvmevolumeattachments/status]
    verbs: [patch]
  {{- if .Values.drainGuard }}
  # Drain guards. A policy refuses any other pod or budget.
  - apiGroups: [""]
    resources: [podtemplates]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, create, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch, create, delete]
  {{- end }}
  {{- if include "distort.sharedVolumes" . }}
  # NFS servers, and the events that say why one does not start. Policies refuse any other object.
  - apiGroups: [""]
    resources: [podtemplates]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [services, persistentvolumeclaims]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
  {{- end }}
  {{- if .Values.replaceStuckPlugins }}
  # Node plugins that cannot end. A policy refuses the pods of the other components.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, delete]
  {{- end }}
  # The heartbeats of agents, and its own election.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [distort-manager]
    verbs: [update]
  # What client-go tells of its election.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "distort.name" "agent" }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "agent") | nindent 4 }}
rules:
  - apiGroups: [storage.distort.io]
    resources: [nvmedevices, rdmastoragenodes]
    verbs: [list, watch, create, patch]
  - apiGroups: [storage.distort.io]
    resources: [nvmedevices/status, rdmastoragenodes/status]
    verbs: [patch]
  # The serial number that a drive had in another slot or node.
  - apiGroups: [storage.distort.io]
    resources: [nvmedeviceclaims]
    verbs: [list]
  - apiGroups: [storage.distort.io]
    resources: [volumes, snapshots]
    verbs: [list, watch, patch]
  - apiGroups: [storage.distort.io]
    resources: [storagenodes]
    verbs: [list, watch]
  - apiGroups: [storage.distort.io]
    resources: [volumes/status, snapshots/status, storagenodes/status]
    verbs: [patch]
  # Whether its own node is Ready.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
  # At a shutdown, whether the nodes of its hosts shut down too.
  - apiGroups: [storage.k8s.io]
    resources: [csinodes]
    verbs: [get]
  # Those about volumes of pools, which have no namespace.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "distort.name" "agent" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "agent") | nindent 4 }}
rules:
  # The finalizers, and what was done.
  - apiGroups: [storage.distort.io]
    resources: [nvmepartitions, nvmevolumeattachments]
    verbs: [list, watch, patch]
  - apiGroups: [storage.distort.io]
    resources: [nvmepartitions/status, nvmevolumeattachments/status]
    verbs: [patch]
  {{- with .Values.agent.encryptionSecrets }}
  # Keys, which ZFS forgets when the node starts.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson . }}
    verbs: [get]
  {{- end }}
  # Its heartbeat.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "distort.name" "csi-controller" }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "csi-controller") | nindent 4 }}
rules:
  # distort-csi, which also watches csinodes below
  - apiGroups: [storage.distort.io]
    resources: [nvmedevices, nvmedeviceclaims, rdmastoragenodes, storagenodes]
    verbs: [list, watch]
  # distort-csi: volumes of pools, which have no namespace, and their size.
  - apiGroups: [storage.distort.io]
    resources: [volumes]
    verbs: [get, list, watch, create, delete, patch]
  # distort-csi: replicated volumes, and their holder.
  - apiGroups: [storage.distort.io]
    resources: [volumemirrors]
    verbs: [get, list, watch, create, delete, patch]
  - apiGroups: [storage.distort.io]
    resources: [volumemirrors/status]
    verbs: [patch]
  # distort-csi: their snapshots.
  - apiGroups: [storage.distort.io]
    resources: [snapshots]
    verbs: [get, list, watch, create, delete, patch]
  # distort-csi: whether an attachment is deleted only because its namespace or CRD is.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [{{ .Release.Namespace | quote }}]
    verbs: [get]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [nvmevolumeattachments.storage.distort.io]
    verbs: [get]
  # csi-provisioner; csi-attacher and csi-resizer where they ask for the same
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, update]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, csinodes]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, update, patch]
  {{- with .Values.csiController.secrets }}
  # The sidecars read each Secret that a class names for their calls.
  - apiGroups: [""]
    resources: [secrets]
    {{- if not (has "*" .) }}
    resourceNames: {{ toJson . }}
    {{- end }}
    verbs: [get]
  {{- end }}
  # csi-attacher
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [get, list, watch, patch]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments/status]
    verbs: [patch]
  # csi-resizer
  - apiGroups: [""]
    resources: [persistentvolumeclaims/status]
    verbs: [patch]
  {{- if eq (include "distort.attributesClasses" .) "true" }}
  # csi-provisioner and csi-resizer
  - apiGroups: [storage.k8s.io]
    resources: [volumeattributesclasses]
    verbs: [get, list, watch]
  {{- end }}
  {{- if .Values.snapshots.enabled }}
  # csi-provisioner keeps a finalizer on a snapshot while it is being restored.
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots]
    verbs: [get, list, watch, update]
  # csi-snapshotter, and csi-provisioner where it reads them
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents/status]
    verbs: [update, patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses]
    verbs: [get, list, watch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotcontents]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotcontents/status]
    verbs: [update, patch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotclasses]
    verbs: [get, list, watch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "distort.name" "csi-controller" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "csi-controller") | nindent 4 }}
rules:
  # It patches the size of a volume, and confirms deletions.
  - apiGroups: [storage.distort.io]
    resources: [nvmepartitions, nvmevolumeattachments]
    verbs: [get, list, watch, create, delete, patch]
  # What it makes of each StorageClass.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [distort-storage-classes]
    verbs: [patch]
  {{- if .Values.csiController.storageCapacity.publish }}
  # csi-provisioner: capacities, and the way from its pod to the Deployment that
  # owns them
  - apiGroups: [storage.k8s.io]
    resources: [csistoragecapacities]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
  - apiGroups: [apps]
    resources: [replicasets]
    verbs: [get]
  {{- end }}
  # The elections of the sidecars, and no other Lease: the heartbeats of agents are in
  # the same namespace.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames:
      - storage-distort-io
      - external-attacher-leader-storage-distort-io
      - external-resizer-storage-distort-io
      {{- if .Values.snapshots.enabled }}
      - external-snapshotter-leader-storage-distort-io
      {{- end }}
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "distort.name" "csi-node" }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "csi-node") | nindent 4 }}
rules:
  # Its own node: at start for the network domain, at the end to see whether the
  # node goes down.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
  # The annotation by which it tells the controller its features.
  - apiGroups: [storage.k8s.io]
    resources: [csinodes]
    verbs: [patch]
  # The replicated volumes that it holds: which replicas are current, and the format record.
  - apiGroups: [storage.distort.io]
    resources: [volumemirrors]
    verbs: [get, list, watch]
  - apiGroups: [storage.distort.io]
    resources: [volumemirrors/status]
    verbs: [update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "distort.name" "csi-node" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "csi-node") | nindent 4 }}
rules:
  # The format record of the attachment that it stages, and the requests to flush or freeze a volume.
  - apiGroups: [storage.distort.io]
    resources: [nvmevolumeattachments]
    verbs: [get, list, watch]
  - apiGroups: [storage.distort.io]
    resources: [nvmevolumeattachments/status]
    verbs: [patch]
