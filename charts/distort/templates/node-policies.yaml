{{- /*
RBAC cannot say "only your own node", so these policies do. The
node is that of the pod which the token is bound to; a token that names none is
refused. `of` is the node that an object belongs to; the object before the change
is checked too, so that none can be taken over. What must hold besides is in
`also`.
*/ -}}
{{- /* Each rule lists what a node may change, so that a new field or annotation is closed to it. */}}
{{- $only := "[dyn(NEW), dyn(OLD)].all(m, m.all(k, k in KEYS || dyn(NEW)[?k] == dyn(OLD)[?k]))" }}
{{- $ofStatus := $only | replace "NEW" "dyn(object).?status.orValue({})" | replace "OLD" "dyn(oldObject).?status.orValue({})" }}
{{- $ofMetadata := $only | replace "NEW" "object.metadata.?annotations.orValue({})" | replace "OLD" "oldObject.metadata.?annotations.orValue({})" | printf "object.metadata.?labels == oldObject.metadata.?labels && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences && %s" }}
{{- $ofReplica := $only | replace "NEW" "r" | replace "OLD" "old" }}
{{- $eachReplica := "object.?status.?replicas.orValue([]).all(r, oldObject.status.replicas.all(old, old.name != r.name || (%s)))" }}
{{- $unguarded := replace "KEYS" "['storage.distort.io/rolled-back']" $ofMetadata }}
{{- /* What identity.DeviceName makes of a node's name. */}}
{{- $devicePrefix := "(size(variables.node) > 40 ? variables.node.substring(0, 40) : variables.node).replace('.', '-').find('.*[^-]')" }}
{{- range $policy := list
  (dict "name" "drives" "component" "agent" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "nvmedevices" "nvmedevices/status")
    "of" "OBJECT.spec.nodeName"
    "also" (list
      (dict "expression" (printf "request.operation != 'CREATE' || variables.node == '' || object.metadata.name.matches('^(' + %s + '-|' + variables.node.replace('.', '[.]') + '[.])[0-9a-f]{16}$')" $devicePrefix) "message" "the name of an NVMeDevice must be its node's and 16 hexadecimal digits")))
  (dict "name" "storage-node" "component" "agent" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "rdmastoragenodes" "rdmastoragenodes/status")
    "of" "OBJECT.metadata.name == OBJECT.spec.nodeName ? OBJECT.spec.nodeName : ''")
  (dict "name" "partitions" "component" "agent" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "nvmepartitions" "nvmepartitions/status")
    "of" "OBJECT.spec.?nodeName.orValue('')"
    "also" (list
      (dict "expression" "request.operation != 'UPDATE' || object.spec == oldObject.spec" "message" "an agent changes no spec of an NVMePartition")
      (dict "expression" (printf "request.operation != 'UPDATE' || %s" $unguarded) "message" "an agent sets no label, no owner, and no annotation but storage.distort.io/rolled-back")))
  (dict "name" "volumes" "component" "agent" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "volumes" "volumes/status")
    "of" "OBJECT.spec.?ownerNode.orValue('')"
    "also" (list
      (dict "expression" "request.operation != 'UPDATE' || object.spec == oldObject.spec" "message" "an agent changes no spec of a Volume")
      (dict "expression" (printf "request.operation != 'UPDATE' || %s" $unguarded) "message" "an agent sets no label, no owner, and no annotation but storage.distort.io/rolled-back")))
  (dict "name" "snapshots" "component" "agent" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "snapshots" "snapshots/status")
    "of" "OBJECT.spec.nodeName"
    "also" (list
      (dict "expression" "request.operation != 'UPDATE' || object.spec == oldObject.spec" "message" "an agent changes no spec of a Snapshot")
      (dict "expression" (printf "request.operation != 'UPDATE' || %s" $unguarded) "message" "an agent sets no label, no owner, and no annotation but storage.distort.io/rolled-back")))
  (dict "name" "pools" "component" "agent" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "storagenodes" "storagenodes/status")
    "of" "OBJECT.metadata.name"
    "also" (list
      (dict "expression" "request.operation != 'UPDATE' || object.?status.?reservations == oldObject.?status.?reservations" "message" "status.reservations are the manager's")))
  (dict "name" "attachments" "component" "agent" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "nvmevolumeattachments" "nvmevolumeattachments/status")
    "of" "OBJECT.spec.targetNode"
    "also" (list
      (dict "expression" (printf "request.operation != 'UPDATE' || %s" $unguarded) "message" "an agent sets no label, no owner, and no annotation but storage.distort.io/rolled-back")))
  (dict "name" "heartbeat" "component" "agent" "group" "coordination.k8s.io" "version" "v1"
    "resources" (list "leases")
    "of" "OBJECT.metadata.name.startsWith('distort-agent-') ? OBJECT.metadata.name.substring(14) : ''"
    "also" (list
      (dict "expression" "request.operation == 'DELETE' || object.spec.?holderIdentity.orValue('') == variables.node" "message" "an agent holds its Lease itself")))
  (dict "name" "attachments" "component" "csi-node" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "nvmevolumeattachments" "nvmevolumeattachments/status")
    "of" "OBJECT.spec.nodeID"
    "also" (list
      (dict "expression" "request.subResource == 'status'" "message" "a node changes nothing but the format record, its own key and what it reports of its stage")
      (dict "expression" "!object.?status.?holes.hasValue() || object.?status.?holes == oldObject.?status.?holes" "message" "status.holes are the agent's")
      (dict "expression" (replace "KEYS" "['filesystem', 'hostPublicKey', 'hostCannotAuthenticate', 'acceptedLoss', 'lastStageFailure', 'lastStageWarning', 'holesRequest', 'holesSince', 'holes', 'checkpointRequest', 'flush', 'freeze', 'trim', 'expansion', 'ioLimitsError', 'ioLimitsLifted']" $ofStatus) "message" "a node writes its format record, its key and what it reports of its stage; the other fields of status are the agent's")))
  (dict "name" "mirrors" "component" "csi-node" "group" "storage.distort.io" "version" "v1alpha1"
    "resources" (list "volumemirrors" "volumemirrors/status")
    "of" "OBJECT.?status.?secondNode.?nodeID.orValue('') == variables.node ? variables.node : OBJECT.?status.?holder.?nodeID.orValue('')"
    "also" (list
      (dict "expression" (replace "KEYS" "['relayRequest', 'current', 'rebuild']" $ofStatus | printf "oldObject.?status.?secondNode.?nodeID.orValue('') == variables.node ? !oldObject.status.secondNode.?releasing.orValue(false) && %s : object.?status.?relayRequest == oldObject.?status.?relayRequest") "message" "the second node writes status.relayRequest and nothing else, and no other node writes that")
      (dict "expression" "object.?status.?holder == oldObject.?status.?holder && !oldObject.?status.?holder.?releasing.orValue(false)" "message" "a node does not change the holder, and records nothing once it is being fenced")
      (dict "expression" (replace "KEYS" "['open', 'noDiscards', 'checkpoint', 'needsRestart', 'replicas', 'current', 'rebuild', 'filesystem', 'verification', 'verificationProgress', 'lastStageFailure', 'lastStageWarning', 'verdict', 'relayRequest', 'relay', 'unstaged', 'lostCaches']" $ofStatus | printf "(!has(object.status.verdict) || object.status.?verdict == oldObject.?status.?verdict) && %s") "message" "a holder writes what it does with the replicas; the other fields of status are the manager's")
      (dict "expression" (replace "KEYS" "['state', 'since', 'message', 'progress', 'estimatedEnd', 'failedRebuilds', 'awaySince', 'unreadable', 'writeCache', 'attachmentID', 'granted', 'guest', 'intact', 'damaged']" $ofReplica | printf "(!has(r.damaged) || r.?damaged == old.?damaged) && (!has(r.guest) || r.?guest == old.?guest) && (!has(r.intact) || r.?intact == old.?intact) && %s" | printf $eachReplica) "message" "a holder writes the state and the progress of a replica; its other fields are the manager's")
      (dict "expression" (printf $eachReplica "r.?attachmentID == old.?attachmentID && r.?granted == old.?granted || r.state == 'Stale' && !has(r.attachmentID) && !has(r.granted)") "message" "a holder only ends the attachment of a stale replica")
      (dict "expression" (printf $eachReplica "r.state == old.state || r.state == 'Stale' && old.state != 'Removing' || r.state == 'Current' && old.state == 'Syncing'") "message" "a holder makes a replica stale, or current after its rebuild")
      (dict "expression" "object.?status.?replicas.orValue([]).map(r, r.name) == oldObject.?status.?replicas.orValue([]).map(r, r.name)" "message" "only the manager adds and removes replicas")))
  (dict "name" "features" "component" "csi-node" "group" "storage.k8s.io" "version" "v1"
    "resources" (list "csinodes")
    "of" "OBJECT.metadata.name"
    "also" (list
      (dict "expression" "object.spec == oldObject.spec && object.metadata.?labels == oldObject.metadata.?labels && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences && object.metadata.?finalizers == oldObject.metadata.?finalizers && [object, oldObject].all(o, o.metadata.?annotations.orValue({}).all(a, a in ['storage.distort.io/features', 'storage.distort.io/public-key'] || object.metadata.?annotations[?a] == oldObject.metadata.?annotations[?a]))" "message" "a node changes nothing of its CSINode but the annotations storage.distort.io/features and storage.distort.io/public-key")))
}}
{{- $name := printf "%s-%s" (include "distort.name" $policy.component) $policy.name }}
{{- $user := include "distort.user" (dict "root" $ "component" $policy.component) }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "distort.labels" (dict "root" $ "component" $policy.component) | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [{{ $policy.group }}]
        apiVersions: [{{ $policy.version }}]
        operations: [CREATE, UPDATE, DELETE]
        resources:
          {{- toYaml $policy.resources | nindent 10 }}
  matchConditions:
    - name: {{ $policy.component }}
      expression: {{ printf "request.userInfo.username == '%s'" $user | quote }}
  variables:
    {{- include "distort.claimedNode" . | nindent 4 }}
    - name: before
      expression: {{ printf "request.operation == 'CREATE' ? variables.node : (%s)" (replace "OBJECT" "oldObject" $policy.of) | quote }}
    - name: after
      expression: {{ printf "request.operation == 'DELETE' ? variables.node : (%s)" (replace "OBJECT" "object" $policy.of) | quote }}
  validations:
    {{- include "distort.claimPresent" . | nindent 4 }}
    - expression: variables.before == variables.node && variables.after == variables.node
      messageExpression: {{ printf "'%s of node \"' + variables.node + '\" may not touch what belongs to node \"' + (variables.before == variables.node ? variables.after : variables.before) + '\"'" $policy.component | quote }}
      reason: Forbidden
    {{- range $policy.also }}
    - expression: {{ .expression | quote }}
      message: {{ .message | quote }}
      reason: Forbidden
    {{- end }}
{{ include "distort.policyBinding" (dict "root" $ "component" $policy.component "name" $name) }}
{{- end }}
---
{{- /* An event names no node, so an agent's are held to its own name and kinds. */}}
{{- $name := printf "%s-events" (include "distort.name" "agent") }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "distort.labels" (dict "root" . "component" "agent") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [events.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [events]
  matchConditions:
    - name: agent
      expression: {{ printf "request.userInfo.username == '%s'" (include "distort.user" (dict "root" . "component" "agent")) | quote }}
  variables:
    {{- include "distort.claimedNode" . | nindent 4 }}
  validations:
    {{- include "distort.claimPresent" . | nindent 4 }}
    - expression: >-
        (request.operation == 'CREATE' || oldObject.?reportingController.orValue('') == 'distort-agent') &&
        (request.operation == 'DELETE' || (object.?reportingController.orValue('') == 'distort-agent' &&
        object.?regarding.?apiVersion.orValue('').startsWith('storage.distort.io/')))
      message: an agent tells of DISTORT's objects, in its own name
      reason: Forbidden
{{ include "distort.policyBinding" (dict "root" . "component" "agent" "name" $name) }}
