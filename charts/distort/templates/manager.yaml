{{- include "distort.defaults" . -}}
{{- $args := dict "root" . "component" "manager" "values" .Values.manager }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "distort.name" "manager" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  replicas: {{ include "distort.replicas" $args }}
  selector:
    matchLabels:
      {{- include "distort.selector" $args | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "distort.labels" $args | nindent 8 }}
    spec:
      {{- include "distort.pod" $args | nindent 6 }}
      {{- include "distort.spread" $args | nindent 6 }}
      containers:
        - name: manager
          image: {{ include "distort.image" (dict "root" . "name" "manager") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args:
            - --namespace={{ .Release.Namespace }}
            {{- if ne .Values.topologyKey "topology.storage.distort.io/network-domain" }}
            {{- /* A manager before 0.2.0 refuses the flag. */}}
            - --topology-key={{ .Values.topologyKey }}
            {{- end }}
            - --default-network-domain={{ .Values.defaultNetworkDomain }}
            - --leader-elect=true
            - --leader-elect-lease-duration={{ .Values.leaderElection.leaseSeconds }}s
            - --health-probe-bind-address=:8081
            {{- if .Values.metrics.enabled }}
            - --metrics-bind-address=:8080
            {{- end }}
            {{- if include "distort.podFailover" . }}
            - --pod-failover
            - --pod-failover-delay={{ .Values.podFailover.delaySeconds | default 10 }}s
            {{- end }}
            {{- with .Values.autoClaim }}
            - {{ printf "--auto-claim=%s" (toJson .) | quote }}
            {{- end }}
            {{- with .Values.manager.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            {{- include "distort.memoryLimit" . | nindent 12 }}
            - {name: DISTORT_WATCH_NODES, value: "true"}
            {{- with .Values.upkeep }}
            - {name: DISTORT_TRIM_SCHEDULE, value: {{ .trim | default "" | quote }}}
            - {name: DISTORT_VERIFY_SCHEDULE, value: {{ .verify | default "" | quote }}}
            {{- end }}
            {{- if .Values.drainGuard }}
            - {name: DISTORT_DRAIN_GUARD_TEMPLATE, value: {{ include "distort.name" "drain-guard" }}}
            {{- end }}
            {{- if include "distort.sharedVolumes" . }}
            - {name: DISTORT_NFS_SERVER_TEMPLATE, value: {{ include "distort.name" "nfs-server" }}}
            {{- end }}
            {{- if .Values.replaceStuckPlugins }}
            - {name: DISTORT_REPLACE_STUCK_PLUGINS, value: "true"}
            {{- end }}
            {{- if .Values.autoscalerGuard }}
            - {name: DISTORT_ANNOTATE_NODES, value: "true"}
            {{- end }}
            {{- include "distort.apiServerPings" . | nindent 12 }}
            {{- with include "distort.otel" . }}
            {{- . | trim | nindent 12 }}
            {{- end }}
          ports:
            - {name: health, containerPort: 8081}
            {{- if .Values.metrics.enabled }}
            - {name: metrics, containerPort: 8080}
            {{- end }}
          {{- if .Values.drainGuard }}
          {{- /* If all nodes are cordoned, a manager that a drain evicts has no successor to remove that node's guard. */}}
          lifecycle: {preStop: {sleep: {seconds: 5}}}
          {{- end }}
          {{- include "distort.probes" dict | nindent 10 }}
          resources:
            {{- toYaml .Values.manager.resources | nindent 12 }}
          securityContext:
            {{- include "distort.restricted" . | nindent 12 }}
