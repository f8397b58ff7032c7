# Refuses a malformed or mistyped command. Only a key that a request adds or changes is checked, so a
# stored one blocks no other edit, and no kill switch.
# The defaults of matchConstraints are written out, or a server-side apply would conflict with them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: taudaemon-commands
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups: [taudaemon.io]
      apiVersions: ["*"]
      resources: [taudaemons, riskpolicies]
      operations: [CREATE, UPDATE]
      scope: "*"
  variables:
  - name: before
    expression: "oldObject == null ? {} : oldObject.metadata.?annotations.orValue({})"
  - name: after
    expression: object.metadata.?annotations.orValue({})
  - name: changed
    expression: variables.after.filter(k, !(k in variables.before) || variables.before[k] != variables.after[k])
  - name: labelsBefore
    expression: "oldObject == null ? {} : oldObject.metadata.?labels.orValue({})"
  - name: labelsAfter
    expression: object.metadata.?labels.orValue({})
  - name: verbBefore
    expression: "'taudaemon.io/verb' in variables.before ? variables.before['taudaemon.io/verb'] : ''"
  - name: reduces
    expression: >-
      'taudaemon.io/verb' in variables.changed &&
      variables.after['taudaemon.io/verb'].matches('^[1-9][0-9]{0,9} reduce keep=[1-9][0-9]?% entry=[1-9][0-9]{0,17}$')
  - name: keepsCoins
    expression: >-
      'taudaemon.io/verb' in variables.changed &&
      variables.after['taudaemon.io/verb'].matches('^[1-9][0-9]{0,9} keep-coins position=[0-9a-f]{8}$')
  validations:
  # In an emergency, a mistyped key that is accepted would look like success.
  - expression: >-
      variables.changed.all(k, !k.matches('^(?i)taudaemon[.]io/') ||
      k in ['taudaemon.io/verb', 'taudaemon.io/approve', 'taudaemon.io/deny', 'taudaemon.io/accept-ledger',
      'taudaemon.io/kill-switch'])
    message: >-
      an annotation that begins with taudaemon.io/ must be taudaemon.io/kill-switch on a RiskPolicy, or
      taudaemon.io/verb, taudaemon.io/approve, taudaemon.io/deny or taudaemon.io/accept-ledger on a TauDaemon;
      any other does nothing
  - expression: >-
      variables.labelsAfter.all(k, !k.matches('^(?i)taudaemon[.]io/') ||
      k in variables.labelsBefore && variables.labelsBefore[k] == variables.labelsAfter[k])
    message: >-
      a label that begins with taudaemon.io/ does nothing here; a command is an annotation, so use kubectl annotate
  # Ten digits keep out a time in milliseconds, which the daemon would not take.
  - expression: >-
      !('taudaemon.io/verb' in variables.changed) || request.kind.kind == 'TauDaemon' &&
      (variables.reduces || variables.keepsCoins ||
      variables.after['taudaemon.io/verb'].matches('^[1-9][0-9]{0,9} ((pause|flatten|halt)( |$)|resume [a-z0-9]+(,[a-z0-9]+)*$)'))
    message: >-
      taudaemon.io/verb must be on a TauDaemon, and be the Unix time in seconds followed by pause, flatten,
      halt REASON, resume INCIDENT, reduce keep=PERCENT entry=TICK or keep-coins position=ID, such as
      "1798300800 flatten", "1798300800 resume m3,q41" or "1798300800 reduce keep=50% entry=4711"
  # An older daemon ignores the words after flatten, and would sell the coins.
  - expression: >-
      !('taudaemon.io/verb' in variables.changed) ||
      !variables.after['taudaemon.io/verb'].matches('(?s)^[0-9]+ flatten .*keep-coins')
    message: >-
      taudaemon.io/verb must be keep-coins position=ID, with the ID from status.position.id, to keep the coins;
      flatten always sells
  # The annotation holds one command, so a reduce would cancel a flatten that is still on its way.
  - expression: >-
      !variables.reduces || !variables.verbBefore.matches('^[0-9]{1,10} (pause|flatten|halt|resume|keep-coins)') ||
      int(variables.verbBefore.find('[0-9]+')) <= dyn(oldObject).?status.?verb.?serial.orValue(0)
    message: >-
      reduce may not replace a command that the daemon has not taken yet; wait until status.verb.serial
      shows the serial of that command
  - expression: >-
      !('taudaemon.io/approve' in variables.changed) || request.kind.kind == 'TauDaemon' &&
      variables.after['taudaemon.io/approve'].matches('^[0-9a-f]{12}( |$)')
    message: >-
      taudaemon.io/approve must be on a TauDaemon, and be the 12 hex digits of status.buyRequest.id,
      optionally followed by your name, such as "f370f75ab1f6 ada"
  - expression: >-
      !('taudaemon.io/deny' in variables.changed) || request.kind.kind == 'TauDaemon' &&
      variables.after['taudaemon.io/deny'].matches('^[0-9a-f]{12}( |$)')
    message: >-
      taudaemon.io/deny must be on a TauDaemon, and be the 12 hex digits of status.buyRequest.id,
      optionally followed by your name, such as "f370f75ab1f6 ada"
  - expression: >-
      !('taudaemon.io/accept-ledger' in variables.changed) || request.kind.kind == 'TauDaemon' &&
      variables.after['taudaemon.io/accept-ledger'].matches('^taudaemon[.]io/ledger/[0-9a-f]{64}$')
    message: >-
      taudaemon.io/accept-ledger must be on a TauDaemon, and be a ledger's origin as in
      status.rejectedHead.origin, which is taudaemon.io/ledger/ followed by 64 hex digits
  # An incident has 40 bits. Off without one would lift nothing.
  - expression: >-
      !('taudaemon.io/kill-switch' in variables.changed) || request.kind.kind == 'RiskPolicy' &&
      variables.after['taudaemon.io/kill-switch'].matches('^(Pause|Flatten|(Pause|Flatten|Off) [0-9]{1,13})$') &&
      int('0' + variables.after['taudaemon.io/kill-switch'].find('[0-9]+')) < 1099511627776
    message: >-
      taudaemon.io/kill-switch must be on a RiskPolicy, and be Pause or Flatten followed by the Unix time in
      seconds, or Off followed by status.incident, such as "Flatten 1798300800"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: taudaemon-commands
