{{- include "distort.defaults" . -}}
{{- $name := include "distort.name" "nfs-server" }}
{{- if include "distort.sharedVolumes" . }}
{{- $values := deepCopy .Values.sharedVolumes }}
{{- /* A server's node stages its volume, so it needs the plugin. */}}
{{- $_ := set $values "nodeSelector" (merge dict ($values.nodeSelector | default dict) (.Values.csiNode.nodeSelector | default dict)) }}
{{- $args := dict "root" . "component" "nfs-server" "values" $values }}
{{- /* The manager creates a StatefulSet from this for each shared volume that has clients. */}}
apiVersion: v1
kind: PodTemplate
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
template:
  metadata:
    labels:
      {{- include "distort.selector" $args | nindent 6 }}
  spec:
    {{- include "distort.pod" $args | nindent 4 }}
    enableServiceLinks: false
    # The program finds the threads of nfsd among the host's processes, and subjects them to the volume's I/O limits.
    hostPID: true
    containers:
      - name: server
        image: {{ include "distort.image" (dict "root" . "name" "csi") }}
        imagePullPolicy: {{ .Values.images.pullPolicy }}
        args: {{ include "distort.nfsServerArgs" . }}
        env:
          - name: NODE_NAME
            valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          {{- include "distort.apiServerPings" . | nindent 10 }}
        ports:
          - {name: nfs, containerPort: 2049}
        readinessProbe:
          tcpSocket: {port: nfs}
          periodSeconds: 5
          timeoutSeconds: 10
        terminationMessagePolicy: FallbackToLogsOnError
        resources:
          {{- toYaml ($values.resources | default dict) | nindent 10 }}
        securityContext:
          # It mounts nfsd's filesystems, which no confined container may.
          privileged: true
          readOnlyRootFilesystem: true
        volumeMounts:
          - {name: volume, mountPath: /volume}
    volumes:
      - {name: volume, persistentVolumeClaim: {claimName: set-by-the-manager}}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
rules:
  # A server answers the attachments of its clients. A policy refuses any other.
  - apiGroups: [storage.distort.io]
    resources: [nvmevolumeattachments]
    verbs: [list, watch, patch]
  - apiGroups: [storage.distort.io]
    resources: [nvmevolumeattachments/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }}}
{{- else }}
{{- range (lookup "v1" "Service" .Release.Namespace "").items }}
{{- if hasKey (.metadata.labels | default dict) "storage.distort.io/nfs-server" }}
{{- fail (printf "sharedVolumes.enabled is false, and Service %s belongs to a shared volume: delete the claims of shared volumes first" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
