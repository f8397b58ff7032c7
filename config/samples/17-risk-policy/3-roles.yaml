# An administrator binds the roles. Risk officers write the policy.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: risk-officers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: taudaemon-risk-officer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: risk}]
---
# Traders get only this role. With the role edit they could read the keys.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: traders}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: taudaemon-editor}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: traders}]
