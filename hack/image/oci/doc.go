// Package oci builds container images in memory: one layer with the given files. Beside the
// Dockerfile, it is the only code that assembles images, for tests, `make deploy` and releases.
//
// Begin reading at [Image]. Equal files give an equal image, byte for byte.
package oci
