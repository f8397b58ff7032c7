// Package programs finds the third-party programs that the tests and scripts run, such as
// kube-apiserver and helm. It needs no root and installs no system package.
//
// Programs come in sets that must have one version. [Set.Find] takes the first of these sources
// that has the whole set:
//
//  1. The folder in the set's variable, such as KUBEBUILDER_ASSETS, or a fitting version in PATH.
//  2. A pinned version from conda-forge, if micromamba is in PATH, as it is in every CI.
//  3. The makers' own download, verified against the checksum that they publish.
//  4. A build from the pinned Go module, which takes minutes.
//
// What sources 2 to 4 bring is kept in taudaemon/programs in the user's cache folder. With
// KUBERNETES=source, the Kubernetes programs are always built: that is the newest version.
//
// Scripts use the command in the folder find.
//
// Begin reading at [Set.Find].
package programs
