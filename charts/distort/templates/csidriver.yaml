{{- include "distort.defaults" . -}}
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: storage.distort.io
  labels:
    {{- include "distort.labels" (dict "root" . "component" "csi-node") | nindent 4 }}
spec:
  attachRequired: true
  podInfoOnMount: false
  fsGroupPolicy: File
  seLinuxMount: {{ .Values.seLinuxMount | default false }}
  # The scheduler sends no pod to a domain without capacity for its new volume.
  storageCapacity: {{ .Values.csiController.storageCapacity.publish }}
  volumeLifecycleModes: [Persistent]
