package scaffold

import (
	"fmt"
	"strings"
)

// A folder's ConfigMap and its inbox's Secret are named after its first agent. With a fixed name, a
// second folder in the same namespace would replace the first one's script, or share its token.
const (
	configMapSuffix   = "-strategy"
	inboxSecretSuffix = "-inbox"
)

const kustomizationFormat = `# kubectl apply -k . deploys the agent, and again after each edit of these files.
# To choose a namespace, set it in this file, so that the ConfigMap gets it too.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [agent.yaml]
configMapGenerator:
- name: %s # in a copy of this folder, change it here and in agent.yaml
  # List every file that the strategy reads.
  files: [%s, taud.py]
  options:
    annotations:
      # Each edit creates a new ConfigMap. This keeps Argo CD in sync while the old ones exist.
      argocd.argoproj.io/compare-options: IgnoreExtraneous
      # This keeps Flux from substituting its variables in your script.
      kustomize.toolkit.fluxcd.io/substitute: disabled
configurations: [kustomizeconfig.yaml]
`

const kustomizeConfig = `# kustomize adds a hash of the files to the ConfigMap's name. This writes that name into each
# TauDaemon, so that the operator sees an edit of the strategy at once.
nameReference:
- kind: ConfigMap
  fieldSpecs:
  - {kind: TauDaemon, path: spec/strategy/program/configMapRef/name}
`

// kustomizationOf returns a kustomization whose ConfigMap has the files, and taud.py.
func kustomizationOf(firstAgent string, files ...string) string {
	return fmt.Sprintf(kustomizationFormat, firstAgent+configMapSuffix, strings.Join(files, ", "))
}

// withObjectsOf returns a template that refers to the ConfigMap or the inbox's Secret of firstAgent.
func withObjectsOf(text []byte, firstAgent string) []byte {
	text = withSetting(text, "configMapRef", "{name: "+firstAgent+configMapSuffix+"}")
	// The venue's secretRef stays, because it does not begin a line.
	return withSetting(text, "secretRef", "{name: "+firstAgent+inboxSecretSuffix+"}")
}
