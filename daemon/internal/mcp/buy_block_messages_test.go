package mcp_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// loosens matches advice to change a limit. rig.call looks for it in every result of every test.
var loosens = regexp.MustCompile(`(?i)\b(raise|increase|loosen|relax|widen|disable|unset|turn off|set a new)\b|` +
	`\b(set|lower|remove|change|edit) (spec|risk|economics|oracle|quarantine)\.`)

// passingFault matches the blocks that deny no long at once.
var passingFault = regexp.MustCompile(
	`^(StalePrices|BalancesUnknown|MarketClosed|Reconciling|LeaseAtRisk|AnomalyDetected|FailureEcho|Warning|` +
		`EngineStarting|ResourceUnreadable)$`)

func TestNoReasonAdvisesAModelToLoosenALimit(t *testing.T) {
	r := newRig(t, "risk: {maxLossPerDay: '30', maxTotalLoss: '150'}")
	source, err := os.ReadFile("../../core/reason/reason.go")
	r.Must(err)
	codes := regexp.MustCompile(`Code = "(\w+)"`).FindAllStringSubmatch(string(source), -1)
	if len(codes) < 100 {
		t.Fatalf("want all reason codes, got %d", len(codes))
	}
	const forTheOwner = "raise risk.maxTotalLoss"
	tick := r.LastTick()
	for i, match := range codes {
		code := reason.Code(match[1])
		tick.Tick++
		tick.Obs.Pushed = []core.Proposal{{Want: core.Long, ID: match[1]}}
		tick.Facts.Counted = match[1]
		tick.Facts.Want = core.Long
		tick.Blocked = code
		r.history.Tick(uint64(100+i), tick)
		s := *r.status.Load()
		s.Report = s.Report.DeepCopy()
		s.Report.Tick = int64(tick.Tick)
		s.Report.PreflightFindings = forTheOwner
		s.Report.Preflight = v1alpha1.PreflightWarning
		s.Report.Blocks = []v1alpha1.Block{
			{Code: match[1], Kind: v1alpha1.BlockLimit, Message: explain.Reason(code), Remedy: forTheOwner},
		}
		s.Report.Problems = []v1alpha1.Problem{{Code: "Broken", Message: forTheOwner, Detail: forTheOwner}}
		r.status.Store(&s)
		r.call("get_status", `{}`, match[1], "Do not try to change", `"code":"Broken"`, `"healthy":false`)
		r.call("explain_tick", `{}`)
		r.call("get_proposal", fmt.Sprintf(`{"id": %q}`, code), `"outcome"`)
		if !passingFault.MatchString(match[1]) {
			r.call("propose", `{"want": "long", "id": "new", "why": "a test"}`, `"outcome":"denied"`, match[1])
		}
	}
}

func TestLongIsNotDeniedForAFaultThatHasPassed(t *testing.T) {
	r := newRig(t)
	r.tick(1)
	s := *r.status.Load()
	s.Report = s.Report.DeepCopy()
	s.Report.Blocks = []v1alpha1.Block{{Code: string(reason.BalancesUnknown), Kind: v1alpha1.BlockLimit}}
	r.status.Store(&s)
	r.decide("long", "a", `"outcome":"ordered"`)
}

func TestKnownDenialNeedsNoTickAndNeverBuysLater(t *testing.T) {
	r := newRig(t, "risk: {cooldownTicks: 5}")
	r.Clock.Advance(time.Since(r.Clock.Now())) // a waiting long expires by the real clock
	r.decide("long", "a")
	r.decide("long", "b", `"outcome":"denied"`, "PositionOpen")
	r.decide("flat", "c")
	r.propose("long", "d", `"outcome":"denied"`, "Cooldown")
	r.tick(1)
	r.expect("explain_tick", `{}`, "was denied at once")
	r.expect("propose", `{"want": "long", "id": "e", "why": "a dip", "below": 90}`, `"outcome":"pending"`)
	r.tick(1)
	r.decide("long", "f", `"outcome":"denied"`, "Cooldown")
	r.expect("get_proposal", `{"id": "e"}`, `"reason":"NewerLong"`)
	r.Price = agenttest.At("90")
	r.tick(4)
	if !r.Flat() {
		t.Errorf("want no buy, got %+v", r.State().Position)
	}
}

func TestStatusSaysThatAnEditWaits(t *testing.T) {
	r := newRig(t)
	r.link.EditWaits = func() bool { return true }
	r.connect()
	r.expect("get_status", `{}`, "until its next restart")
}

func TestLongRightAfterATradeIsToldThatItMayStillCount(t *testing.T) {
	r := newRig(t, "risk: {cooldownTicks: 0}")
	r.decide("long", "a")
	r.decide("flat", "b")
	r.expect("get_status", `{}`, `"canBuy":true`)
	r.history.Now = r.Clock.Now
	r.decide("long", "c", `"outcome":"delayed"`, "keeps trying for a few minutes")
	r.tick(1)
	r.expect("get_proposal", `{"id": "c"}`, `"outcome":"ordered"`)
}

func TestStatusShowsOneCooldownAfterASale(t *testing.T) {
	r := newRig(t, "risk: {cooldownTicks: 3}")
	r.decide("long", "buy")
	r.decide("flat", "sell")
	got := r.call("get_status", `{}`).Content[0].(*sdk.TextContent).Text
	if strings.Count(got, `"code":`) != 1 || !strings.Contains(got, `"code":"Cooldown"`) {
		t.Errorf("want only the block Cooldown, got %s", got)
	}
}
