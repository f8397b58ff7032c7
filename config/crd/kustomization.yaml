# What all operators of a cluster share: kubectl apply --server-side -k config/crd
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- bases/taudaemon.io_riskpolicies.yaml
- bases/taudaemon.io_taudaemons.yaml
- user_roles.yaml
