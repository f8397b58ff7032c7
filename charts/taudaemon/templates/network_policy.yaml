{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: taudaemon-manager
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "taudaemon.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "taudaemon.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  {{- with .Values.scraperNamespace }}
  ingress:
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: {{ . }}}
    ports:
    - {protocol: TCP, port: 8080}
  {{- end }}
{{- end }}
