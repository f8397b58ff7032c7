# The operator for the whole cluster. It needs config/cluster, and an overlay that names its images:
# see docs/kubernetes/install.md. Deleting it deletes no agent.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../rbac
- ../manager
