{{- include "distort.defaults" . -}}
{{- /* RBAC alone would let the manager create a privileged pod, or change any field of a node. */ -}}
{{- $args := dict "root" . "component" "manager" }}
{{- $name := "" }}
---
{{- $name = printf "%s-nodes" (include "distort.name" "manager") }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes, nodes/status]}
  matchConditions:
    - name: manager
      expression: {{ printf "request.userInfo.username == '%s'" (include "distort.user" $args) | quote }}
  validations:
    - expression: >-
        object.?spec == oldObject.?spec && object.metadata.?labels == oldObject.metadata.?labels &&
        object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences && object.metadata.?finalizers == oldObject.metadata.?finalizers &&
        [object, oldObject].all(o, o.metadata.?annotations.orValue({}).all(a,
        a in ['cluster-autoscaler.kubernetes.io/scale-down-disabled', 'karpenter.sh/do-not-disrupt', 'storage.distort.io/autoscaler-annotations', 'storage.distort.io/failing-over'] ||
        object.metadata.?annotations[?a] == oldObject.metadata.?annotations[?a]))
      message: the manager changes nothing of a node but its own annotations and those for autoscalers
      reason: Forbidden
    - expression: >-
        [dyn(object.status), dyn(oldObject.status)].all(s, s.all(k, k == 'volumesInUse' || dyn(object.status)[?k] == dyn(oldObject.status)[?k])) &&
        (object.status.?volumesInUse == oldObject.status.?volumesInUse ||
        !oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True') &&
        object.status.?volumesInUse.orValue([]).filter(v, !v.startsWith('kubernetes.io/csi/storage.distort.io^')) ==
        oldObject.status.?volumesInUse.orValue([]).filter(v, !v.startsWith('kubernetes.io/csi/storage.distort.io^')))
      message: the manager changes only DISTORT's volumesInUse in the status, and only of a node that is not ready
      reason: Forbidden
{{ include "distort.policyBinding" (dict "root" . "component" "manager" "name" $name) }}
---
{{- $name = printf "%s-guards" (include "distort.name" "manager") }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, DELETE], resources: [pods]}
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/status]}
      - {apiGroups: [policy], apiVersions: [v1], operations: [CREATE, DELETE], resources: [poddisruptionbudgets]}
      - {apiGroups: [storage.k8s.io], apiVersions: [v1], operations: [DELETE], resources: [volumeattachments]}
  matchConditions:
    - name: manager
      expression: {{ printf "request.userInfo.username == '%s'" (include "distort.user" $args) | quote }}
  validations:
    - expression: >-
        request.name.startsWith('distort-last-replica-guard-')
        {{- if .Values.replaceStuckPlugins }}
        || request.operation == 'DELETE' && request.namespace == '{{ .Release.Namespace }}' &&
        dyn(oldObject).spec.?serviceAccountName.orValue('') == '{{ include "distort.name" "csi-node" }}'
        {{- end }}
        {{- if include "distort.sharedVolumes" . }}
        || request.operation == 'DELETE' && request.namespace == '{{ .Release.Namespace }}' &&
        dyn(oldObject).spec.?serviceAccountName.orValue('') == '{{ include "distort.name" "nfs-server" }}'
        {{- end }}
        {{- if include "distort.podFailover" . }}
        || (request.operation == 'DELETE' || request.operation == 'UPDATE' && dyn(object).status.phase == 'Failed' &&
        object.metadata.?labels == oldObject.metadata.?labels && object.metadata.?annotations == oldObject.metadata.?annotations) &&
        (dyn(oldObject).spec.?attacher.orValue('') == 'storage.distort.io' ||
        oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false)) &&
        dyn(oldObject).spec.?volumes.orValue([]).exists(v, has(v.persistentVolumeClaim) || has(v.ephemeral)))
        {{- end }}
      message: the manager creates and deletes only drain guards, and deletes node plugins, NFS servers and what fails over
      reason: Forbidden
{{ include "distort.policyBinding" (dict "root" . "component" "manager" "name" $name) }}
---
{{- $name = printf "%s-guard-pods" (include "distort.name" "manager") }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  matchConditions:
    - name: manager
      expression: {{ printf "request.userInfo.username == '%s'" (include "distort.user" $args) | quote }}
  validations:
    - expression: >-
        !has(object.spec.volumes) && !has(object.spec.initContainers) && !has(object.spec.resourceClaims) &&
        object.spec.?serviceAccountName.orValue('default') == 'default' &&
        !object.spec.?hostNetwork.orValue(false) && !object.spec.?hostPID.orValue(false) && !object.spec.?hostIPC.orValue(false) &&
        object.spec.containers.all(c, !has(c.ports) && !has(c.envFrom) && (!has(c.env) || c.env.all(e, !has(e.valueFrom))) &&
        !c.?securityContext.?allowPrivilegeEscalation.orValue(true) && c.?securityContext.?runAsNonRoot.orValue(false) &&
        !c.?securityContext.?capabilities.?add.hasValue())
      message: a drain guard has no privileges, volumes or secrets
      reason: Forbidden
{{ include "distort.policyBinding" (dict "root" . "component" "manager" "name" $name) }}
