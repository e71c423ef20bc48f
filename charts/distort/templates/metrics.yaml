{{- include "distort.defaults" . -}}
{{- if .Values.metrics.enabled }}
{{- range $component, $ports := dict
  "manager" (dict "metrics" 8080)
  "agent" (dict "metrics" .Values.agent.metricsPort)
  "csi-controller" (merge (dict "metrics" 8080 "provisioner" 8082 "attacher" 8083 "resizer" 8084) (ternary (dict "snapshotter" 8085) dict .Values.snapshots.enabled))
  "csi-node" (dict "metrics" .Values.csiNode.metricsPort)
}}
{{- $args := dict "root" $ "component" $component }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "distort.name" $component }}-metrics
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  clusterIP: None
  selector:
    {{- include "distort.selector" $args | nindent 4 }}
  ports:
    {{- range $name, $port := $ports }}
    - {name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }}, protocol: TCP}
    {{- end }}
{{- if $.Values.metrics.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "distort.name" $component }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
    {{- with $.Values.metrics.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "distort.selector" $args | nindent 6 }}
  endpoints:
    {{- range $name, $_ := $ports }}
    - port: {{ $name }}
      interval: {{ $.Values.metrics.serviceMonitor.interval }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
