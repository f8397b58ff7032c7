// Package chart holds the tests of the Helm chart in charts/taudaemon.
package chart
