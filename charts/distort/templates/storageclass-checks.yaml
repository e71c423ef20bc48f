{{- /* The CSI controller writes here what it makes of each StorageClass, for
       `kubectl distort preflight` and `explain`. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: distort-storage-classes
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "csi-controller") | nindent 4 }}
