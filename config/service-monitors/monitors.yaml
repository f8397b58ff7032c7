apiVersion: v1
kind: Service
metadata:
  name: taudaemon-metrics
  labels: {app.kubernetes.io/name: taudaemon, app.kubernetes.io/component: manager}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: taudaemon, app.kubernetes.io/component: manager}
  ports:
  - {name: metrics, port: 8080, targetPort: metrics}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: taudaemon-manager
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: taudaemon, app.kubernetes.io/component: manager}
  endpoints:
  # The operator's metrics about an agent have the agent's namespace and name.
  - {port: metrics, honorLabels: true}
---
# The operator makes a Service for each agent.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: taudaemon-agents
spec:
  namespaceSelector: {any: true}
  selector:
    matchLabels: {app.kubernetes.io/managed-by: taudaemon-operator}
  endpoints:
  - port: http
    # A new pod has a new address. With the address as instance, each restart would begin new series.
    relabelings: [{sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}]
