// Package released holds what each release has stored, and the agent that stored it. `make
// record-release` adds a release's set: see docs/internals/releases.md. A set is a folder of
// testdata with these parts:
//
//	state         the data folder of a Paper agent that has closed one trade and holds a second position
//	archive       the objects of that agent's archive, if the release had one
//	cluster.yaml  the resources of a Live agent that holds a position, from 0.7.0 on
//
// Begin reading at [Set].
package released
