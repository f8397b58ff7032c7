// Package plantest builds a plan.Observed for tests that need no API server.
//
// Begin reading at [New], which returns a [Scene] with a healthy Paper agent for a test to change.
package plantest
