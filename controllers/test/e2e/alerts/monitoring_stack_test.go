//go:build linux

package alerts

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

// alert is what Alertmanager posts about one alert.
type alert struct {
	Labels, Annotations map[string]string
	StartsAt            time.Time
}

// stack is a Prometheus and an Alertmanager, and whoever is on call.
type stack struct {
	prometheus string // the URL

	mu      sync.Mutex
	arrived []alert
}

// monitor is what the test understands of a PodMonitor and of a ServiceMonitor.
type monitor struct {
	metav1.ObjectMeta `json:"metadata"`
	Kind              string `json:"kind"`
	Spec              struct {
		NamespaceSelector   struct{ Any bool }
		Selector            metav1.LabelSelector
		PodMetricsEndpoints []endpoint
		Endpoints           []endpoint
	} `json:"spec"`
}

type endpoint struct {
	Port        string
	HonorLabels bool
}

// scrape is a part of Prometheus' configuration.
type scrape struct {
	Job         string   `json:"job_name"`
	HonorLabels bool     `json:"honor_labels"`
	Targets     []target `json:"static_configs"`
}

type target struct {
	Addresses []string          `json:"targets"`
	Labels    map[string]string `json:"labels"`
}

// documents returns the objects of a kind in a kustomization.
func documents(t *testing.T, folder, kind string) (all []string) {
	t.Helper()
	text, said, err := envtest.Kubectl(t, "kustomize", folder)
	if err != nil {
		t.Fatalf("kubectl kustomize %s: %v: %s", folder, err, said)
	}
	for _, document := range strings.Split(text, "\n---\n") {
		if strings.Contains(document, "\nkind: "+kind+"\n") {
			all = append(all, document)
		}
	}
	if len(all) == 0 {
		t.Fatalf("%s: expected a %s, found none", folder, kind)
	}
	return all
}

// scrapes does what the Prometheus operator does with the monitors in a kustomization: it finds the
// pods that each one selects.
func (n *node) scrapes(t *testing.T, folder, kind string) (all []scrape) {
	t.Helper()
	for _, document := range documents(t, folder, kind) {
		m := monitor{}
		must(t, yaml.Unmarshal([]byte(document), &m))
		selector, err := metav1.LabelSelectorAsSelector(&m.Spec.Selector)
		must(t, err)
		where := []client.ListOption{client.MatchingLabelsSelector{Selector: selector}}
		if !m.Spec.NamespaceSelector.Any {
			where = append(where, client.InNamespace(m.Namespace))
		}
		pods := &corev1.PodList{}
		services := &corev1.ServiceList{}
		if kind == "PodMonitor" {
			must(t, n.api.List(t.Context(), pods, where...))
			for _, e := range m.Spec.PodMetricsEndpoints {
				all = append(all, n.newScrape(t, m.Name, e, pods.Items, intstr.FromString(e.Port)))
			}
			continue
		}
		must(t, n.api.List(t.Context(), services, where...))
		for _, service := range services.Items {
			must(t, n.api.List(t.Context(), pods, client.InNamespace(service.Namespace),
				client.MatchingLabels(service.Spec.Selector)))
			for _, e := range m.Spec.Endpoints {
				i := slices.IndexFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Name == e.Port })
				if i < 0 {
					t.Fatalf("ServiceMonitor %s: expected the port %s at Service %s, found %+v",
						m.Name, e.Port, service.Name, service.Spec.Ports)
				}
				job := m.Name + "/" + service.Name
				all = append(all, n.newScrape(t, job, e, pods.Items, service.Spec.Ports[i].TargetPort))
			}
		}
	}
	return all
}

func (n *node) newScrape(t *testing.T, job string, e endpoint, pods []corev1.Pod, named intstr.IntOrString) scrape {
	s := scrape{Job: job, HonorLabels: e.HonorLabels}
	for _, pod := range pods {
		for _, c := range pod.Spec.Containers {
			for _, p := range c.Ports {
				if wanted := named.String(); wanted == p.Name || wanted == fmt.Sprint(p.ContainerPort) {
					address, err := n.Address(t.Context(), pod.Namespace, pod.Name, p.ContainerPort)
					must(t, err)
					labels := map[string]string{"namespace": pod.Namespace, "pod": pod.Name, "container": c.Name}
					s.Targets = append(s.Targets, target{[]string{address}, labels})
				}
			}
		}
	}
	return s
}

