{{- include "distort.defaults" . -}}
{{- /*
Once the programs are gone nobody removes the finalizers of what is left: PVCs and
namespaces would hang. So `helm uninstall` begins with a hook that deletes a
ConfigMap, which the policies refuse as long as there is a volume or a claim on a
drive. Nothing has been deleted then, and the release is still deployed: Helm
deletes what is in a hook's place before it records that it began. (A hook that
cannot be created would leave a release that can be neither used nor upgraded.)

The API server enforces a deleted policy for up to a second. So without the guard the
ConfigMap says that it may be deleted, and an uninstall can follow the upgrade at once.

Output that is rendered without a cluster, for kustomize or Argo CD, has no guard: nothing
would run the hook in time. Data does not depend on it; finalizers keep that.
*/ -}}
{{- $guard := and .Values.uninstallGuard (not (empty (lookup "v1" "Namespace" "" "kube-system"))) }}
{{- $labels := include "distort.labels" (dict "root" . "component" "uninstall-guard") }}
{{- range $hook := $guard | ternary (list false true) (list false) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: distort-uninstall-guard
  {{- /* Helm fills in the hook's namespace. A post-renderer that is built on kustomize, as
         Flux's is, refuses two manifests that name the same object. */}}
  {{- if not $hook }}
  namespace: {{ $.Release.Namespace }}
  {{- end }}
  labels:
    {{- $labels | nindent 4 }}
  {{- if $hook }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  {{- end }}
{{- if not $guard }}
data:
  disabled: "true"
{{- end }}
{{- end }}
{{- if $guard }}
{{- range $resource, $kind := dict "partitions" "NVMePartition" "volumes" "Volume" "claims" "NVMeDeviceClaim" }}
{{- $namespaced := ne $kind "Volume" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: distort-uninstall-guard-{{ $resource }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: storage.distort.io/v1alpha1
    kind: {{ $kind }}
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [configmaps]
        resourceNames: [distort-uninstall-guard]
  validations:
    - expression: "has(oldObject.data) && 'disabled' in oldObject.data"
      messageExpression: {{ printf "'%s ' + %sparams.metadata.name + ' exists, and nobody could delete it without DISTORT: delete PersistentVolumeClaims and NVMeDeviceClaims first, or upgrade with uninstallGuard=false'" $kind (ternary "params.metadata.namespace + '/' + " "" $namespaced) | quote }}
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: distort-uninstall-guard-{{ $resource }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: distort-uninstall-guard-{{ $resource }}
  validationActions: [Deny]
  paramRef:
    {{- if $namespaced }}
    namespace: {{ $.Release.Namespace }}
    {{- end }}
    selector: {}
    parameterNotFoundAction: Allow
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
