{{- include "distort.defaults" . -}}
{{- $args := dict "root" . "component" "monitoring" }}
{{- if .Values.metrics.prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "distort.name" "monitoring" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  {{- .Files.Get "files/alerts.yaml" | nindent 2 }}
{{- end }}
{{- if .Values.metrics.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "distort.name" "dashboard" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
    grafana_dashboard: "1"
data:
  distort.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
