// Package crd embeds the generated CustomResourceDefinitions, so that taud can apply the cluster's
// defaults and validation without a cluster.
//
// Begin reading at [TauDaemon]. hack/generate.sh writes the embedded files from the types in
// api/v1alpha1, so change those types and not the files.
package crd
