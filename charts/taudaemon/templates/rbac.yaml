{{- /* hack/generate.sh copies the roles from config/rbac to files/rbac. A ClusterRole becomes a Role in each of watchNamespaces. */}}
{{- if .Values.rbac.create }}
{{- $labels := include "taudaemon.labels" . | fromYaml }}
{{- range $path, $_ := .Files.Glob "files/rbac/*.yaml" }}
{{- $object := $.Files.Get $path | fromYaml }}
{{- $_ := set $object.metadata "labels" $labels }}
{{- if and (eq $object.kind "ServiceAccount") $.Values.serviceAccount.annotations }}
{{- $_ := set $object.metadata "annotations" $.Values.serviceAccount.annotations }}
{{- end }}
{{- range $subject := $object.subjects }}
{{- $_ := set $subject "namespace" $.Release.Namespace }}
{{- end }}
{{- $namespaces := list $.Release.Namespace }}
{{- if hasPrefix "Cluster" $object.kind }}
{{- $namespaces = $.Values.watchNamespaces | default (list "") }}
{{- end }}
{{- range $namespace := $namespaces }}
{{- if $namespace }}
{{- $_ := set $object "kind" (trimPrefix "Cluster" $object.kind) }}
{{- $_ := set $object.metadata "namespace" $namespace }}
{{- /* A Role can't grant these, and a team that lacks them may not name them. */}}
{{- range $rule := $object.rules }}
{{- $_ := set $rule "resources" (without $rule.resources "nodes" "persistentvolumes") }}
{{- end }}
{{- if $object.roleRef }}
{{- $_ := set $object.roleRef "kind" "Role" }}
{{- end }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
