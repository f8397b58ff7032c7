// Package alerts tests the whole way of an alert. Real daemons and a real operator get into
// trouble. A real Prometheus reads their metrics and applies config/monitoring, and a real
// Alertmanager posts each alert to the test.
//
// The pods run on the node of package simulated. Package
// daemon/test/integration/monitoring tests each rule by itself.
//
// Begin reading at TestEveryAlertArrivesForItsCauseLong.
package alerts