// flat returns what is read, whatever the jobs are called.
func flat(all []scrape) (lines []string) {
	for _, s := range all {
		for _, t := range s.Targets {
			lines = append(lines, fmt.Sprint(t.Addresses, t.Labels, s.HonorLabels))
		}
	}
	slices.Sort(lines)
	return lines
}

// duration matches the durations in the rules: how long an alert must last, ranges and offsets.
var duration = regexp.MustCompile(`(for: |\[|offset )(\d+)([mh])`)

// faster makes every duration of the rules 60 times shorter: an hour becomes a minute, and a minute
// a second. Nothing else in the rules changes.
func faster(rules string) string {
	rules = strings.ReplaceAll(rules, "> 3600", "> 60") // an hour, in seconds
	return duration.ReplaceAllStringFunc(rules, func(found string) string {
		return found[:len(found)-1] + map[byte]string{'h': "m", 'm': "s"}[found[len(found)-1]]
	})
}

// monitor starts Prometheus and Alertmanager. Prometheus reads metrics and applies the rules once a
// second, which stands for its usual minute.
func (n *node) monitor(t *testing.T, scrapes []scrape) *stack {
	t.Helper()
	prometheus, err := programs.Prometheus.Find(t.Context())
	must(t, err)
	alertmanager, err := programs.Alertmanager.Find(t.Context())
	must(t, err)
	s := &stack{}
	onCall := httptest.NewServer(s)
	t.Cleanup(onCall.Close)
	rules := struct {
		Spec json.RawMessage `json:"spec"`
	}{}
	must(t, yaml.Unmarshal([]byte(faster(documents(t, "config/monitoring", "PrometheusRule")[0])), &rules))
	manager := port.Free(t)
	address := port.Free(t)
	s.prometheus = "http://" + address
	write := func(name string, content any) string {
		text, err := yaml.Marshal(content)
		must(t, err)
		file := filepath.Join(n.dir, name)
		must(t, os.WriteFile(file, text, 0o600))
		return file
	}
	type object = map[string]any
	n.start(t, exec.Command(filepath.Join(alertmanager.Dir, "alertmanager"), "--cluster.listen-address=",
		"--web.listen-address="+manager, "--storage.path="+filepath.Join(n.dir, "alertmanager"),
		"--config.file="+write("alertmanager.yaml", object{
			"route": object{
				"receiver":       "on-call",
				"group_by":       []string{"..."},
				"group_wait":     "0s",
				"group_interval": "1s",
			},
			"receivers": []object{
				{"name": "on-call", "webhook_configs": []object{{"url": onCall.URL, "send_resolved": false}}},
			},
		})))
	n.start(t, exec.Command(filepath.Join(prometheus.Dir, "prometheus"), "--web.listen-address="+address,
		"--storage.tsdb.path="+filepath.Join(n.dir, "prometheus"), "--config.file="+write("prometheus.yaml", object{
			"global":     object{"scrape_interval": "1s", "evaluation_interval": "1s"},
			"rule_files": []string{write("rules.yaml", rules.Spec)},
			"alerting": object{
				"alertmanagers": []object{{"static_configs": []object{{"targets": []string{manager}}}}},
			},
			"scrape_configs": scrapes,
		})))
	return s
}

// ServeHTTP takes what Alertmanager posts.
func (s *stack) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var message struct{ Alerts []alert }
	if err := json.NewDecoder(r.Body).Decode(&message); err != nil {
		panic(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.arrived = append(s.arrived, message.Alerts...)
}

// about returns the last alert of a name that arrived about an agent, or about the operator if
// agent is empty.
func (s *stack) about(name, agent string) (found alert, arrived bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range slices.Backward(s.arrived) {
		if a.Labels["alertname"] == name &&
			(agent == "" || a.Labels["name"] == agent || a.Labels["pod"] == agent+"-taud-0") {
			return a, true
		}
	}
	return found, false
}

// query returns how many series Prometheus answers with.
func (s *stack) query(t *testing.T, query string) int {
	t.Helper()
	response, err := http.Get(s.prometheus + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		return 0 // it has not begun yet
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusServiceUnavailable {
		return 0 // it reads its storage first
	}
	text, err := io.ReadAll(response.Body)
	must(t, err)
	var answer struct {
		Data  struct{ Result []json.RawMessage }
		Error string
	}
	if err := json.Unmarshal(text, &answer); err != nil || answer.Error != "" {
		t.Fatalf("%s: expected an answer, found %s", query, text)
	}
	return len(answer.Data.Result)
}
