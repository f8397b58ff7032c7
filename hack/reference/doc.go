// Command reference writes the reference pages of the manifest, the status, the RiskPolicy, the
// commands, the metrics and the codes. hack/generate.sh runs it.
//
//	reference PROGRAMS TREE
//
// PROGRAMS is a folder with taud and kubectl-tau. The CRDs are read from TREE/config/crd/bases, the
// alerts from TREE/config/monitoring, and the comments from the Go files in TREE. The pages are
// written to TREE/docs.
//
// Begin reading at main.
package main
