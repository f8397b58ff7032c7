// Package monitoring tests the alerts and dashboards of config/monitoring, with Prometheus' own
// promtool.
package monitoring
