package v1alpha1_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// minimal is a TauDaemon as a Go program writes it: what it does not set is left to the schema's
// defaults.
func minimal(ns string) *v1alpha1.TauDaemon {
	return &v1alpha1.TauDaemon{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, GenerateName: "td-"},
		Spec:       v1alpha1.TauDaemonSpec{Economics: v1alpha1.EconomicsSpec{TradeQuantity: "10"}},
	}
}

// create makes a minimal TauDaemon after edit and returns it as the apiserver keeps it.
func create(t *testing.T, edit func(*v1alpha1.TauDaemon)) *v1alpha1.TauDaemon {
	t.Helper()
	td := minimal(envtest.Namespace(t))
	if edit != nil {
		edit(td)
	}
	if err := envtest.Client(t).Create(context.Background(), td, strict); err != nil {
		t.Fatal(err)
	}
	return td
}

// refused fails the test unless err says text.
func refused(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil {
		t.Fatalf("expected a refusal with %q, found none", text)
	}
	// Kubernetes before 1.37 also says that the value is an object.
	if !strings.Contains(strings.ReplaceAll(err.Error(), `"object": `, ""), text) {
		t.Fatalf("expected a refusal with %q, found %v", text, err)
	}
}

// TestTypedClientsGetTheDefaultsOfTheSchema: Go's zero values must not reach the apiserver as zeros
// that were not meant, and must where they are.
func TestTypedClientsGetTheDefaultsOfTheSchema(t *testing.T) {
	t.Run("a field that is left out gets its default", func(t *testing.T) {
		td := create(t, nil)
		spec := td.Spec
		found := []any{
			*spec.Economics.BurnShareBps, *spec.Risk.EmergencySlippageBps, spec.Tick.Interval,
			spec.Oracle.MaxAge, spec.Ledger.Volume.Size.String(),
		}
		expect := []any{
			int32(0), int32(200), v1alpha1.Duration("1m"), v1alpha1.Duration("60s"), "10Gi",
		}
		for i := range expect {
			if found[i] != expect[i] {
				t.Errorf("value %d: expected %v, found %v", i, expect[i], found[i])
			}
		}
	})
	t.Run("a zero that is written stays a zero", func(t *testing.T) {
		spec := create(t, func(td *v1alpha1.TauDaemon) {
			td.Spec.Economics.FeeBpsBuy = ptr.To[int32](0)
			td.Spec.Risk.CooldownTicks = ptr.To[int32](0)
			td.Spec.Oracle.Sources = []v1alpha1.OracleSource{
				{Name: "a", Simulated: &v1alpha1.SimulatedSource{StepBps: ptr.To[int32](0)}},
			}
		}).Spec
		for name, found := range map[string]*int32{
			"economics.feeBpsBuy": spec.Economics.FeeBpsBuy, "risk.cooldownTicks": spec.Risk.CooldownTicks,
			"simulated.stepBps": spec.Oracle.Sources[0].Simulated.StepBps,
		} {
			if found == nil || *found != 0 {
				t.Errorf("%s: expected 0, found %v", name, ptr.Deref(found, -1))
			}
		}
	})
	t.Run("observedGeneration is -1 until an operator has seen the resource", func(t *testing.T) {
		td := create(t, nil)
		if err := envtest.Client(t).Get(context.Background(), client.ObjectKeyFromObject(td), td); err != nil {
			t.Fatal(err)
		}
		if td.Status.ObservedGeneration != -1 {
			t.Errorf("expected -1, found %d", td.Status.ObservedGeneration)
		}
	})
	t.Run("what the apiserver keeps is written back unchanged", func(t *testing.T) {
		td := create(t, nil)
		before := td.Generation
		if err := envtest.Client(t).Update(context.Background(), td, strict); err != nil {
			t.Fatal(err)
		}
		if td.Generation != before {
			t.Errorf("expected generation %d, found %d", before, td.Generation)
		}
	})
}

