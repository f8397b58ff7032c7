// Package chart holds the tests of the Helm chart in charts/taudaemon.
//
// Begin reading at TestChartMakesWhatKustomizeMakes, which keeps the two ways to install the
// operator alike.
package chart
