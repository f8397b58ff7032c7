{{- /* This Job runs the agent image once, so that a mistyped or unpushed image fails an install or an upgrade before it changes anything. */}}
apiVersion: batch/v1
kind: Job
metadata:
  name: taudaemon-check-agent-image
  namespace: {{ .Release.Namespace }}
  {{- include "taudaemon.hookLabels" . | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 180
  backoffLimit: 1
  template:
    metadata:
      {{- include "taudaemon.hookPodMetadata" . | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      restartPolicy: Never
      {{- include "taudaemon.pod" . | nindent 6 }}
      containers:
      - name: taud
        image: {{ include "taudaemon.image" (list "agentImage" .) }}
        command: [/taud, version]
        {{- include "taudaemon.confinement" . | nindent 8 }}
        {{- include "taudaemon.hookProbes" . | nindent 8 }}
