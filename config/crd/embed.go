package crd

import _ "embed"

// TauDaemon is the CustomResourceDefinition of TauDaemon in YAML, as hack/generate.sh writes it.
//
//go:embed bases/taudaemon.io_taudaemons.yaml
var TauDaemon []byte

// RiskPolicy is the CustomResourceDefinition of RiskPolicy, in the same form.
//
//go:embed bases/taudaemon.io_riskpolicies.yaml
var RiskPolicy []byte

// TauDaemonSchema is the JSON Schema of a TauDaemon's manifest, for editors.
//
//go:embed taudaemon.schema.json
var TauDaemonSchema []byte
