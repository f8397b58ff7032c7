// Command image writes a container image without a container engine: one layer with the given
// files. The result is a docker-archive that `ctr images import`, `docker load` and `kind load
// image-archive` read.
//
//	image OUT.tar NAME FILE=/path/in/image [FILE=/path ...]
//
// The first file is the entrypoint; a pod's `command` chooses another. The image runs as user
// 65532. Equal files give an equal image, byte for byte: it has no times, no owners, and the
// order of the command line.
//
// Begin reading at run.
package main
