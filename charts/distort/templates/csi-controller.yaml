{{- include "distort.defaults" . -}}
{{- $args := dict "root" . "component" "csi-controller" "values" .Values.csiController }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "distort.name" "csi-controller" }}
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
      securityContext:
        # The containers share the socket, and nobody else.
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
      containers:
        - name: distort-csi
          image: {{ include "distort.image" (dict "root" . "name" "csi") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args:
            - --mode=controller
            - --endpoint=unix:///csi/private/csi.sock
            - --namespace={{ .Release.Namespace }}
            - --default-backend={{ .Values.defaultBackend }}
            - --topology-key={{ .Values.topologyKey }}
            - --default-network-domain={{ .Values.defaultNetworkDomain }}
            - --health-probe-bind-address=:8081
            {{- if .Values.metrics.enabled }}
            - --metrics-bind-address=:8080
            {{- end }}
            {{- with .Values.csiController.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            {{- include "distort.memoryLimit" . | nindent 12 }}
            # Not flags, which an older image would refuse.
            - {name: SPDK_CORE_MASK, value: {{ .Values.spdk.coreMask | quote }}}
            {{- /* YAML reads a bare off as false. */}}
            - {name: DISTORT_AUTHENTICATION, value: {{ eq (toString .Values.authentication) "false" | ternary "off" (.Values.authentication | default "preferred") | quote }}}
            {{- if include "distort.sharedVolumes" . }}
            - {name: DISTORT_SHARED_VOLUMES, value: "true"}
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
          {{- include "distort.probes" dict | nindent 10 }}
          resources:
            {{- toYaml .Values.csiController.resources | nindent 12 }}
          securityContext:
            {{- include "distort.restricted" . | nindent 12 }}
          volumeMounts:
            - {name: socket, mountPath: /csi}
        - name: csi-provisioner
          image: {{ include "distort.image" (dict "root" . "name" "provisioner") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args:
            - --csi-address=/csi/private/csi.sock
            - --http-endpoint=:8082
            {{- include "distort.sidecarElection" . | nindent 12 }}
            - --feature-gates=Topology=true,VolumeAttributesClass={{ include "distort.attributesClasses" . }}
            # A volume that binds late goes to its pod's network domain or nowhere.
            - --strict-topology
            - --extra-create-metadata
            - --timeout={{ .Values.csiController.timeout }}
            - --worker-threads={{ .Values.csiController.workerThreads }}
            - --kube-api-qps={{ .Values.csiController.kubeAPIQPS }}
            - --kube-api-burst={{ .Values.csiController.kubeAPIBurst }}
            {{- if .Values.csiController.storageCapacity.publish }}
            - --enable-capacity
            - --capacity-ownerref-level=2
            - --capacity-poll-interval={{ .Values.csiController.storageCapacity.pollInterval }}
            {{- end }}
          env:
            # The objects with capacities belong to this pod's Deployment.
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- include "distort.apiServerPings" . | nindent 12 }}
          {{- include "distort.sidecar" (dict "root" . "port" "provisioner" "number" 8082) | nindent 10 }}
        - name: csi-attacher
          image: {{ include "distort.image" (dict "root" . "name" "attacher") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args:
            - --csi-address=/csi/private/csi.sock
            - --http-endpoint=:8083
            {{- include "distort.sidecarElection" . | nindent 12 }}
            - --timeout={{ .Values.csiController.timeout }}
            - --worker-threads={{ .Values.csiController.workerThreads }}
            - --kube-api-qps={{ .Values.csiController.kubeAPIQPS }}
            - --kube-api-burst={{ .Values.csiController.kubeAPIBurst }}
          env:
            {{- include "distort.apiServerPings" . | nindent 12 }}
          {{- include "distort.sidecar" (dict "root" . "port" "attacher" "number" 8083) | nindent 10 }}
        - name: csi-resizer
          image: {{ include "distort.image" (dict "root" . "name" "resizer") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args:
            - --csi-address=/csi/private/csi.sock
            - --http-endpoint=:8084
            {{- include "distort.sidecarElection" . | nindent 12 }}
            - --timeout={{ .Values.csiController.timeout }}
            - --workers={{ .Values.csiController.workerThreads }}
            - --kube-api-qps={{ .Values.csiController.kubeAPIQPS }}
            - --kube-api-burst={{ .Values.csiController.kubeAPIBurst }}
            - --feature-gates=VolumeAttributesClass={{ include "distort.attributesClasses" . }}
            # The driver expands volumes in use; no pods need be watched.
            - --handle-volume-inuse-error=false
          env:
            {{- include "distort.apiServerPings" . | nindent 12 }}
          {{- include "distort.sidecar" (dict "root" . "port" "resizer" "number" 8084) | nindent 10 }}
        {{- if .Values.snapshots.enabled }}
        - name: csi-snapshotter
          image: {{ include "distort.image" (dict "root" . "name" "snapshotter") }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args:
            - --csi-address=/csi/private/csi.sock
            - --http-endpoint=:8085
            # It misses a deletion that comes just as a snapshot becomes ready, until its
            # next resync, by default 15 minutes later. A resync of ready snapshots makes no call.
            - --resync-period=1m
            - --extra-create-metadata
            {{- include "distort.sidecarElection" . | nindent 12 }}
            - --timeout={{ .Values.csiController.timeout }}
            - --worker-threads={{ .Values.csiController.workerThreads }}
            - --kube-api-qps={{ .Values.csiController.kubeAPIQPS }}
            - --kube-api-burst={{ .Values.csiController.kubeAPIBurst }}
          env:
            {{- include "distort.apiServerPings" . | nindent 12 }}
          {{- include "distort.sidecar" (dict "root" . "port" "snapshotter" "number" 8085) | nindent 10 }}
        {{- end }}
      volumes:
        - {name: socket, emptyDir: {medium: Memory}}
