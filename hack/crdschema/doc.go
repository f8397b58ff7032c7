// Command crdschema converts a CRD to a JSON Schema (draft 7) of its manifests, for editors.
// hack/generate.sh runs it.
//
//	go run ./hack/crdschema <CRD.yaml >schema.json
//
// The schema rejects unknown fields, as kubectl does. It lacks the CRD's CEL rules.
//
// Begin reading at main.
package main
