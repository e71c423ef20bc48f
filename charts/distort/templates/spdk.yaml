{{- include "distort.defaults" . -}}
{{- if eq .Values.spdk.mode "external" }}
{{- $args := dict "root" . "component" "spdk" "values" .Values.agent }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "distort.name" "spdk" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
data:
  # SPDK would look for a store inside every volume, and claim one in which it finds one.
  # The agent has it examine the drives.
  # By default SPDK authenticates every queue with ffdhe8192, and serves no I/O on that core meanwhile.
  config.json: |
    {"subsystems": [
      {"subsystem": "bdev", "config": [{"method": "bdev_set_options", "params": {"bdev_auto_examine": false}}]},
      {"subsystem": "nvmf", "config": [{"method": "nvmf_set_config", "params": {"dhchap_dhgroups": ["ffdhe2048"]}}]}
    ]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "distort.name" "spdk" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  # Hosts wait while a node's target is replaced, so an administrator says when.
  {{- include "distort.updateStrategy" .Values.spdk.updateStrategy | nindent 2 }}
  selector:
    matchLabels:
      {{- include "distort.selector" $args | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "distort.labels" $args | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      {{- with .Values.agent.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.images.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.agent.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.agent.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      # It listens on the node's addresses.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- if .Values.agent.loadModules }}
      # A target that has started without this module never takes a drive through it.
      initContainers:
        - name: load-vfio
          image: {{ include "distort.image" (dict "root" . "name" "agent") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          command: [modprobe, vfio-pci]
          resources:
            requests: {cpu: 10m}
            limits: {memory: 128Mi}
          securityContext:
            privileged: true
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: modules, mountPath: /lib/modules, readOnly: true}
      {{- end }}
      containers:
        - name: nvmf-tgt
          image: {{ include "distort.image" (dict "root" . "name" "spdk") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          command:
            - {{ .Values.spdk.target }}
            - -r
            - {{ include "distort.spdkSocket" . }}
            - -c
            - /etc/distort-spdk/config.json
            # Releases before 24.05 refuse dhchap_dhgroups, and would not start.
            - --json-ignore-init-errors
            - -m
            - {{ .Values.spdk.coreMask | quote }}
            - -s
            - {{ .Values.spdk.memoryMiB | quote }}
            {{- if .Values.spdk.interruptMode }}
            - --interrupt-mode
            {{- end }}
          resources:
            requests: {cpu: 100m}
            limits: {memory: 512Mi, hugepages-2Mi: {{ .Values.spdk.memoryMiB }}Mi}
          securityContext:
            # Drives are driven from user space: vfio, huge pages, raw memory.
            privileged: true
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: dev, mountPath: /dev}
            - {name: sys, mountPath: /sys}
            - {name: socket, mountPath: {{ include "distort.spdkFolder" . }}}
            - {name: config, mountPath: /etc/distort-spdk, readOnly: true}
            - {name: tmp, mountPath: /var/tmp}
            - {name: dpdk, mountPath: /var/run/dpdk}
      volumes:
        - {name: dev, hostPath: {path: /dev, type: Directory}}
        - {name: sys, hostPath: {path: /sys, type: Directory}}
        {{- if .Values.agent.loadModules }}
        - {name: modules, hostPath: {path: /lib/modules, type: Directory}}
        {{- end }}
        - {name: socket, hostPath: {path: {{ include "distort.spdkFolder" . }}, type: DirectoryOrCreate}}
        - {name: config, configMap: {name: {{ include "distort.name" "spdk" }}}}
        - {name: tmp, emptyDir: {}}
        - {name: dpdk, emptyDir: {}}
{{- end }}
