{{/* Name of a component's objects and service account: the one place. */}}
{{- define "distort.name" -}}
{{- printf "distort-%s" . -}}
{{- end -}}

{{/* The user that a component's pods are to the API server. */}}
{{- define "distort.user" -}}
{{- printf "system:serviceaccount:%s:%s" .root.Release.Namespace (include "distort.name" .component) -}}
{{- end -}}

{{/* Labels of every object. */}}
{{- define "distort.labels" -}}
app.kubernetes.io/name: distort
app.kubernetes.io/component: {{ .component }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version }}
{{- end -}}

{{/* Labels that select a component's pods; they never change. */}}
{{- define "distort.selector" -}}
app.kubernetes.io/name: distort
app.kubernetes.io/component: {{ .component }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
{{- end -}}

{{/* An image by digest or exact tag. */}}
{{- define "distort.image" -}}
{{- $image := index .root.Values.images .name | default dict -}}
{{- if $image.digest -}}
{{- printf "%s@%s" $image.repository $image.digest -}}
{{- else if or (not $image.tag) (eq $image.tag "latest") -}}
{{- fail (printf "images.%s.tag is %q: name an exact tag or a digest" .name ($image.tag | default "")) -}}
{{- else -}}
{{- printf "%s:%s" $image.repository $image.tag -}}
{{- end -}}
{{- end -}}

{{/* Refuses ports of the node that are given twice: agent and CSI driver share the
     network of a node that does both. */}}
{{- define "distort.checkPorts" -}}
{{- if eq (int .Values.agent.tcpPort) (int .Values.agent.rdmaPort) -}}
{{- fail (printf "agent.tcpPort and agent.rdmaPort are both %d: they must differ, since an RDMA device over Ethernet may listen on the same address" (int .Values.agent.tcpPort)) -}}
{{- end -}}
{{- $used := dict -}}
{{- if ne (int (.Values.agent.tlsPort | default 4422)) 4422 -}}
{{- $_ := set $used (toString (int .Values.agent.tlsPort)) "agent.tlsPort" -}}
{{- end -}}
{{- /* The defaults may be taken in a release that is older than these values. */ -}}
{{- $relayPort := int (.Values.csiNode.relayPort | default 4430) -}}
{{- if ne $relayPort 4430 -}}
{{- $_ := set $used (toString $relayPort) "csiNode.relayPort" -}}
{{- $_ := set $used (toString (add1 $relayPort)) "csiNode.relayPort + 1" -}}
{{- end -}}
{{- range $name, $port := dict "spdk.tcpPort" .Values.spdk.tcpPort "spdk.rdmaPort" .Values.spdk.rdmaPort "agent.tcpPort" .Values.agent.tcpPort "agent.rdmaPort" .Values.agent.rdmaPort "agent.healthPort" .Values.agent.healthPort "agent.metricsPort" .Values.agent.metricsPort "csiNode.healthPort" .Values.csiNode.healthPort "csiNode.metricsPort" .Values.csiNode.metricsPort -}}
{{- $port = toString (int $port) -}}
{{- with get $used $port -}}
{{- fail (printf "%s and %s are both %s: they are ports of one node and must differ" . $name $port) -}}
{{- end -}}
{{- if ne $port "0" -}}
{{- $_ := set $used $port $name -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The folder and the socket by which the agent speaks with SPDK: only root gets in. */}}
{{- define "distort.spdkFolder" -}}/run/distort-spdk{{- end -}}
{{- define "distort.spdkSocket" -}}{{ include "distort.spdkFolder" . }}/spdk.sock{{- end -}}

{{/* Pod settings that every component shares. */}}
{{- define "distort.pod" -}}
serviceAccountName: {{ include "distort.name" .component }}
automountServiceAccountToken: true
{{- with .values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- with .root.Values.images.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- $tolerations := .values.tolerations | default list }}
{{- if and (include "distort.podFailover" .root) (hasKey .values "replicas") }}
{{- /* After a drain both pods may be on one node. Kubernetes would replace them after five minutes. */}}
{{- $tolerations = prepend $tolerations (dict "key" "node.kubernetes.io/unreachable" "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 30) }}
{{- end }}
{{- with $tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* OpenTelemetry's variables, as items of env. */}}
{{- define "distort.otel" -}}
{{- range $name, $value := .Values.otel }}
- {name: {{ $name }}, value: {{ $value | quote }}}
{{- end }}
{{- end -}}

{{/* client-go gives up its connection to a silent API server after the sum of these times.
     Its default of 45 s would hold up failovers and fences for that long. */}}
{{- define "distort.apiServerPings" -}}
- {name: HTTP2_READ_IDLE_TIMEOUT_SECONDS, value: "5"}
- {name: HTTP2_PING_TIMEOUT_SECONDS, value: "10"}
{{- end -}}

{{/* Go collects garbage harder as it nears the container's limit, instead of being killed at it. */}}
{{- define "distort.memoryLimit" -}}
- name: GOMEMLIMIT
  valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: "1"}}
{{- end -}}

{{/* Not empty if pods fail over. */}}
{{- define "distort.podFailover" -}}
{{- if (.Values.podFailover).enabled }}true{{ end -}}
{{- end -}}

{{/* Not empty if claims may share a filesystem on a block class. */}}
{{- define "distort.sharedVolumes" -}}
{{- if (.Values.sharedVolumes).enabled }}true{{ end -}}
{{- end -}}

{{/* The arguments of an NFS server as JSON, for its pod and for the policy that pins that. */}}
{{- define "distort.nfsServerArgs" -}}
{{- list "--mode=nfs-server" (print "--namespace=" .Release.Namespace) (print "--nfs-threads=" (.Values.sharedVolumes.threads | default 16)) | toJson -}}
{{- end -}}

{{/* How many pods a Deployment has. Pod failover needs one that outlives any node. */}}
{{- define "distort.replicas" -}}
{{- if and (include "distort.podFailover" .root) (eq (int .values.replicas) 1) (not (hasKey (.values.nodeSelector | default dict) "kubernetes.io/hostname")) }}2{{ else }}{{ .values.replicas }}{{ end -}}
{{- end -}}

{{/* Replicas of a Deployment go to different nodes where there are several. */}}
{{- define "distort.spread" -}}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    {{- if include "distort.podFailover" .root }}
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor
    matchLabelKeys: [pod-template-hash]
    {{- else }}
    whenUnsatisfiable: ScheduleAnyway
    {{- end }}
    labelSelector:
      matchLabels:
        {{- include "distort.selector" . | nindent 8 }}
{{- end -}}

{{/* How the pods of a DaemonSet are replaced. */}}
{{- define "distort.updateStrategy" -}}
updateStrategy:
  type: {{ .type }}
  {{- if eq .type "RollingUpdate" }}
  {{- with .rollingUpdate }}
  rollingUpdate:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
{{- end -}}

{{/* Security context of containers that need nothing of the host. */}}
{{- define "distort.restricted" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
runAsNonRoot: true
runAsUser: 65532
runAsGroup: 65532
capabilities: {drop: [ALL]}
seccompProfile: {type: RuntimeDefault}
{{- end -}}

{{/* Probes that restart a container only when it is dead: it has an hour to start, and a minute
     for each answer, of which it may miss ten in a row. A restart makes a busy node busier.
     The argument is the body of httpGet. */}}
{{- define "distort.lifeProbes" -}}
startupProbe:
  httpGet: {{ . }}
  periodSeconds: 3
  timeoutSeconds: 60
  failureThreshold: 1200
livenessProbe:
  httpGet: {{ . }}
  periodSeconds: 60
  timeoutSeconds: 60
  failureThreshold: 10
{{- end -}}

{{/* Probes of the health server on a port called health; host is where it listens
     when that is not the pod's address. */}}
{{- define "distort.probes" -}}
{{- $where := "port: health" }}
{{- with .host }}{{ $where = printf "port: health, host: %s" . }}{{ end -}}
{{ include "distort.lifeProbes" (printf "{path: /healthz, %s}" $where) }}
readinessProbe:
  httpGet: {path: /readyz, {{ $where }}}
  periodSeconds: 5
  timeoutSeconds: 30
{{- end -}}

{{/* The rest of a sidecar's container: its port shows whether its election hangs,
     and serves metrics. It opens only when the driver has answered. */}}
{{- define "distort.sidecar" -}}
ports:
  - {name: {{ .port }}, containerPort: {{ .number }}}
{{ include "distort.lifeProbes" (printf "{path: /healthz/leader-election, port: %s}" .port) }}
resources:
  {{- toYaml .root.Values.csiController.sidecarResources | nindent 2 }}
securityContext:
  {{- include "distort.restricted" . | nindent 2 }}
volumeMounts:
  - {name: socket, mountPath: /csi}
{{- end -}}

{{/* Leader election of an upstream sidecar: its leader gives up after two thirds
     of the lease, as the manager does. */}}
{{- define "distort.sidecarElection" -}}
{{- $lease := int .Values.leaderElection.leaseSeconds -}}
- --leader-election
- --leader-election-namespace={{ .Release.Namespace }}
- --leader-election-lease-duration={{ $lease }}s
- --leader-election-renew-deadline={{ div (mul $lease 2) 3 }}s
- --leader-election-retry-period={{ max 1 (div $lease 7) }}s
{{- end -}}

{{/* "true" or "false": whether the sidecars read VolumeAttributesClasses. One that watches an API
     which the cluster lacks never starts its work. */}}
{{- define "distort.attributesClasses" -}}
{{- $asked := toString .Values.csiController.volumeAttributesClasses }}
{{- $served := semverCompare ">=1.34-0" .Capabilities.KubeVersion.Version }}
{{- $current := true }}
{{- range $name, $tags := dict "provisioner" "^v([6-9]|[1-9][0-9])[.]" "resizer" "^v([2-9]|[1-9][0-9])[.]" }}
{{- $image := get $.Values.images $name }}
{{- $current = and $current (not $image.digest) (regexMatch $tags (toString $image.tag)) }}
{{- end }}
{{- if and (eq $asked "true") $current (not $served) }}
{{- fail (printf "csiController.volumeAttributesClasses is true: these sidecars need Kubernetes 1.34 for it, and this is %s; set it to auto" .Capabilities.KubeVersion.Version) }}
{{- end }}
{{- or (eq $asked "true") (and (eq $asked "auto") $served $current) }}
{{- end -}}
