{{- define "taudaemon.selector" -}}
app.kubernetes.io/name: taudaemon
app.kubernetes.io/component: manager
{{- end }}

{{- define "taudaemon.labels" -}}
{{ include "taudaemon.selector" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{- with .Values.labels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /* Hooks don't get the operator's labels. With its selector, their pods would count as operators. */}}
{{- define "taudaemon.hookLabels" -}}
labels: {{ toJson (.Values.labels | default dict) }}
{{- end }}

{{- /* The metadata of a hook's pod. A service mesh's sidecar would keep a hook from ending, so the settings that keep it out of the operator's pod apply here too. */}}
{{- define "taudaemon.hookPodMetadata" -}}
{{- $name := dict "app.kubernetes.io/name" "taudaemon-hook" -}}
labels: {{ merge dict (.Values.podLabels | default dict) (.Values.labels | default dict) $name | toJson }}
annotations:
  {{- with .Values.podAnnotations }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{- /* The name of an image, by its digest or its tag. The arguments are the value's name and the root. A value of null means the chart's own image. */}}
{{- define "taudaemon.image" -}}
{{- $name := index . 0 }}
{{- $root := index . 1 }}
{{- with index $root.Values $name }}
{{- $tag := .tag }}
{{- /* A commit's hash may have only digits. Helm reads it from a file as a float, and would print an exponent. */}}
{{- if kindIs "float64" $tag }}
{{- $tag = int64 $tag }}
{{- if lt $tag 10 }}
{{- fail (printf "%s.tag: put the tag in quotes, because YAML reads both %d and %d.0 as this number" $name $tag $tag) }}
{{- end }}
{{- end }}
{{- .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ required (printf "%s.tag: expected a tag, or %s.digest; found neither" $name $name) $tag }}{{ end }}
{{- else }}
{{- index $root.Chart.Annotations (print "taudaemon.io/" $name) }}
{{- end }}
{{- end }}

{{- /* Helm reuses stored values, so an upgrade could put new CRDs and labels on the old programs, and report success. */}}
{{- define "taudaemon.refuseOldImage" -}}
{{- $image := include "taudaemon.image" (list "image" .) }}
{{- if and .Release.IsUpgrade (ne $image (index .Chart.Annotations "taudaemon.io/image")) }}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace "taudaemon-manager" }}
{{- $installed := dig "metadata" "labels" "app.kubernetes.io/version" $.Chart.AppVersion . }}
{{- if and (ne $installed $.Chart.AppVersion) (eq $image (first .spec.template.spec.containers).image) }}
{{- fail (printf "image: expected an operator of version %s, but your values keep %s, which was installed with %s. To use the chart's own images, add --set image=null,agentImage=null, or remove both values from your manifest. If you build your own images, set image.tag and agentImage.tag to the new ones." $.Chart.AppVersion $image $installed) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* What all pods of the chart have in common. No user is named: the image has one, and OpenShift chooses another. */}}
{{- define "taudaemon.pod" -}}
securityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- $unreachable := dict "key" "node.kubernetes.io/unreachable" "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 10 }}
tolerations: {{ append (default list .Values.tolerations) $unreachable | toJson }}
{{- with .Values.affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- end }}

{{- define "taudaemon.container" -}}
image: {{ include "taudaemon.image" (list "image" .) }}
{{- with (.Values.image).pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
command: [/manager]
{{ include "taudaemon.confinement" . }}
{{- end }}

{{- define "taudaemon.confinement" -}}
resources: {{ toJson .Values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- /* Common admission policies demand two different probes, even of a hook. These never run. */}}
{{- define "taudaemon.hookProbes" -}}
readinessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 86400}
livenessProbe: {tcpSocket: {port: 2}, initialDelaySeconds: 86400}
{{- end }}

{{- /* The arguments that select the TauDaemons to reconcile. */}}
{{- define "taudaemon.scope" -}}
{{- with .Values.watchNamespaces }}
- --watch-namespaces={{ join "," . }}
{{- end }}
{{- end }}
