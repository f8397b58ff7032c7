// Package e2e tests on a real cluster what a user does: apply, watch, break, fix, suspend, change
// and delete. The tests have the build tag e2e. `make e2e` starts the cluster, loads the images,
// installs the operator and runs the tests. Only the test with Argo CD needs a cluster without an
// operator, which `controllers/test/e2e/run argocd` starts. The test of the uninstall leaves such a
// cluster, and `controllers/test/e2e/run install` runs it.
//
// Agents run in a namespace that enforces Pod Security "restricted". Three deployments of
// daemon/test/fake/feed play their prices over HTTP. To make a source fail, a test scales its
// deployment to 0.
//
// The tests read ledgers with taud's own commands, from the files on the volumes.
//
// Begin reading at TestMain.
package e2e
