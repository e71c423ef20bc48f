{{- include "distort.defaults" . -}}
{{- if .Values.networkPolicy.enabled }}
{{- range $component, $ports := dict "manager" (list "metrics") "csi-controller" (concat (list "metrics" "provisioner" "attacher" "resizer") (ternary (list "snapshotter") list .Values.snapshots.enabled)) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "distort.name" $component }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "distort.labels" (dict "root" $ "component" $component) | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "distort.selector" (dict "root" $ "component" $component) | nindent 6 }}
  policyTypes:
    - Ingress
    {{- if $.Values.networkPolicy.apiServerPorts }}
    - Egress
    {{- end }}
  {{- if $.Values.metrics.enabled }}
  ingress:
    - ports:
        {{- range $ports }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
      {{- with $.Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- else }}
  ingress: []
  {{- end }}
  {{- with $.Values.networkPolicy.apiServerPorts }}
  egress:
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        {{- range . }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
  {{- end }}
{{- end }}
{{- end }}
