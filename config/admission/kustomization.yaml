# The admission policies and the on-call role, once for a cluster:
# kubectl apply --server-side -k config/admission
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- admission.yaml
