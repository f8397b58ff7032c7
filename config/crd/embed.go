// Package crd embeds the generated CustomResourceDefinition, so that taud can apply the cluster's
// defaults and validation without a cluster.
package crd

import _ "embed"

// TauDaemon is the CustomResourceDefinition of TauDaemon in YAML, as hack/generate.sh writes it.
//
//go:embed bases/taudaemon.io_taudaemons.yaml
var TauDaemon []byte
