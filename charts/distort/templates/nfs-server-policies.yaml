{{- include "distort.defaults" . -}}
{{- if include "distort.sharedVolumes" . }}
{{- /* RBAC alone would let the manager run any pod, or give a claim any directory of a host. */}}
{{- $label := "storage.distort.io/nfs-server" }}
{{- $isServer := printf "[object, oldObject].all(o, o == null || o.metadata.name.startsWith('nfs-') && o.metadata.?labels[?'%s'].orValue('') == o.metadata.name)" $label }}
{{- $selector := printf "{'%s': object.metadata.name}" $label }}
{{- $pod := "dyn(object.spec.template.spec)" }}
{{- $container := "dyn(object.spec.template.spec.containers[0])" }}
{{- $podFields := list "containers" "volumes" "serviceAccount" "serviceAccountName" "automountServiceAccountToken" "priorityClassName" "imagePullSecrets" "nodeSelector" "tolerations" "enableServiceLinks" "hostPID" "dnsPolicy" "restartPolicy" "schedulerName" "securityContext" "terminationGracePeriodSeconds" }}
{{- $containerFields := list "name" "image" "imagePullPolicy" "args" "env" "ports" "readinessProbe" "terminationMessagePath" "terminationMessagePolicy" "resources" "securityContext" "volumeMounts" }}
{{- range $policy := list
  (dict "name" "nfs-objects" "component" "manager" "operations" (list "CREATE" "UPDATE" "DELETE")
    "groups" (list "" "apps") "version" "v1" "resources" (list "statefulsets" "services" "persistentvolumeclaims" "persistentvolumes")
    "rules" (list $isServer)
    "message" "the manager writes only those StatefulSets, Services, claims and PersistentVolumes that belong to an NFS server")
  (dict "name" "nfs-pods" "component" "manager" "operations" (list "CREATE" "UPDATE")
    "groups" (list "apps") "version" "v1" "resources" (list "statefulsets")
    "rules" (list
      "object.spec.replicas == 1 && !has(object.spec.volumeClaimTemplates)"
      (printf "%s.all(k, k in %s) && size(%s.containers) == 1 && size(%s.securityContext) == 0" $pod (toJson $podFields) $pod $pod)
      (printf "%s.serviceAccountName == '%s'" $pod (include "distort.name" "nfs-server"))
      (printf "%s.all(k, k in %s)" $container (toJson $containerFields))
      (printf "%s.image == '%s' && %s.args == %s" $container (include "distort.image" (dict "root" . "name" "csi")) $container (include "distort.nfsServerArgs" .))
      (printf "%s.env.all(e, e.name == 'NODE_NAME' && has(e.valueFrom.fieldRef) || e.name.startsWith('HTTP2_') && !has(e.valueFrom))" $container)
      (printf "has(%s.readinessProbe.tcpSocket) && %s.ports.all(p, !has(p.hostPort))" $container $container)
      (printf "%s.volumeMounts.all(m, size(m) == 2 && m.mountPath == '/volume') && %s.terminationMessagePath == '/dev/termination-log'" $container $container)
      "object.spec.template.spec.volumes.all(v, has(v.persistentVolumeClaim) && v.persistentVolumeClaim.claimName == object.metadata.name)"
      "object.spec.template.metadata.annotations.all(k, k == 'storage.distort.io/shared-volume')"
      "object.spec.template.metadata.labels['app.kubernetes.io/component'] == 'nfs-server'")
    "message" "the pod of an NFS server is that of the chart's PodTemplate, with the server's own claim")
  (dict "name" "nfs-services" "component" "manager" "operations" (list "CREATE")
    "groups" (list "") "version" "v1" "resources" (list "services")
    "rules" (list (printf "object.spec.type == 'ClusterIP' && !has(object.spec.externalIPs) && object.spec.selector == %s" $selector))
    "message" "the Service of an NFS server leads only to that server, and only from within the cluster")
  (dict "name" "nfs-claims" "component" "manager" "operations" (list "CREATE")
    "groups" (list "") "version" "v1" "resources" (list "persistentvolumeclaims")
    "rules" (list (printf "object.spec.storageClassName == '' && !has(object.spec.volumeName) && object.spec.?selector.?matchLabels.orValue({}) == %s" $selector)
      "object.metadata.annotations.all(k, k == 'storage.distort.io/shared-volume')")
    "message" "the claim of an NFS server selects only that server's PersistentVolume")
  (dict "name" "nfs-volumes" "component" "manager" "operations" (list "CREATE")
    "groups" (list "") "version" "v1" "resources" (list "persistentvolumes")
    "rules" (list "has(object.spec.csi) && object.spec.csi.driver == 'storage.distort.io' && object.spec.persistentVolumeReclaimPolicy == 'Retain'"
      (printf "dyn(object.spec.claimRef)['namespace'] == '%s' && object.spec.claimRef.name == object.metadata.name" $.Release.Namespace))
    "message" "the PersistentVolume of an NFS server is one of DISTORT, is retained, and is reserved for that server's claim")
  (dict "name" "attachments" "component" "nfs-server" "operations" (list "UPDATE")
    "groups" (list "storage.distort.io") "version" "v1alpha1" "resources" (list "nvmevolumeattachments" "nvmevolumeattachments/status")
    "rules" (list
      "has(oldObject.spec.sharedVolume) && request.userInfo.?extra[?'authentication.kubernetes.io/pod-name'].orValue([]) == [oldObject.spec.targetNode + '-0']"
      "object.metadata.?labels == oldObject.metadata.?labels && object.metadata.?annotations == oldObject.metadata.?annotations"
      "object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences && object.?status.?portals == oldObject.?status.?portals")
    "message" "an NFS server only answers the attachments of its own clients")
}}
{{- $args := dict "root" $ "component" $policy.component }}
{{- $name := printf "%s-%s" (include "distort.name" $policy.component) $policy.name }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "distort.labels" $args | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: {{ toJson $policy.groups }}, apiVersions: [{{ $policy.version }}], operations: {{ toJson $policy.operations }}, resources: {{ toJson $policy.resources }}}
  matchConditions:
    - name: {{ $policy.component }}
      expression: {{ printf "request.userInfo.username == '%s'" (include "distort.user" $args) | quote }}
  validations:
    {{- range $policy.rules }}
    - expression: {{ quote . }}
      message: {{ quote $policy.message }}
      reason: Forbidden
    {{- end }}
{{ include "distort.policyBinding" (merge (dict "name" $name) $args) }}
{{- end }}
{{- end }}
