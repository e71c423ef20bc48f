{{- include "distort.defaults" . -}}
{{- $args := dict "root" . "component" "csi-node" "values" .Values.csiNode }}
{{- $plugin := printf "%s/plugins/storage.distort.io" .Values.kubeletDir }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "distort.name" "csi-node" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  {{- include "distort.updateStrategy" .Values.csiNode.updateStrategy | nindent 2 }}
  selector:
    matchLabels:
      {{- include "distort.selector" $args | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "distort.labels" $args | nindent 8 }}
    spec:
      {{- include "distort.pod" $args | nindent 6 }}
      # The initiator connects from the network namespace of the process that
      # writes to /dev/nvme-fabrics.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      # At a shutdown the plugin outlasts the pods with volumes. CRI-O has systemd kill it after this time.
      terminationGracePeriodSeconds: 90
      containers:
        - name: distort-csi
          image: {{ include "distort.image" (dict "root" . "name" "csi") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args:
            - --mode=node
            - --endpoint=unix://{{ $plugin }}/csi.sock
            - --node-id=$(NODE_NAME)
            - --namespace={{ .Release.Namespace }}
            - --kubelet-dir={{ .Values.kubeletDir }}
            - --registration-dir={{ .Values.kubeletDir }}/plugins_registry
            - --topology-key={{ .Values.topologyKey }}
            {{- with .Values.networkDomain }}
            - --network-domain={{ . }}
            {{- end }}
            - --load-modules={{ .Values.csiNode.loadModules }}
            - --max-volumes={{ .Values.csiNode.maxVolumes }}
            - --shutdown-marker={{ with .Values.csiNode.shutdownMarker }}/host{{ . }}{{ else }}none{{ end }}
            - --health-probe-bind-address=127.0.0.1:{{ .Values.csiNode.healthPort }}
            {{- if .Values.metrics.enabled }}
            - --metrics-bind-address=:{{ .Values.csiNode.metricsPort }}
            {{- end }}
            {{- with .Values.csiNode.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            # Not a flag, which an older image would refuse.
            - {name: FS_GROUP, value: {{ .Values.csiNode.fsGroup | default (ternary "Always" "Kubelet" .Values.agent.nfs) }}}
            {{- with .Values.csiNode.rebuildRate }}
            - {name: REBUILD_RATE, value: {{ quote . }}}
            {{- end }}
            {{- with .Values.csiNode.relayPort }}
            - {name: RELAY_PORT, value: {{ quote . }}}
            {{- end }}
            {{- include "distort.memoryLimit" . | nindent 12 }}
            {{- if .Values.csiNode.runDir }}
            - {name: RUN_DIR, value: /host-run}
            {{- end }}
            {{- include "distort.apiServerPings" . | nindent 12 }}
            {{- with include "distort.otel" . }}
            {{- . | trim | nindent 12 }}
            {{- end }}
          ports:
            - {name: health, containerPort: {{ .Values.csiNode.healthPort }}}
            {{- if .Values.metrics.enabled }}
            - {name: metrics, containerPort: {{ .Values.csiNode.metricsPort }}}
            {{- end }}
          {{- include "distort.probes" (dict "host" "127.0.0.1") | nindent 10 }}
          resources:
            {{- toYaml .Values.csiNode.resources | nindent 12 }}
          securityContext:
            # Bidirectional mount propagation is refused to any other container.
            privileged: true
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: kubelet, mountPath: {{ .Values.kubeletDir }}, mountPropagation: Bidirectional}
            - {name: dev, mountPath: /dev}
            - {name: sys, mountPath: /sys}
            - {name: modules, mountPath: /lib/modules, readOnly: true}
            {{- with .Values.csiNode.shutdownMarker }}
            - {name: shutdown-marker, mountPath: /host{{ dir . }}, readOnly: true}
            {{- end }}
            {{- if .Values.csiNode.runDir }}
            - {name: run, mountPath: /host-run/distort}
            - {name: utab, mountPath: /host-run/mount}
            - {name: systemd, mountPath: /host-run/systemd, readOnly: true}
            - {name: udev-rules, mountPath: /host-run/udev/rules.d}
            {{- end }}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: kubelet, hostPath: {path: {{ .Values.kubeletDir }}, type: Directory}}
        - {name: dev, hostPath: {path: /dev, type: Directory}}
        - {name: sys, hostPath: {path: /sys, type: Directory}}
        - {name: modules, hostPath: {path: /lib/modules, type: Directory}}
        {{- with .Values.csiNode.shutdownMarker }}
        - {name: shutdown-marker, hostPath: {path: {{ dir . }}, type: Directory}}
        {{- end }}
        {{- with .Values.csiNode.runDir }}
        - {name: run, hostPath: {path: {{ . }}/distort, type: DirectoryOrCreate}}
        - {name: utab, hostPath: {path: {{ . }}/mount, type: DirectoryOrCreate}}
        - {name: systemd, hostPath: {path: {{ . }}/systemd, type: DirectoryOrCreate}}
        - {name: udev-rules, hostPath: {path: {{ . }}/udev/rules.d, type: DirectoryOrCreate}}
        {{- end }}
        - {name: tmp, emptyDir: {}}
