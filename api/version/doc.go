// Package version holds the version of the daemon, the operator and the kubectl plugin.
//
// [String] returns it. A build from a copy of the repository is marked as one, because it may
// differ from the release.
package version
