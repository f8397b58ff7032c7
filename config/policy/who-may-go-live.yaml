# Optional: going live, and changing or releasing a Live agent, needs "update taudaemons/live" permission. That subresource
# does not exist. RBAC compares names only, so a Role can grant it. Any editor can still stop an agent. See docs/trust/security.md.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: taudaemon-live}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [taudaemon.io], apiVersions: ["*"], resources: [taudaemons], operations: [CREATE, UPDATE]}
  variables:
  - name: permitted
    expression: authorizer.group('taudaemon.io').resource('taudaemons').subresource('live').namespace(request.namespace).check('update').allowed()
  # An agent that switches to Paper stays Live until its position is sold.
  - name: live
    expression: oldObject != null && (oldObject.spec.mode == 'Live' || oldObject.?status.?mode.orValue('') == 'Live')
  - {name: before, expression: dyn(oldObject.spec)}
  - {name: after, expression: dyn(object.spec)}
  - {name: annotationsBefore, expression: "oldObject.metadata.?annotations.orValue({})"}
  - {name: annotationsAfter, expression: "object.metadata.?annotations.orValue({})"}
  # Every other field is gated, including those of later versions.
  - {name: free, expression: "['mode', 'suspend', 'logLevel']"}
  validations:
  - expression: object.spec.mode != 'Live' || oldObject != null && oldObject.spec.mode == 'Live' || variables.permitted
    message: "mode: Live needs permission to update taudaemons/live"
  - expression: >-
      !variables.live ||
      variables.before.all(k, k in variables.free || k in variables.after) &&
      variables.after.all(k, k in variables.free || k in variables.before && variables.before[k] == variables.after[k]) ||
      variables.permitted
    message: "changing a Live agent needs permission to update taudaemons/live"
  - expression: >-
      !variables.live ||
      ['taudaemon.io/verb', 'taudaemon.io/approve', 'taudaemon.io/deny', 'taudaemon.io/accept-ledger',
      'taudaemon.io/accept-limits'].all(k, !(k in variables.annotationsAfter) ||
      k in variables.annotationsBefore && variables.annotationsBefore[k] == variables.annotationsAfter[k] ||
      k == 'taudaemon.io/verb' && variables.annotationsAfter[k].matches('^[0-9]{1,10} (pause|flatten|halt)( |$)')) &&
      (!oldObject.spec.?suspend.orValue(false) || object.spec.?suspend.orValue(false)) ||
      variables.permitted
    message: "releasing or resuming a Live agent, or approving or denying its buy, needs permission to update taudaemons/live"
  # Without its finalizer, a deleted agent abandons its position. The operator removes it after the sale, and is
  # recognized by its right to write the status.
  - expression: >-
      !variables.live || !('taudaemon.io/flatten' in oldObject.metadata.?finalizers.orValue([])) ||
      'taudaemon.io/flatten' in object.metadata.?finalizers.orValue([]) || variables.permitted ||
      authorizer.group('taudaemon.io').resource('taudaemons').subresource('status').namespace(request.namespace).check('patch').allowed()
    message: "removing the finalizer of a Live agent needs permission to update taudaemons/live"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: taudaemon-live}
spec: {policyName: taudaemon-live, validationActions: [Deny]}
---
# taud resume, approve, resolve and flatten --keep-coins run in the agent's pod, and the programs of a Tau image can
# print the pod's Secrets. So this covers every pod that mounts those: the daemon's, a standby and the trial pod. A request
# to exec does not show the agent's mode, so it applies to paper agents too. Commands that only read or stop need no permission.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: taudaemon-live-exec}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods/exec], operations: [CONNECT]}
  matchConditions:
  - {name: agent, expression: "request.name.matches('-taud((-[0-9]+)?-0|-trial)$')"}
  variables:
  - {name: command, expression: "object.?command.orValue([])"}
  validations:
  - expression: >-
      size(variables.command) > 1 && variables.command[0] == '/taud' &&
      !variables.command.exists(word, word.startsWith('--keep-coins')) &&
      (variables.command[1] in ['status', 'why', 'version', 'pause', 'halt', 'flatten'] || variables.command == ['/taud', 'check'] ||
      size(variables.command) == 4 && variables.command[1] == 'trades' && variables.command[3] == '--json' ||
      size(variables.command) > 2 && variables.command[1] == 'ledger' &&
      (variables.command[2] in ['show', 'verify'] ||
      size(variables.command) == 5 && (variables.command[2] == 'prove' || variables.command[2] == 'backup' && variables.command[4] == '-'))) ||
      authorizer.group('taudaemon.io').resource('taudaemons').subresource('live').namespace(request.namespace).check('update').allowed()
    message: "this command in an agent's pod needs permission to update taudaemons/live"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: taudaemon-live-exec}
spec: {policyName: taudaemon-live-exec, validationActions: [Deny]}
