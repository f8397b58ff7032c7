apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- deployment.yaml
- network_policy.yaml
images:
- name: localhost/taudaemon # the operator
  newTag: dev
- name: localhost/taud # its agents
  newTag: dev
configurations:
- images.yaml
