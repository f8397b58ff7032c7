apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: taudaemon-manager
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: taudaemon, app.kubernetes.io/component: manager}
  podMetricsEndpoints:
  # The operator's metrics about an agent have the agent's namespace and name.
  - {port: metrics, honorLabels: true}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: taudaemon-agents
spec:
  namespaceSelector: {any: true}
  selector:
    matchLabels: {app.kubernetes.io/managed-by: taudaemon-operator}
  podMetricsEndpoints:
  - port: http
    # A new pod has a new address. With the address as instance, each restart would begin new series.
    relabelings: [{sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}]
