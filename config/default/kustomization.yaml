# Everything, for a cluster for development: kubectl apply --server-side -k config/default
# To remove the operator and keep the agents, run: kubectl delete -k config/operator
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../cluster
- ../operator
