// Command manager is the TauDaemon operator: it runs package controllers under a controller-runtime
// manager, with leader election, metrics and probes. The chart also runs this program for helm
// test, and to clean up after an uninstall.
//
// Begin reading at run.
package main
