// Package cluster holds the tests that keep the repository's Go modules on the same versions. The
// scripts in this folder start a local cluster, and the folder parts has programs for it.
//
// Begin reading at TestModulesShareTheirVersions.
package cluster
