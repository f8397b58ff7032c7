package report

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// HandlePortfolio registers /livez, /readyz, /statusz and /metrics of a process with several agents.
// servers returns the latest Server of each agent that has one. The probes succeed only
// if every agent's do, /statusz is a [Summary], and the agents' metrics have the label "agent".
func HandlePortfolio(mux *http.ServeMux, servers func() []*Server, statuses func() []Status, others func() []Other) {
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) {
		var wrong []string
		for _, s := range servers() {
			if why := s.Hung(); why != "" {
				wrong = append(wrong, s.name+": "+why)
			}
		}
		respond(w, strings.Join(wrong, "\n"))
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		var wrong []string
		for _, row := range Summarize(statuses()).Agents {
			if !row.Status.Ready() {
				wrong = append(wrong, fmt.Sprintf("%s: %s", row.Name, withoutHaltMessage(row.Status.NotReady)))
			}
		}
		respond(w, strings.Join(wrong, "\n"))
	})
	mux.HandleFunc("GET /statusz", func(w http.ResponseWriter, _ *http.Request) {
		respondJSON(w, Summarize(statuses(), others()...))
	})
	registry := prometheus.NewRegistry()
	registry.MustRegister(agentMetrics(servers))
	mux.Handle("GET /metrics", metricsHandler(registry))
}

// agentMetrics collects the metrics of all agents. It describes none in advance (an unchecked
// collector), because a restarted agent has new ones.
type agentMetrics func() []*Server

func (agentMetrics) Describe(chan<- *prometheus.Desc) {}

func (servers agentMetrics) Collect(to chan<- prometheus.Metric) {
	for _, s := range servers() {
		prometheus.WrapCollectorWith(prometheus.Labels{"agent": s.name}, s.metrics.registry).Collect(to)
	}
}
