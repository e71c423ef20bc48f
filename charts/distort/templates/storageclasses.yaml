{{- include "distort.defaults" . -}}
{{- range .Values.storageClasses }}
{{- /* Kubernetes refuses these changes, and Helm would stop with half of the upgrade applied. */}}
{{- $wanted := dict "parameters" dict "reclaimPolicy" (.reclaimPolicy | default "Delete") "volumeBindingMode" (.volumeBindingMode | default "WaitForFirstConsumer") }}
{{- range $key, $value := .parameters }}
{{- $_ := set $wanted.parameters $key (toString $value) }}
{{- end }}
{{- with $existing := lookup "storage.k8s.io/v1" "StorageClass" "" .name }}
{{- range $field, $value := $wanted }}
{{- $has := get $existing $field | default dict | toJson }}
{{- if ne $has (toJson $value) }}
{{- fail (printf "storageClasses: %s of StorageClass %s cannot change from %s to %s. Nothing was changed. Choose another name, or run `kubectl delete storageclass %s` first, which leaves its volumes alone" $field $existing.metadata.name $has (toJson $value) $existing.metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ .name }}
  labels:
    {{- include "distort.labels" (dict "root" $ "component" "csi-controller") | nindent 4 }}
  {{- if .default }}
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
  {{- end }}
provisioner: storage.distort.io
reclaimPolicy: {{ $wanted.reclaimPolicy }}
volumeBindingMode: {{ $wanted.volumeBindingMode }}
allowVolumeExpansion: true
{{- with .mountOptions }}
mountOptions:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .parameters }}
parameters:
  {{- range $key, $value := . }}
  {{ $key }}: {{ $value | quote }}
  {{- end }}
{{- end }}
{{- end }}
