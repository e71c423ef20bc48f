{{- include "distort.defaults" . -}}
{{- $platform := .Values.platform | default dict }}
{{- $labels := include "distort.labels" (dict "root" . "component" "platform") }}
{{- if $platform.openShift }}
{{- $privileged := list (include "distort.name" "agent") (include "distort.name" "csi-node") }}
{{- if eq .Values.spdk.mode "external" }}
{{- $privileged = append $privileged "default" }}
{{- end }}
{{- if include "distort.sharedVolumes" . }}
{{- $privileged = append $privileged (include "distort.name" "nfs-server") }}
{{- end }}
{{- $unprivileged := list (include "distort.name" "manager") (include "distort.name" "csi-controller") }}
{{- range $constraints, $accounts := dict "privileged" $privileged "nonroot-v2" $unprivileged }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: distort-scc-{{ $constraints }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:openshift:scc:{{ $constraints }}"}
subjects:
  {{- range $accounts }}
  - {kind: ServiceAccount, name: {{ . }}, namespace: {{ $.Release.Namespace }}}
  {{- end }}
{{- end }}
{{- end }}
{{- if $platform.criticalPodsQuota }}
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: distort-critical-pods
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  hard: {pods: 1M}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [system-node-critical, system-cluster-critical]}
{{- end }}
