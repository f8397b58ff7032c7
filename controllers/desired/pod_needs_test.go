package desired_test

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

const (
	needsBase = `
mode: Live
market: ETH/USD
tick: {interval: 1h}
oracle: {exchanges: [Kraken, Coinbase]}
economics: {capital: "10000", tradeQuantity: "1", gasUnitCost: "15"}
risk: {maxLossPerDay: "300", maxTotalLoss: "1500", maxDrawdownBps: 1500, stopLossBps: 300}
strategy: {signal: {}}
venue: {kraken: {secretRef: {name: venue}}}
`
	needsAddress = `"0x00000000000000000000000000000000000000aa"`
	needsChain   = `rpcURL: "https://rpc.test/$(id)", chainID: 1, secretRef: {name: x}, ` +
		`base: "0xC02aaA39b223FE8D0A0e5C4F27eAD9083C756Cc2"`
	secretAndVenue = "secrets/venue secrets/x"
)

func withSource(source string) string { return "oracle: {sources: [{name: a, " + source + "}]}" }

// references has, for each field of the spec that names another object, a spec that names the object x
// there, and what a Live agent's pod then needs.
var references = map[string]struct{ spec, needs string }{
	"venue.kraken.secretRef": {`venue: {kraken: {secretRef: {name: x}}}`, "secrets/x"},
	"venue.binance.secretRef": {
		"market: ETH/USDT\nvenue: {kraken: null, binance: {secretRef: {name: x}}}", "secrets/x"},
	"venue.uniswapV2.secretRef": {
		`venue: {kraken: null, uniswapV2: {account: ` + needsAddress + `, ` + needsChain +
			`, quote: "0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48"}}`, "secrets/x"},
	"oracle.sources.http.secretRef": {
		withSource(`http: {url: "https://feed.test/$(id)", price: $.p, secretRef: {name: x}}`), secretAndVenue},
	"oracle.sources.pyth.secretRef": {
		withSource(`pyth: {url: "https://hermes.test", feed: ` + strings.Repeat("a1", 32) + `, secretRef: {name: x}}`),
		secretAndVenue},
	"oracle.sources.chainlink.secretRef": {
		withSource(`chainlink: {rpcURL: "https://rpc.test/$(id)", chainID: 1, feed: ` + needsAddress +
			`, secretRef: {name: x}}`), secretAndVenue},
	"oracle.sources.uniswapV2.secretRef": {
		withSource(`uniswapV2: {pair: ` + needsAddress + `, ` + needsChain + `}`), secretAndVenue},
	"notifications.receivers.secretRef": {
		`notifications: {receivers: [{format: Slack, secretRef: {name: x}}]}`, secretAndVenue},
	"notifications.heartbeat.secretRef": {`notifications: {heartbeat: {secretRef: {name: x}}}`, secretAndVenue},
	"strategy.http.secretRef": {
		`strategy: {signal: null, http: {url: "https://model.test", secretRef: {name: x}}}`, secretAndVenue},
	"strategy.inbox.secretRef": {`strategy: {signal: null, inbox: {secretRef: {name: x}}}`, secretAndVenue},
	"ledger.archive.secretRef": {`ledger: {archive: {secretRef: {name: x}}}`, secretAndVenue},
	"pod.imagePullSecrets":     {`pod: {imagePullSecrets: [{name: x}]}`, secretAndVenue},
	"engine.tau.claimName": {
		`engine: {type: Both, tau: {claimName: x}}`, "persistentvolumeclaims/x secrets/venue"},
	// The pods mount the operator's copies of these two.
	"engine.specs.configMapRef": {`engine: {specs: {configMapRef: {name: x}}}`, "secrets/venue"},
	"strategy.program.configMapRef": {
		`strategy: {signal: null, program: {command: [a], image: a, configMapRef: {name: x}}}`, "secrets/venue"},
	// A Live agent may not have this one.
	"pod.caBundleRef": {`pod: {caBundleRef: {name: x}}`, ""},
}

var namesAnObject = regexp.MustCompile(`(?i)secret|configmap|claimname|ref$`)

// referencesIn returns the paths of the fields in a type of our API that name another object.
func referencesIn(t reflect.Type, path string) (paths []string) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	for field := range t.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		inner := strings.Trim(path+"."+name, ".")
		if namesAnObject.MatchString(name) || strings.Contains(field.Type.String(), "Secret") {
			paths = append(paths, inner)
		} else {
			paths = append(paths, referencesIn(field.Type, inner)...)
		}
	}
	return paths
}

func TestPodNeedsCoverEveryObjectThatASpecNames(t *testing.T) {
	inAPI := slices.Sorted(slices.Values(referencesIn(reflect.TypeFor[v1alpha1.TauDaemonSpec](), "")))
	if diff := cmp.Diff(slices.Sorted(maps.Keys(references)), inAPI); diff != "" {
		t.Errorf("taudaemon-in-use must protect what a new field names, so give it a case (-cases +API):\n%s", diff)
	}
	for path, c := range references {
		t.Run(path, func(t *testing.T) {
			td := configtest.Resource(configtest.Manifest(needsBase, c.spec))
			agent, err := desired.Render(td, settings, tauSpecs, "")
			if c.needs == "" {
				if err == nil || !strings.Contains(err.Error(), path) {
					t.Errorf("expected the field rejected, found %v", err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if agent.Template.Needs != c.needs {
				t.Errorf("expected %q, found %q", c.needs, agent.Template.Needs)
			}
		})
	}
}

func TestPodNeedsAreReadFromTheStatefulSetAndFromItsOutline(t *testing.T) {
	const forged = `pod: {annotations: {taudaemon.io/needs: secrets/forged}}`
	td := configtest.Resource(configtest.Manifest(needsBase, forged))
	agent, err := desired.Render(td, desired.Settings{Image: "a", PullSecrets: []string{"registry"}}, tauSpecs, "")
	if err != nil {
		t.Fatal(err)
	}
	set, err := desired.BuildStatefulSet(td, desired.InstanceName(td.Name, 2), agent.Template, 1)
	if err != nil {
		t.Fatal(err)
	}
	for name, stored := range map[string]string{
		"StatefulSet": set.Annotations[desired.AnnotationTemplate], "outline": agent.Template.Outline(),
	} {
		got, err := desired.ApprovedTemplate(&metav1.ObjectMeta{
			Annotations: map[string]string{desired.AnnotationTemplate: stored},
		})
		if err != nil {
			t.Fatal(err)
		}
		if want := "secrets/registry secrets/venue"; got.Needs != want {
			t.Errorf("%s: expected %q, found %q", name, want, got.Needs)
		}
	}
}