// TestVolumeCannotBecomeAnother: the claim was made from these fields and cannot follow them.
func TestVolumeCannotBecomeAnother(t *testing.T) {
	withClass := func(td *v1alpha1.TauDaemon) { td.Spec.Ledger.Volume.StorageClassName = ptr.To("fast") }
	for _, tc := range []struct {
		name   string
		start  func(*v1alpha1.TauDaemon)
		patch  string
		expect string // "" where the change is allowed
	}{
		{"a storage class cannot change", withClass, `{"storageClassName": "slow"}`,
			"spec.ledger.volume.storageClassName: Invalid value: is immutable"},
		{"the refusal of another class names the way out", withClass, `{"storageClassName": "slow"}`,
			"delete this TauDaemon and the PersistentVolumeClaim of its pod"},
		{"a storage class cannot appear", nil, `{"storageClassName": "fast"}`,
			"spec.ledger.volume.storageClassName: Invalid value: is immutable, even if unset"},
		{"a storage class cannot go away", withClass, `{"storageClassName": null}`,
			"spec.ledger.volume.storageClassName: Invalid value: is immutable, even if unset"},
		{"an empty storage class is another than none", nil, `{"storageClassName": ""}`,
			"spec.ledger.volume.storageClassName: Invalid value: is immutable, even if unset"},
		{"an access mode cannot change", nil, `{"accessMode": "ReadWriteOnce"}`,
			": is immutable: the volume already exists"},
		{"a size can grow", nil, `{"size": "11Gi"}`, ""},
		{"a size can fall, so that git revert is not refused", nil, `{"size": "9Gi"}`, ""},
		{"onDelete can change", nil, `{"onDelete": "Delete"}`, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			td := create(t, tc.start)
			patch := client.RawPatch("application/merge-patch+json",
				[]byte(`{"spec": {"ledger": {"volume": `+tc.patch+`}}}`))
			err := envtest.Client(t).Patch(context.Background(), td, patch)
			if tc.expect == "" {
				if err != nil {
					t.Fatal(err)
				}
				return
			}
			refused(t, err, tc.expect)
		})
	}
}

// TestLivePositionStaysWhereItIs: nobody can edit away the market, venue or account that a live
// position is held on, nor have a burn sent elsewhere. On paper all of that may change.
func TestLivePositionStaysWhereItIs(t *testing.T) {
	address := func(digit string) v1alpha1.Address { return v1alpha1.Address("0x" + strings.Repeat(digit, 40)) }
	secret := &v1alpha1.SecretReference{Name: "account"}
	kraken := v1alpha1.VenueSpec{Kraken: &v1alpha1.KrakenVenue{SecretRef: secret}}
	binance := v1alpha1.VenueSpec{Binance: &v1alpha1.BinanceVenue{Environment: "Demo", SecretRef: secret}}
	uniswap := v1alpha1.VenueSpec{UniswapV2: &v1alpha1.UniswapV2Venue{
		RPCURL:    "https://node.test",
		ChainID:   1,
		Router:    address("1"),
		Base:      address("2"),
		Quote:     address("3"),
		Account:   address("4"),
		SecretRef: secret,
	}}
	for _, tc := range []struct {
		venue  v1alpha1.VenueSpec
		patch  string
		expect string // "" where the change is allowed even while Live
	}{
		{kraken, `{"market": "BTC/USD"}`, "spec.market"},
		{kraken, `{"market": "BTC/USD", "mode": "Paper"}`, "spec.market"},
		{kraken, `{"venue": {"kraken": {"url": "https://other.test"}}}`, "spec.venue.kraken"},
		{kraken, `{"venue": {"kraken": {"secretRef": {"name": "other"}}}}`, "spec.venue.kraken"},
		{kraken, `{"venue": {"kraken": null}, "mode": "Paper"}`, "spec.venue.kraken"},
		{kraken, `{"risk": {"maxDrawdownBps": 50}}`, ""},
		{kraken, `{"mode": "Paper"}`, ""},
		{binance, `{"venue": {"binance": {"environment": "Live"}}}`, "spec.venue.binance"},
		{binance, `{"venue": {"binance": {"url": "https://other.test"}}}`, "spec.venue.binance"},
		{binance, `{"venue": {"binance": {"secretRef": {"name": "other"}}}}`, "spec.venue.binance"},
		{uniswap, `{"market": null}`, "spec.market"},
		{uniswap, `{"venue": {"uniswapV2": {"chainID": 10}}}`, "spec.venue.uniswapV2"},
		{uniswap, `{"venue": {"uniswapV2": {"router": "0x9999999999999999999999999999999999999999"}}}`,
			"spec.venue.uniswapV2"},
		{uniswap, `{"venue": {"uniswapV2": {"base": "0x9999999999999999999999999999999999999999"}}}`,
			"spec.venue.uniswapV2"},
		{uniswap, `{"venue": {"uniswapV2": {"quote": "0x9999999999999999999999999999999999999999"}}}`,
			"spec.venue.uniswapV2"},
		{uniswap, `{"venue": {"uniswapV2": {"account": "0x9999999999999999999999999999999999999999"}}}`,
			"spec.venue.uniswapV2"},
		{uniswap, `{"venue": {"uniswapV2": {"burnAddress": "0x9999999999999999999999999999999999999999"}}}`,
			"spec.venue.uniswapV2"},
		{uniswap, `{"venue": {"uniswapV2": {"rpcURL": "https://other.test"}}}`, ""},
	} {
		t.Run(tc.patch, func(t *testing.T) {
			c := envtest.Client(t)
			agent := func(mode v1alpha1.Mode) *v1alpha1.TauDaemon {
				return create(t, func(td *v1alpha1.TauDaemon) {
					td.Spec.Mode = mode
					td.Spec.Market = "ETH/USD"
					td.Spec.Venue = tc.venue
					td.Spec.Economics.GasUnitCost = "0.5"
					td.Spec.Strategy = &v1alpha1.StrategySpec{Signal: &v1alpha1.SignalStrategy{}}
					td.Spec.Economics.Capital = "1000"
					td.Spec.Risk.MaxLossPerDay = "30"
					td.Spec.Risk.MaxTotalLoss = "150"
					td.Spec.Oracle.Sources = []v1alpha1.OracleSource{
						{Name: "a", HTTP: &v1alpha1.HTTPSource{URL: "https://prices.test", Price: "$.p"}},
					}
				})
			}
			patch := client.RawPatch("application/merge-patch+json", []byte(`{"spec": `+tc.patch+`}`))
			try := func(t *testing.T, td *v1alpha1.TauDaemon) {
				t.Helper()
				err := c.Patch(context.Background(), td, patch)
				if tc.expect == "" {
					if err != nil {
						t.Error(err)
					}
					return
				}
				refused(t, err, tc.expect+": Invalid value: can't")
			}
			try(t, agent(v1alpha1.ModeLive))

			selling := agent(v1alpha1.ModePaper) // Paper is wanted, and Live still runs
			selling.Status.Mode = v1alpha1.ModeLive
			if err := c.Status().Update(context.Background(), selling); err != nil {
				t.Fatal(err)
			}
			try(t, selling)

			if err := c.Patch(context.Background(), agent(v1alpha1.ModePaper), patch); err != nil {
				t.Errorf("on paper: expected no refusal, found %v", err)
			}
		})
	}
}

