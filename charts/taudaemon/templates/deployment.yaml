{{- include "taudaemon.refuseOldImage" . -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: taudaemon-manager
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "taudaemon.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "taudaemon.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "taudaemon.selector" . | fromYaml) .Values.podLabels .Values.labels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      serviceAccountName: taudaemon-manager
      terminationGracePeriodSeconds: 15
      {{- include "taudaemon.pod" . | nindent 6 }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{ toJson . }}
      {{- end }}
      containers:
      - name: manager
        {{- include "taudaemon.container" . | nindent 8 }}
        args:
        - --metrics-bind-address=:8080
        - --health-probe-bind-address=:8081
        {{- include "taudaemon.scope" . | nindent 8 }}
        {{- with .Values.allowedImages }}
        - --allowed-images={{ join "," . }}
        {{- end }}
        {{- with .Values.allowedTauImages }}
        - --allowed-tau-images={{ join "," . }}
        {{- end }}
        {{- with .Values.allowedTauClaims }}
        - --allowed-tau-claims={{ join "," . }}
        {{- end }}
        {{- with .Values.allowedPriorityClasses }}
        - --allowed-priority-classes={{ join "," . }}
        {{- end }}
        {{- with .Values.allowedTolerations }}
        - --allowed-tolerations={{ join "," . }}
        {{- end }}
        {{- range .Values.imagePullSecrets }}
        - --agent-pull-secrets={{ .name }}
        {{- end }}
        {{- with .Values.agentPodLabels }}
        - --agent-pod-labels={{ join "," . }}
        {{- end }}
        {{- with .Values.allowedPodLabels }}
        - --allowed-pod-labels={{ join "," . }}
        {{- end }}
        {{- with .Values.allowedPodAnnotations }}
        - --allowed-pod-annotations={{ join "," . }}
        {{- end }}
        {{- if .Values.requirePolicy }}
        - --require-policy
        {{- end }}
        {{- with .Values.scraperNamespace }}
        - --scraper-namespace={{ . }}
        {{- end }}
        {{- if not .Values.agentNetworkPolicy.enabled }}
        - --no-agent-network-policy
        {{- end }}
        {{- with .Values.agentNetworkPolicy.extraIngress }}
        - {{ print "--agent-extra-ingress=" (toJson .) | toJson }}
        {{- end }}
        {{- with .Values.agentNetworkPolicy.extraEgress }}
        - {{ print "--agent-extra-egress=" (toJson .) | toJson }}
        {{- end }}
        {{- if ne .Values.logLevel "info" }}
        - --log-level={{ .Values.logLevel }}
        {{- end }}
        {{- if .Values.agentCA }}
        - --agent-ca-file=/etc/agent-ca/ca.crt
        {{- end }}
        {{- with .Values.archiveRoles }}
        - {{ print "--archive-roles=" (toJson .) | toJson }}
        {{- end }}
        {{- range .Values.extraArgs }}
        - {{ toJson . }}
        {{- end }}
        env:
        - {name: TAUD_IMAGE, value: {{ include "taudaemon.image" (list "agentImage" .) | quote }}}
        {{- range .Values.env }}
        - {{ toJson . }}
        {{- end }}
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: probes, containerPort: 8081}
        livenessProbe:
          httpGet: {path: /healthz, port: probes}
          initialDelaySeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: probes}
          periodSeconds: 5
        {{- with .Values.agentCA }}
        volumeMounts:
        - {name: agent-ca, mountPath: /etc/agent-ca, readOnly: true}
      volumes:
      - name: agent-ca
        configMap: {name: {{ . }}}
        {{- end }}
{{- if gt (int .Values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: taudaemon-manager
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "taudaemon.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "taudaemon.selector" . | nindent 6 }}
{{- end }}
