package version

import (
	"regexp"
	"runtime/debug"
)

// Release is the version that this source belongs to. The Helm chart has the same one.
const Release = "0.8.0"

// tag is set by the linker for a release.
var tag string

// untagged matches the end of the version that Go makes up for a commit without a tag.
var untagged = regexp.MustCompile(`[.-]\d{14}-([0-9a-f]{12})$`)

// String returns the program's version. That is the tag of a release, such as v0.8.0, also after go install.
// A build from a copy of the repository is marked, as in v0.8.0+source, because it may have other changes.
// After go install of a commit without a tag, the mark names that commit, as in v0.8.0+source.0a1b2c3d4e5f.
func String() string {
	info, _ := debug.ReadBuildInfo()
	return of(tag, info)
}

func of(tag string, info *debug.BuildInfo) string {
	switch {
	case tag != "":
		return tag
	case info != nil && info.Main.Sum != "": // Only a module that Go has downloaded has a checksum.
		if commit := untagged.FindStringSubmatch(info.Main.Version); commit != nil {
			return "v" + Release + "+source." + commit[1]
		}
		return info.Main.Version
	}
	return "v" + Release + "+source"
}
