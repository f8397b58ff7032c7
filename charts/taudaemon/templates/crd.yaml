{{- /* What all operators of a cluster share: the CRDs and the user roles. */}}
{{- if .Values.crds.install }}
{{- $labels := include "taudaemon.labels" . | fromYaml }}
{{- range $path, $_ := .Files.Glob "files/taudaemon.io_*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- if $.Values.crds.keep }}
{{- $_ := set $crd.metadata.annotations "helm.sh/resource-policy" "keep" }}
{{- else }}
{{- $_ := unset $crd.metadata.annotations "kustomize.toolkit.fluxcd.io/prune" }}
{{- end }}
{{- $_ := set $crd.metadata "labels" $labels }}
---
{{ toYaml $crd }}
{{- end }}
{{- range $text := regexSplit "(?m)^---$" (.Files.Get "files/user_roles.yaml") -1 }}
{{- $role := fromYaml $text }}
{{- $_ := set $role.metadata "labels" (merge ($role.metadata.labels | default dict) $labels) }}
---
{{ toYaml $role }}
{{- end }}
{{- end }}
