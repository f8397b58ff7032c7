# An operator for one team, with permissions only in its namespace. Set the namespace
# here and the images in config/manager, and run kubectl apply -k config/team. An administrator
# installs config/crd first.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: team-a
resources:
- ../operator
patches:
- target: {kind: ClusterRole}
  options: {allowKindChange: true}
  patch: |
    - {op: replace, path: /kind, value: Role}
    - {op: add, path: /metadata/namespace, value: taudaemon-system}
    # A Role can't grant nodes and volumes, and a team that lacks them may not name them.
    - {op: test, path: /rules/1/resources, value: [namespaces, nodes, persistentvolumes]}
    - {op: replace, path: /rules/1/resources, value: [namespaces]}
- target: {kind: ClusterRoleBinding}
  options: {allowKindChange: true}
  patch: |
    - {op: replace, path: /kind, value: RoleBinding}
    - {op: add, path: /metadata/namespace, value: taudaemon-system}
    - {op: replace, path: /roleRef/kind, value: Role}
- target: {kind: Deployment}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --watch-namespaces=$(NAMESPACE)}
    - op: add
      path: /spec/template/spec/containers/0/env/-
      value: {name: NAMESPACE, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}}
