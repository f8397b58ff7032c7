// Package manifest reads a TauDaemon from a YAML file and admits it as an API server would. It
// applies the embedded CRD with the API server's own packages: unknown fields, defaults, the
// OpenAPI schema, list types and CEL rules. So taud accepts a manifest only if kubectl apply does.
//
// An invalid file gets one line for each wrong field, and none for what follows from it:
//
//	agent.yaml:14: spec.economics.feeBpsBuy: must be 0 to 5000, got -3
//
// The CRD is parsed on first use, and each field's rules are compiled when a manifest first has
// that field. Neither happens for a manifest that the operator mounted. The package also converts
// the mission's TOML file.
//
// Start reading at [Load].
package manifest
