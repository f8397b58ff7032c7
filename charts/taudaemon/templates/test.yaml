# helm test: the CRD is installed, and an operator is leader.
apiVersion: v1
kind: Pod
metadata:
  name: taudaemon-test
  namespace: {{ .Release.Namespace }}
  {{- include "taudaemon.hookPodMetadata" . | nindent 2 }}
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  serviceAccountName: taudaemon-manager
  restartPolicy: Never
  {{- include "taudaemon.pod" . | nindent 2 }}
  containers:
  - name: check
    {{- include "taudaemon.container" . | nindent 4 }}
    {{- include "taudaemon.hookProbes" . | nindent 4 }}
    args:
    - check
    - --leader-election-namespace={{ .Release.Namespace }}
    {{- include "taudaemon.scope" . | nindent 4 }}
