{{- /* After the operator is gone, this Job removes its finalizers and PodDisruptionBudgets, which would block deletions and drains. */}}
{{- $name := "taudaemon-uninstall" }}
{{- $lease := "taudaemon-operator" }}
{{- define "taudaemon.uninstalled" }}
  annotations:
    helm.sh/hook: post-delete
    helm.sh/hook-weight: {{ . | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- if .Values.rbac.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  {{- include "taudaemon.hookLabels" $ | nindent 2 }}
  {{- include "taudaemon.uninstalled" 0 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $lease }}-lease
  namespace: {{ .Release.Namespace }}
  {{- include "taudaemon.hookLabels" $ | nindent 2 }}
  {{- include "taudaemon.uninstalled" 0 }}
rules:
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ $lease }}], verbs: [get, update]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $lease }}-lease
  namespace: {{ .Release.Namespace }}
  {{- include "taudaemon.hookLabels" $ | nindent 2 }}
  {{- include "taudaemon.uninstalled" 0 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $lease }}-lease}
subjects:
- {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }}}
{{- range $namespace := .Values.watchNamespaces | default (list "") }}
{{- $kind := ternary "Role" "ClusterRole" (ne $namespace "") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
  {{- include "taudaemon.hookLabels" $ | nindent 2 }}
  {{- include "taudaemon.uninstalled" 0 }}
rules:
- {apiGroups: [taudaemon.io], resources: [taudaemons], verbs: [list, patch]}
- {apiGroups: [taudaemon.io], resources: [taudaemons/status], verbs: [patch]}
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
  {{- include "taudaemon.hookLabels" $ | nindent 2 }}
  {{- include "taudaemon.uninstalled" 0 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }}}
subjects:
- {kind: ServiceAccount, name: {{ $name }}, namespace: {{ $.Release.Namespace }}}
{{- end }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  {{- include "taudaemon.hookLabels" $ | nindent 2 }}
  {{- include "taudaemon.uninstalled" 1 }}
spec:
  activeDeadlineSeconds: 180
  template:
    metadata:
      {{- include "taudaemon.hookPodMetadata" . | nindent 6 }}
    spec:
      serviceAccountName: {{ ternary $name "taudaemon-manager" .Values.rbac.create }}
      restartPolicy: OnFailure
      {{- include "taudaemon.pod" . | nindent 6 }}
      containers:
      - name: uninstall
        {{- include "taudaemon.container" . | nindent 8 }}
        {{- include "taudaemon.hookProbes" . | nindent 8 }}
        args:
        - uninstall
        - --leader-election-namespace={{ .Release.Namespace }}
        {{- include "taudaemon.scope" . | nindent 8 }}
