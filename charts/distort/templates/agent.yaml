{{- include "distort.defaults" . -}}
{{- include "distort.checkPorts" . }}
{{- $args := dict "root" . "component" "agent" "values" .Values.agent }}
{{- /* Only an empty stateDir takes the node's key away; null does not. */}}
{{- $state := dig "stateDir" "/var/lib/distort/state" .Values.agent }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "distort.name" "agent" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  {{- include "distort.updateStrategy" .Values.agent.updateStrategy | nindent 2 }}
  selector:
    matchLabels:
      {{- include "distort.selector" $args | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "distort.labels" $args | nindent 8 }}
    spec:
      {{- include "distort.pod" $args | nindent 6 }}
      # nvmet listens in the network namespace of the process that links a port.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- if .Values.agent.nfs }}
      # exportfs and mount run in the mount namespace of the node's process 1.
      hostPID: true
      {{- end }}
      containers:
        - name: agent
          image: {{ include "distort.image" (dict "root" . "name" "agent") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args:
            - --node-name=$(NODE_NAME)
            {{- with .Values.agent.tcpInterface }}
            - --tcp-interface={{ . }}
            {{- else }}
            - --tcp-address=$(NODE_IP)
            {{- end }}
            {{- range .Values.agent.tcpCIDRs }}
            - --tcp-cidr={{ . }}
            {{- end }}
            {{- range .Values.agent.rdmaInterfaces }}
            - --rdma-interface={{ . }}
            {{- end }}
            {{- range .Values.agent.rdmaCIDRs }}
            - --rdma-cidr={{ . }}
            {{- end }}
            - --namespace={{ .Release.Namespace }}
            - --tcp-port={{ .Values.agent.tcpPort }}
            - --rdma-port={{ .Values.agent.rdmaPort }}
            {{- if ne (int (.Values.agent.tlsPort | default 4422)) 4422 }}
            {{- /* An older agent refuses the flag. */}}
            - --tls-port={{ .Values.agent.tlsPort }}
            {{- end }}
            - --load-modules={{ .Values.agent.loadModules }}
            - --health-probe-bind-address=127.0.0.1:{{ .Values.agent.healthPort }}
            {{- if .Values.metrics.enabled }}
            - --metrics-bind-address=:{{ .Values.agent.metricsPort }}
            {{- end }}
            {{- if .Values.agent.nfs }}
            - --nfs
            {{- else }}
            - --procfs-root=/host/proc
            {{- end }}
            {{- range .Values.agent.blockDevices }}
            - {{ printf "--block-devices=%s" . | quote }}
            {{- end }}
            {{- range .Values.agent.sharedSerials }}
            - {{ printf "--shared-serials=%s" . | quote }}
            {{- end }}
            {{- range .Values.agent.denySerials }}
            - --device-deny={{ . }}
            {{- end }}
            {{- if ne .Values.spdk.mode "none" }}
            - --spdk-socket={{ include "distort.spdkSocket" . }}
            - --spdk-memory={{ .Values.spdk.memoryMiB }}
            - --spdk-queues={{ .Values.spdk.queues }}
            {{- with .Values.spdk.tcpPort }}
            - --spdk-tcp-port={{ . }}
            {{- end }}
            {{- with .Values.spdk.rdmaPort }}
            - --spdk-rdma-port={{ . }}
            {{- end }}
            {{- end }}
            {{- if eq .Values.spdk.mode "managed" }}
            - --spdk-target={{ .Values.spdk.target }}
            - --spdk-core-mask={{ .Values.spdk.coreMask }}
            - --spdk-interrupt-mode={{ .Values.spdk.interruptMode }}
            {{- end }}
            {{- with .Values.agent.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: NODE_IP
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            {{- if .Values.agent.udevRulesDir }}
            # Not a flag, which an older agent would refuse.
            - {name: DISTORT_UDEV_RULES_DIR, value: /host/udev-rules}
            {{- end }}
            {{- if $state }}
            - {name: DISTORT_STATE_DIR, value: /host/state}
            {{- end }}
            {{- with .Values.csiNode.shutdownMarker }}
            - {name: DISTORT_SHUTDOWN_MARKER, value: /host/shutdown/{{ base . }}}
            {{- end }}
            {{- if .Values.agent.keepWriteCaches }}
            - {name: DISTORT_KEEP_WRITE_CACHES, value: "true"}
            {{- end }}
            {{- if eq (toString .Values.agent.localPath) "false" }}
            - {name: DISTORT_NO_LOCAL_PATH, value: "true"}
            {{- end }}
            {{- include "distort.apiServerPings" . | nindent 12 }}
            {{- with include "distort.otel" . }}
            {{- . | trim | nindent 12 }}
            {{- end }}
          ports:
            - {name: health, containerPort: {{ .Values.agent.healthPort }}}
            {{- if .Values.metrics.enabled }}
            - {name: metrics, containerPort: {{ .Values.agent.metricsPort }}}
            {{- end }}
          {{- include "distort.probes" (dict "host" "127.0.0.1") | nindent 10 }}
          resources:
            {{- if eq .Values.spdk.mode "managed" }}
            {{- $pages := dict "limits" (dict "hugepages-2Mi" (printf "%dMi" (int .Values.spdk.memoryMiB))) }}
            {{- toYaml (mergeOverwrite (deepCopy .Values.agent.resources) $pages) | nindent 12 }}
            {{- else }}
            {{- toYaml .Values.agent.resources | nindent 12 }}
            {{- end }}
          securityContext:
            # Drives are opened as block devices whose numbers are not known
            # before, which the device cgroup of an unprivileged container denies.
            privileged: true
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: dev, mountPath: /dev}
            - {name: sys, mountPath: /sys}
            - {name: modules, mountPath: /lib/modules, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if not .Values.agent.nfs }}
            # What the node has mounted or swaps to is never exported.
            - {name: mounts, mountPath: /host/proc/1/mountinfo, readOnly: true}
            - {name: swaps, mountPath: /host/proc/swaps, readOnly: true}
            - {name: release, mountPath: /host/proc/sys/kernel/osrelease, readOnly: true}
            {{- end }}
            {{- if $state }}
            - {name: state, mountPath: /host/state}
            {{- end }}
            {{- if .Values.agent.udevRulesDir }}
            - {name: udev-rules, mountPath: /host/udev-rules}
            {{- end }}
            {{- if .Values.csiNode.shutdownMarker }}
            - {name: shutdown-marker, mountPath: /host/shutdown, readOnly: true}
            {{- end }}
            {{- if ne .Values.spdk.mode "none" }}
            - {name: spdk, mountPath: {{ include "distort.spdkFolder" . }}}
            {{- end }}
            {{- if eq .Values.spdk.mode "managed" }}
            - {name: tmp, mountPath: /var/tmp}
            - {name: tmp, mountPath: /var/run/dpdk, subPath: dpdk}
            {{- end }}
      volumes:
        - {name: dev, hostPath: {path: /dev, type: Directory}}
        - {name: sys, hostPath: {path: /sys, type: Directory}}
        - {name: modules, hostPath: {path: /lib/modules, type: Directory}}
        - {name: tmp, emptyDir: {}}
        {{- if not .Values.agent.nfs }}
        - {name: mounts, hostPath: {path: /proc/1/mountinfo}}
        - {name: swaps, hostPath: {path: /proc/swaps}}
        - {name: release, hostPath: {path: /proc/sys/kernel/osrelease}}
        {{- end }}
        {{- with $state }}
        - {name: state, hostPath: {path: {{ . }}, type: DirectoryOrCreate}}
        {{- end }}
        {{- with .Values.agent.udevRulesDir }}
        - {name: udev-rules, hostPath: {path: {{ . }}, type: DirectoryOrCreate}}
        {{- end }}
        {{- with .Values.csiNode.shutdownMarker }}
        - {name: shutdown-marker, hostPath: {path: {{ dir . }}, type: Directory}}
        {{- end }}
        {{- if eq .Values.spdk.mode "external" }}
        - {name: spdk, hostPath: {path: {{ include "distort.spdkFolder" . }}, type: DirectoryOrCreate}}
        {{- else if eq .Values.spdk.mode "managed" }}
        - {name: spdk, emptyDir: {}}
        {{- end }}
