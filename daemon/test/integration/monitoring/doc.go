// Package monitoring tests the alerts and dashboards of config/monitoring, with Prometheus' own
// promtool.
//
// Begin reading at TestEachAlertFiresForItsCauseAndNotInHealth.
package monitoring