spec:
  policyName: taudaemon-commands
  validationActions: [Deny]
---
# RBAC can't limit a patch to one annotation, so this policy does. It binds whoever has the verb
# "stop", which only marks the role taudaemon-on-call, unless another role lets them update the object.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: taudaemon-on-call
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups: [taudaemon.io]
      apiVersions: ["*"]
      resources: [taudaemons, riskpolicies]
      operations: [UPDATE]
      scope: "*"
  matchConditions:
  - name: only-on-call
    expression: >-
      authorizer.requestResource.check('stop').allowed() && !authorizer.requestResource.check('update').allowed()
  variables:
  - name: key
    expression: "request.kind.kind == 'TauDaemon' ? 'taudaemon.io/verb' : 'taudaemon.io/kill-switch'"
  - name: metadataBefore
    expression: dyn(oldObject.metadata)
  - name: metadataAfter
    expression: dyn(object.metadata)
  - name: before
    expression: oldObject.metadata.?annotations.orValue({})
  - name: after
    expression: object.metadata.?annotations.orValue({})
  - name: status
    expression: dyn(oldObject).?status.orValue({})
  - name: was
    expression: variables.before[?variables.key].orValue('')
  - name: value
    expression: variables.after[?variables.key].orValue('')
  - name: unchanged
    expression: variables.before[?variables.key] == variables.after[?variables.key]
  - name: number
    expression: int('0' + variables.value.find('[0-9]{1,13}'))
  validations:
  - expression: >-
      object.spec == oldObject.spec &&
      [variables.metadataBefore, variables.metadataAfter].all(m, m.all(k,
      k in ['annotations', 'managedFields'] || variables.metadataBefore[?k] == variables.metadataAfter[?k])) &&
      [variables.before, variables.after].all(m, m.all(k,
      k == variables.key || variables.before[?k] == variables.after[?k]))
    reason: Forbidden
    message: the on-call role may only pause, flatten and set the kill switch
  # The daemon ignores a used serial, so such a command would only cancel the one that is waiting.
  # keep-coins takes a stop away, so it needs the right to edit the agent.
  - expression: >-
      variables.unchanged || request.kind.kind != 'TauDaemon' ||
      variables.value.matches('^[0-9]+ (pause|flatten)( |$)') &&
      variables.number > variables.status.?verb.?serial.orValue(0)
    reason: Forbidden
    message: the on-call role may only give the commands pause and flatten, with a serial above status.verb.serial
  # The status shows a Flatten that is still latched after its annotation was lost.
  - expression: >-
      variables.unchanged || request.kind.kind != 'RiskPolicy' || variables.value.startsWith('Flatten') ||
      variables.value.startsWith('Pause') &&
      !variables.was.startsWith('Flatten') && variables.status.?killSwitch.orValue('') != 'Flatten'
    reason: Forbidden
    message: the on-call role may set the kill switch, but only a risk officer may lower or lift it
  # The highest incident would leave no number for the next one.
  - expression: >-
      variables.unchanged || request.kind.kind != 'RiskPolicy' || variables.number < 10000000000 ||
      variables.number == int('0' + variables.was.find('[0-9]{1,13}')) + 1
    reason: Forbidden
    message: the on-call role must give the Unix time in seconds as the kill switch's incident
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: taudaemon-on-call
spec:
  policyName: taudaemon-on-call
  validationActions: [Deny]
---
# Never install this role without the policy above: it could then edit every spec and limit.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: taudaemon-on-call
rules:
- apiGroups: [taudaemon.io]
  resources: [taudaemons, riskpolicies]
  verbs: [get, list, watch, patch, stop]
- apiGroups: [taudaemon.io]
  resources: [taudaemons/status, riskpolicies/status]
  verbs: [get]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [get, list, watch]
