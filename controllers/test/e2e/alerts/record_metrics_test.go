//go:build linux

package alerts

import (
	"bufio"
	"flag"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

var record = flag.Duration("record", 0,
	"for how long to record the metrics of a healthy agent and its operator, a value a minute")

// steady is an agent that trades. It buys whenever it may, and sells after twelve ticks.
const steady = `{oracle: {sources: [{name: sp500, replay: {series: sp500-daily}}]},
  economics: {capital: "1000000"}, risk: {maxDrawdownBps: 9000, maxLossPerDay: 900000, maxTotalLoss: 900000},
  strategy: {signal: {bandWindow: 2, bandBps: -5000, trendWindow: 0}}}`

// TestRecordAHealthyHour makes the recording that daemon/test/integration/monitoring holds the rules
// against:
//
//	go test ./controllers/test/e2e/alerts -run Record -timeout 2h -record 1h -update
func TestRecordAHealthyHour(t *testing.T) {
	if *record == 0 {
		t.Skip("takes an hour: see its comment")
	}
	n := newNode(t)
	n.operator(t)
	a := &agent{node: n, namespace: n.namespace, name: "eth"}
	a.declare(t, steady, `{tick: {interval: 10s}, risk: {maxPositionTicks: 60}}`)
	a.daemon(t)
	pods := &corev1.PodList{}
	must(t, n.api.List(t.Context(), pods))
	until(t, "a healthy agent and an operator that leads", func() bool {
		for name := range n.read(t, pods.Items) {
			if strings.HasPrefix(name, "taudaemon_state{") && strings.Contains(name, `state="Running"`) {
				return true
			}
		}
		return false
	})

	begun := time.Now()
	series := map[string][]string{}
	for minute := 0; time.Since(begun) <= *record; minute++ {
		for name, value := range n.read(t, pods.Items) {
			if strings.Contains(name, "timestamp_seconds") {
				value -= float64(begun.Unix()) // the rules are tested from time 0 on
			}
			for len(series[name]) < minute {
				series[name] = append(series[name], "_")
			}
			series[name] = append(series[name], strconv.FormatFloat(value, 'f', -1, 64))
		}
		text := ""
		for _, name := range slices.Sorted(maps.Keys(series)) {
			text += strings.ReplaceAll(name, n.namespace, "default") + " " + strings.Join(series[name], " ") + "\n"
		}
		// Whoever ends the test early has a shorter recording.
		golden.Compare(t, "../../../../daemon/test/integration/monitoring/testdata/healthy.txt", text)
		time.Sleep(time.Until(begun.Add(time.Duration(minute+1) * time.Minute)))
	}
}

var sample = regexp.MustCompile(`^((?:taud|leader_election)[a-z_]*)(?:\{(.*)\})? (\S+)$`)

// read returns our metrics of the pods, with the labels that Prometheus would give them.
func (n *node) read(t *testing.T, pods []corev1.Pod) map[string]float64 {
	t.Helper()
	all := map[string]float64{}
	for _, pod := range pods {
		address, err := n.Address(t.Context(), pod.Namespace, pod.Name, 8080)
		must(t, err)
		answer, err := http.Get("http://" + address + "/metrics")
		if err != nil {
			continue // it has not begun yet
		}
		for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
			found := sample.FindStringSubmatch(lines.Text())
			if found == nil || strings.Contains(found[1], "_bucket") {
				continue
			}
			labels := append(strings.Split(found[2], ","), `pod="`+pod.Name+`"`)
			if !strings.Contains(found[2], "namespace=") {
				labels = append(labels, `namespace="`+pod.Namespace+`"`)
			}
			slices.Sort(labels)
			value, err := strconv.ParseFloat(found[3], 64)
			must(t, err)
			all[found[1]+"{"+strings.Trim(strings.Join(labels, ","), ",")+"}"] = value
		}
		must(t, answer.Body.Close())
	}
	return all
}
