# What agents need with or without an operator: kubectl apply --server-side -k config/cluster
# Deleting it deletes every agent.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- namespace.yaml
- ../crd
- ../admission
