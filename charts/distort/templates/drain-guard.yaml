{{- include "distort.defaults" . -}}
{{- if .Values.drainGuard }}
{{- /* The manager creates two pods from this on each node that stores a replica. The template owns those
       pods and their budgets, so Kubernetes deletes them with it. */}}
{{- $args := dict "root" . "component" "drain-guard" }}
apiVersion: v1
kind: PodTemplate
metadata:
  name: {{ include "distort.name" "drain-guard" }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
template:
  metadata:
    labels:
      {{- include "distort.selector" $args | nindent 6 }}
  spec:
    automountServiceAccountToken: false
    enableServiceLinks: false
    {{- /* So a guard is gone at once, even if its node is dead. */}}
    terminationGracePeriodSeconds: 0
    {{- /* Karpenter does not wait for a pod that tolerates its NoSchedule taint. */}}
    tolerations:
      - {operator: Exists, effect: NoExecute}
    {{- with .Values.images.pullSecrets }}
    imagePullSecrets:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    containers:
      - name: guard
        image: {{ include "distort.image" (dict "root" . "name" "manager") }}
        imagePullPolicy: {{ .Values.images.pullPolicy }}
        args: [--idle]
        resources:
          {{- /* It bypasses the scheduler, and kubelet would refuse a request on a full node. */}}
          requests: {cpu: "0", memory: "0"}
          limits: {memory: 64Mi}
        securityContext:
          {{- include "distort.restricted" . | nindent 10 }}
{{- end }}
