# The first sample, an agent that trades on paper: kubectl apply -k config/samples
# The others are left out, because some trade real money and several have the same name.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- 01-first-try/agent.yaml
