# User roles. The viewer and the editor are aggregated into the built-in view, edit and admin roles.
# Only the operator writes status. kubectl tau reads the daemons' reports from their Leases.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: taudaemon-viewer
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [taudaemon.io]
  resources: [taudaemons, riskpolicies]
  verbs: [get, list, watch]
- apiGroups: [taudaemon.io]
  resources: [taudaemons/status, riskpolicies/status]
  verbs: [get]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: taudaemon-editor
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [taudaemon.io]
  resources: [taudaemons]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
- apiGroups: [taudaemon.io]
  resources: [riskpolicies]
  verbs: [get, list, watch]
- apiGroups: [taudaemon.io]
  resources: [taudaemons/status, riskpolicies/status]
  verbs: [get]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list]
---
# Not aggregated: whoever edits agents must not set their limits.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: taudaemon-risk-officer
rules:
- apiGroups: [taudaemon.io]
  resources: [riskpolicies]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [taudaemon.io]
  resources: [taudaemons]
  verbs: [get, list, watch]
- apiGroups: [taudaemon.io]
  resources: [taudaemons/status, riskpolicies/status]
  verbs: [get]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list]
