package version

import "runtime/debug"

// Release is the version that this source belongs to. The Helm chart has the same one.
const Release = "0.7.0"

// tag is set by the linker for a release.
var tag string

// String returns the program's version. That is the tag of a release, such as v0.7.0, also after go install.
// A build from a copy of the repository is marked, as in v0.7.0+source, because it may have other changes.
func String() string {
	info, _ := debug.ReadBuildInfo()
	return of(tag, info)
}

func of(tag string, info *debug.BuildInfo) string {
	switch {
	case tag != "":
		return tag
	case info != nil && info.Main.Sum != "": // Only a module that Go has downloaded has a checksum.
		return info.Main.Version
	}
	return "v" + Release + "+source"
}
