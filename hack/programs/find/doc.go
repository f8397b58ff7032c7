// Command find prints the folder of each named set of programs, one a line, and fetches the set
// first if need be. It logs which source it took. Package programs describes the sources.
//
//	"$(go run ./hack/programs/find helm)/helm" version
//
// Begin reading at main.
package main
