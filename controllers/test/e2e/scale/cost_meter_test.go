package scale

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// meter holds the counters at the start of a measurement.
type meter struct {
	t        *testing.T
	at       time.Time
	pids     map[string]int
	cpu      map[string]time.Duration
	requests map[string]float64
}

// newMeter starts to measure the control plane, and these processes by name.
func newMeter(t *testing.T, pids map[string]int) *meter {
	t.Helper()
	m := &meter{t: t, pids: map[string]int{}, cpu: map[string]time.Duration{}, requests: requests(t)}
	maps.Copy(m.pids, pids)
	stats, _ := filepath.Glob("/proc/[0-9]*/stat")
	child := regexp.MustCompile(fmt.Sprintf(`^(\d+) \((etcd|kube-apiserver)\) . %d `, os.Getpid()))
	for _, file := range stats {
		text, _ := os.ReadFile(file) // the process may have ended
		if found := child.FindStringSubmatch(string(text)); found != nil {
			m.pids[found[2]], _ = strconv.Atoi(found[1])
		}
	}
	for name, pid := range m.pids {
		m.cpu[name], _ = used(t, pid)
	}
	m.at = time.Now()
	return m
}

// end prints the processor time and the requests, divided by n. It returns each process's
// millicores.
func (m *meter) end(title string, n int) map[string]float64 {
	took := time.Since(m.at).Seconds()
	millicores := map[string]float64{}
	fmt.Printf("%s (%d in %.0f s)\n", title, n, took)
	for _, name := range slices.Sorted(maps.Keys(m.pids)) {
		cpu, memory := used(m.t, m.pids[name])
		ms := float64((cpu - m.cpu[name]).Milliseconds())
		millicores[name] = ms / took
		fmt.Printf("  %-15s %7.2f ms each, %4.0f millicores, %d MiB\n", name, ms/float64(n), ms/took, memory>>20)
	}
	counts := requests(m.t)
	var common []string
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		if each := (counts[kind] - m.requests[kind]) / float64(n); each >= 0.03 {
			common = append(common, fmt.Sprintf("%s %.2f", kind, each))
		}
	}
	fmt.Printf("  requests for each: %s\n", strings.Join(common, ", "))
	return millicores
}

// requests returns the API server's number of requests, by verb and resource.
func requests(t *testing.T) map[string]float64 {
	t.Helper()
	counts := map[string]float64{}
	sample := regexp.MustCompile(`apiserver_request_total\{.*,resource="(\w+)".*subresource="(\w*)",verb="(\w+)".* (\S+)`)
	c, err := rest.HTTPClientFor(envtest.Config(t))
	must(t, err)
	metrics := get(c, strings.TrimSuffix(envtest.Config(t).Host, "/")+"/metrics")
	for _, s := range sample.FindAllStringSubmatch(metrics, -1) {
		value, err := strconv.ParseFloat(s[4], 64)
		must(t, err)
		counts[strings.TrimSuffix(s[3]+" "+s[1]+"/"+s[2], "/")] += value
	}
	return counts
}

// get returns the body, or "" after an error.
func get(c *http.Client, url string) string {
	response, err := c.Get(url)
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return string(body)
}

// sum adds the samples whose lines begin with the pattern.
func sum(t *testing.T, metrics, pattern string) (total float64) {
	t.Helper()
	for _, sample := range regexp.MustCompile(`(?m)^`+pattern+`.* (\S+)$`).FindAllStringSubmatch(metrics, -1) {
		value, err := strconv.ParseFloat(sample[1], 64)
		must(t, err)
		total += value
	}
	return total
}

// used returns the processor time and the memory of a process.
func used(t *testing.T, pid int) (cpu time.Duration, memory int64) {
	t.Helper()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	must(t, err)
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	const (
		utime = 11
		stime = 12
		rss   = 21
		ticks = 100
	)
	number := func(i int) int64 {
		n, err := strconv.ParseInt(fields[i], 10, 64)
		must(t, err)
		return n
	}
	return time.Duration(number(utime)+number(stime)) * time.Second / ticks, number(rss) * int64(os.Getpagesize())
}

// liveHeap returns the size of the heap after the last garbage collection in a program's log.
func liveHeap(t *testing.T, log string) int {
	t.Helper()
	text, err := os.ReadFile(log)
	must(t, err)
	sizes := regexp.MustCompile(`\d+->\d+->(\d+) MB`).FindAllSubmatch(text, -1)
	if len(sizes) == 0 {
		t.Fatalf("expected a garbage collection in %s, found none", log)
	}
	size, err := strconv.Atoi(string(sizes[len(sizes)-1][1]))
	must(t, err)
	return size
}
