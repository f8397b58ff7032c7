# Access to the leader's Lease and its Events, in the operator's own namespace. Kubernetes can't limit a
# create to one name.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: taudaemon-leader-election
  namespace: taudaemon-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [taudaemon-operator]
  verbs: [get, update]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [create, patch]
