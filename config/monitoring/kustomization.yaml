# Monitoring for the Prometheus operator: kubectl apply -k config/monitoring
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: taudaemon-system
resources:
- alerts.yaml
- pod_monitors.yaml
configMapGenerator:
- name: taudaemon-dashboards
  files: [taudaemon-fleet.json=fleet.json, taudaemon-agent.json=agent.json]
generatorOptions:
  disableNameSuffixHash: true
  labels: {grafana_dashboard: "1"}
  # Flux would replace Grafana's variables with empty text.
  annotations: {kustomize.toolkit.fluxcd.io/substitute: disabled}
