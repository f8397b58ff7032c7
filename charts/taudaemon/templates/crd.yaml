{{- /* What all operators of a cluster share: the CRD and the user roles. */}}
{{- if .Values.crds.install }}
{{- $labels := include "taudaemon.labels" . | fromYaml }}
{{- $crd := .Files.Get "files/taudaemon.io_taudaemons.yaml" | fromYaml }}
{{- if .Values.crds.keep }}
{{- $_ := set $crd.metadata.annotations "helm.sh/resource-policy" "keep" }}
{{- else }}
{{- $_ := unset $crd.metadata.annotations "kustomize.toolkit.fluxcd.io/prune" }}
{{- end }}
{{- $_ := set $crd.metadata "labels" $labels }}
{{ toYaml $crd }}
{{- range $text := regexSplit "(?m)^---$" (.Files.Get "files/user_roles.yaml") -1 }}
{{- $role := fromYaml $text }}
{{- $_ := set $role.metadata "labels" (merge $role.metadata.labels $labels) }}
---
{{ toYaml $role }}
{{- end }}
{{- end }}
