package main

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/taudaemon/taudaemon/controllers"
	"github.com/taudaemon/taudaemon/daemon/test/daemontest"
)

const daemonIntro = `[Monitoring](../kubernetes/monitoring.md) shows how
to collect these metrics and alert on them. In
the market ETH/USD, base units are ETH and quote units are USD.

## The daemon

Each agent serves these at /metrics of its dashboard's port, with the usual metrics of a Go process.
A value that the daemon does not know is left out, because a zero would look like a value.
`

const operatorIntro = `
## The operator

The operator serves these, with the usual metrics of controller-runtime. Those with the label ` + "`name`" + ` describe
one agent.
`

func metricsPage() (string, error) {
	daemon, err := metricsTable(daemontest.Metrics(), "taud_")
	if err != nil {
		return "", err
	}
	if err := controllers.ServeStatuses(fake.NewFakeClient(), "", func() bool { return false }); err != nil {
		return "", err
	}
	operator, err := metricsTable(metrics.Registry.(*prometheus.Registry), "taudaemon_")
	return head("Metrics", "the programs' Prometheus registries") + daemonIntro + daemon + operatorIntro + operator, err
}

// A prometheus.Desc has no accessors, so its text is parsed.
var (
	described = regexp.MustCompile(
		`^Desc\{fqName: "(\w+)", help: ("(?:[^"\\]|\\.)*"),.* constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	labelName = regexp.MustCompile(`(\w+)(?:="[^"]*")?`)
)

// metricsTable lists the registered metrics with a prefix, also those that have no value yet.
func metricsTable(registry *prometheus.Registry, prefix string) (string, error) {
	families, err := registry.Gather()
	if err != nil {
		return "", err
	}
	kinds := map[string]string{}
	for _, family := range families {
		kinds[family.GetName()] = strings.ToLower(family.GetType().String())
	}
	descs := make(chan *prometheus.Desc)
	go func() {
		registry.Describe(descs)
		close(descs)
	}()

	var rows []string
	for desc := range descs {
		match := described.FindStringSubmatch(desc.String())
		if match == nil {
			return "", fmt.Errorf("expected a description that matches %s, found %s", described, desc)
		}
		name := match[1]
		if !strings.HasPrefix(name, prefix) {
			continue
		}
		meaning, err := strconv.Unquote(match[2])
		if err != nil {
			return "", err
		}
		var labels []string
		for _, label := range labelName.FindAllStringSubmatch(match[3]+" "+match[4], -1) {
			labels = append(labels, "`"+label[1]+"`")
		}
		if len(labels) > 0 {
			meaning += " Labels: " + strings.Join(labels, ", ") + "."
		}
		rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |\n", name, metricKind(name, kinds[name]), escape(meaning)))
	}
	slices.Sort(rows)
	return "\n| metric | type | meaning |\n| --- | --- | --- |\n" + strings.Join(rows, ""), nil
}

// metricKind returns the gathered type. A metric without a value has none, so its name decides: the
// tests of both registries enforce Prometheus' naming rules.
func metricKind(name, gathered string) string {
	switch {
	case gathered != "":
		return gathered
	case strings.HasSuffix(name, "_total"):
		return "counter"
	default:
		return "gauge"
	}
}
