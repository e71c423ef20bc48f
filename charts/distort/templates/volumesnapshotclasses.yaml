{{- include "distort.defaults" . -}}
{{- /* Each class is made in the kinds that the cluster has: for volumes, and for groups of them. */ -}}
{{- range $api := list (list "snapshot" "VolumeSnapshotClass") (list "groupsnapshot" "VolumeGroupSnapshotClass") }}
{{- $version := printf "%s.storage.k8s.io/v1" (first $api) }}
{{- if and $.Values.snapshots.enabled ($.Capabilities.APIVersions.Has $version) }}
{{- range $.Values.snapshots.classes }}
---
apiVersion: {{ $version }}
kind: {{ last $api }}
metadata:
  name: {{ .name }}
  labels:
    {{- include "distort.labels" (dict "root" $ "component" "csi-controller") | nindent 4 }}
  {{- if .default }}
  annotations:
    {{ first $api }}.storage.kubernetes.io/is-default-class: "true"
  {{- end }}
driver: storage.distort.io
deletionPolicy: {{ .deletionPolicy | default "Delete" }}
{{- end }}
{{- end }}
{{- end }}
