// Package config turns a TauDaemon resource and the settings of one machine into the [Config] that
// the daemon runs on: core's parameters, durations, exact amounts and paths.
//
// The resource in api/v1alpha1 is the only schema. Package manifest reads it from a file and
// applies the CRD, and package agentspec has the rules that the operator shares. What differs
// between machines, such as folders and addresses, is a [Machine], which taud fills from its flags.
//
// [New] opens no file. [Config.CheckFiles] checks the files that a configuration names, and
// [Config.Credentials] lists its credentials. The package starts nothing and creates nothing.
//
// Start reading at [New]. A field of the manifest reaches the core through newParams.
package config
