// Command localpv is the local cluster's dynamic volume provisioner. A claim becomes a folder of
// this machine, on the node that the scheduler chose. It is offered as a `local` volume, because a
// hostPath volume would ignore fsGroup. Sizes are stored, not enforced.
//
// Begin reading at run.
package main
