# Optional: setting mode: Live needs "update taudaemons/live" permission. That subresource does not exist.
# RBAC compares names only, so a Role can grant it. See docs/security.md.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: taudaemon-live}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [taudaemon.io], apiVersions: ["*"], resources: [taudaemons], operations: [CREATE, UPDATE]}
  validations:
  - expression: >-
      object.spec.mode != 'Live' || oldObject != null && oldObject.spec.mode == 'Live' ||
      authorizer.group('taudaemon.io').resource('taudaemons').subresource('live').namespace(object.metadata.namespace).check('update').allowed()
    message: "mode: Live needs permission to update taudaemons/live"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: taudaemon-live}
spec: {policyName: taudaemon-live, validationActions: [Deny]}
