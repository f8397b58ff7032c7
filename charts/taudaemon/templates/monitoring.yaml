{{- if .Values.monitoring.enabled }}
{{- $labels := merge (deepCopy .Values.monitoring.labels) (include "taudaemon.labels" . | fromYaml) }}
{{- $services := eq .Values.monitoring.monitorKind "ServiceMonitor" }}
{{- $endpoints := ternary "endpoints" "podMetricsEndpoints" $services }}
{{- if $services }}
apiVersion: v1
kind: Service
metadata:
  name: taudaemon-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "taudaemon.labels" . | nindent 4 }}
spec:
  clusterIP: None
  selector:
    {{- include "taudaemon.selector" . | nindent 4 }}
  ports:
  - {name: metrics, port: 8080, targetPort: metrics}
---
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: {{ .Values.monitoring.monitorKind }}
metadata:
  name: taudaemon-manager
  namespace: {{ .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels:
      {{- include "taudaemon.selector" . | nindent 6 }}
  {{ $endpoints }}:
  # The operator's metrics about an agent have the agent's namespace and name.
  - port: metrics
    honorLabels: true
    {{- with .Values.monitoring.interval }}
    interval: {{ . }}
    {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: {{ .Values.monitoring.monitorKind }}
metadata:
  name: taudaemon-agents
  namespace: {{ .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  namespaceSelector:
    {{- if .Values.watchNamespaces }}
    matchNames: {{ toJson .Values.watchNamespaces }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchLabels: {app.kubernetes.io/managed-by: taudaemon-operator}
  {{ $endpoints }}:
  - port: http
    # A new pod has a new address. With the address as instance, each restart would begin new series.
    relabelings: [{sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}]
    {{- with .Values.monitoring.interval }}
    interval: {{ . }}
    {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: taudaemon
  namespace: {{ .Release.Namespace }}
  labels: {{ toJson $labels }}
{{- /* The alert about the operator is about this one, and not about any in the cluster. */}}
{{- $rules := .Files.Get "files/monitoring/alerts.yaml" }}
spec: {{ ($rules | replace (quote "taudaemon-system") (quote .Release.Namespace) | fromYaml).spec | toJson }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: taudaemon-dashboards
  annotations: {kustomize.toolkit.fluxcd.io/substitute: disabled}
  namespace: {{ .Release.Namespace }}
  # Grafana's sidecar looks for this label.
  labels: {{ merge (dict "grafana_dashboard" "1") $labels | toJson }}
data:
  taudaemon-fleet.json: {{ .Files.Get "files/monitoring/fleet.json" | toJson }}
  taudaemon-agent.json: {{ .Files.Get "files/monitoring/agent.json" | toJson }}
{{- end }}