// TestReportSurvivesTheWire: the operator must read the same as the daemon wrote.
func TestReportSurvivesTheWire(t *testing.T) {
	sent := v1alpha1.Report{
		Version:     1,
		PodUID:      "u",
		BootID:      "b",
		Epoch:       3,
		UnixMilli:   1_700_000_000_123,
		Phase:       v1alpha1.PhaseRunning,
		Tick:        9,
		Healthy:     true,
		OracleFresh: true,
		Quarantine: v1alpha1.QuarantineReport{
			Active:     true,
			Incident:   "i",
			Reason:     "OracleStale",
			SinceTick:  4,
			Release:    v1alpha1.ReleaseAuto,
			CleanTicks: 2,
		},
		Position: v1alpha1.PositionReport{
			Quantity:    "10",
			Cost:        "1000.5",
			EntryTick:   3,
			RealizedPnL: "-2",
			Burned:      "0",
			ExitPending: true,
		},
		Ledger: &v1alpha1.LedgerReport{
			Origin:    "o",
			Size:      12,
			Head:      "ab",
			ShortHead: "ab",
			Root:      "cd",
			Key:       "k",
			Signature: "s",
			Rotation:  "r",
		},
		Proof: &v1alpha1.ConsistencyProof{From: 7, Hashes: []string{"h1", "h2"}},
	}
	data, err := json.Marshal(sent)
	if err != nil {
		t.Fatal(err)
	}
	var got v1alpha1.Report
	if err := json.Unmarshal(data, &got); err != nil {
		t.Fatal(err)
	}
	again, err := json.Marshal(got)
	if err != nil {
		t.Fatal(err)
	}
	if string(again) != string(data) {
		t.Errorf("expected %s, found %s", data, again)
	}
	if found := got.Time().UnixMilli(); found != sent.UnixMilli {
		t.Errorf("time: expected %d, found %d", sent.UnixMilli, found)
	}
}

// An earlier CRD admitted any text as a rule's pause. The API server checks only values that change.
func TestStoredRuleWithAnInvalidPauseBlocksNoUpdateOrDeletion(t *testing.T) {
	c := envtest.Client(t)
	td := create(t, func(td *v1alpha1.TauDaemon) {
		td.Finalizers = []string{"example.org/keep"}
		td.Spec.Risk.Rules = []v1alpha1.Rule{{Name: "pause", When: "lost", For: "1234567s"}}
	})
	key := client.ObjectKeyFromObject(td)
	envtest.Corrupt(t, "taudaemons", key, `"for":"1234567s"`, `"for":"10 ticks"`)
	must := func(what string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	must("reading", c.Get(t.Context(), key, td))
	td.Spec.Suspend = true
	td.Spec.Risk.Rules = append([]v1alpha1.Rule{{Name: "first", When: "won", For: "1h"}}, td.Spec.Risk.Rules...)
	td.Spec.Risk.Rules[1].Then = v1alpha1.RuleExit
	must("an edit", c.Update(t.Context(), td))
	td.Status.ObservedGeneration = td.Generation
	must("the status", c.Status().Update(t.Context(), td))
	must("the deletion", c.Delete(t.Context(), td))
	must("the finalizer", c.Patch(t.Context(), td,
		client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
}
