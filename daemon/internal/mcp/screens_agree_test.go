package mcp_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	operator "github.com/taudaemon/taudaemon/controllers/status"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestScreensAgreeOnWhatBlocksBuys draws runs with stop-outs, cooldowns, limits and approvals. Whenever a
// screen says that buys are allowed, a fresh long buys. Whenever one names a block, the report lists it.
func TestScreensAgreeOnWhatBlocksBuys(t *testing.T) {
	checkDrawnRuns(t, 0, 4)
}

func TestScreensAgreeOnWhatBlocksBuysLong(t *testing.T) {
	tier.Long(t)
	first, end := tier.Quarter(t, 0, 300)
	checkDrawnRuns(t, first, end)
}

func checkDrawnRuns(t *testing.T, first, end int) {
	for seed := first; seed < end; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			d := drawRun(t, uint64(seed))
			for range 30 {
				d.act()
				d.Idle(halfTick) // A stop can sell between two ticks.
				d.checkScreens()
				d.Idle(halfTick)
				d.Tick(1)
				if allowedBy := d.checkScreens(); len(allowedBy) > 0 && d.random.IntN(2) == 0 {
					d.checkLongBuys(allowedBy)
				}
			}
		})
	}
}

const halfTick = 30 * time.Second

// drawnRun is an agent with drawn settings. It is also that agent's strategy, unless the agent has an inbox.
type drawnRun struct {
	*rig
	t      *testing.T
	random *rand.Rand
	price  float64
	want   core.Want
	pushed int
	// listed has the last report's blocks. aroundTick has those just before and just after the last tick.
	listed, aroundTick []v1alpha1.Block
}

func (d *drawnRun) WantsHistory() bool { return false }

func (d *drawnRun) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Want: d.want}
}

func drawRun(t *testing.T, seed uint64) *drawnRun {
	d := &drawnRun{t: t, random: rand.New(rand.NewPCG(seed, 0)), price: 100, want: core.Keep}
	pick := func(all ...string) string { return all[d.random.IntN(len(all))] }
	a := agenttest.New(t, "tick: {interval: 1m}",
		"risk: {stopLossBps: 300, cooldownTicks: "+pick("0", "1", "3")+"}",
		pick("", "risk: {approval: {}}"),
		pick("", `risk: {maxLossPerDay: "5", maxTotalLoss: "100"}`, `risk: {maxLossPerDay: "7", maxTotalLoss: "7"}`,
			"risk: {maxTradesPerDay: 2}"))
	if seed%2 == 0 {
		a.Spec += withInbox + "\n"
	} else {
		a.Spec += `strategy: {signal: null, http: {url: "http://127.0.0.1:1"}}` + "\n"
		a.Strategy = d
	}
	a.Price = func(uint64) string { return fmt.Sprintf("%.2f", d.price) }
	a.Wait = func() { a.Clock.Advance(2 * halfTick) }
	note := func(loop.RunStatus) { d.listed = a.Server.Status().Report.Blocks }
	a.Observers = []loop.Observer{{Idle: note, Tick: func(e *loop.TickEvent) {
		before := d.listed
		note(e.RunStatus)
		if e.Step == nil {
			d.aroundTick = slices.Concat(before, d.listed)
		}
	}}}
	d.rig = startRig(t, a)
	d.history.Now = a.Clock.Now
	a.Wait = func() {}
	return d
}

// act lets the market, the strategy or the owner do one thing.
func (d *drawnRun) act() {
	switch request, n := d.State().Request, d.random.IntN(10); {
	case request != nil && !request.Approved && n < 6:
		d.price *= []float64{1, 1, 1.03}[n%3]
		d.Lease.Command.Approve = request.ID
	case request != nil && n == 6:
		d.Lease.Command.Deny = request.ID
	case n < 4:
		d.price *= 0.96
	case n < 5:
		d.price *= 1.03
	case n < 8:
		d.send(core.Long)
	case n < 9:
		d.send(core.Flat)
	default:
		d.want = core.Keep
	}
}

func (d *drawnRun) send(want core.Want) {
	d.want = want
	if d.Inbox != nil {
		d.pushed++
		d.call("propose", fmt.Sprintf(`{"want": %q, "id": "p%d", "why": ""}`, want, d.pushed))
	}
}

// checkLongBuys sends a long, which must buy or ask for the approval that the settings require.
func (d *drawnRun) checkLongBuys(allowedBy []string) {
	before := d.listed
	held, request := d.Holding(), d.State().Request
	d.send(core.Long)
	d.Idle(2 * halfTick)
	d.Tick(1)
	if d.Inbox != nil && len(before) > 0 { // A pushed long first resets the specs, and the loop ticks again for it.
		d.Tick(1)
	}
	if held || request != nil || !d.Holding() && d.State().Request == nil {
		d.t.Errorf("%v allowed buys with the blocks %v, but a long got %q", allowedBy, before, d.Server.Status().Why)
	}
	d.checkScreens()
}

// checkScreens checks each block that a screen names, and returns the screens that allow buys.
func (d *drawnRun) checkScreens() (allowedBy []string) {
	d.publish()
	s := d.Server.Status()
	r := s.Report
	if r.BuyRequest != nil && r.BuyRequest.Approved && r.HasBlock("AwaitingApproval") {
		d.t.Errorf("the report lists AwaitingApproval for an approved buy")
	}
	canBuy := d.canBuyCondition(r)
	if canBuy.Status != metav1.ConditionTrue && (len(r.Blocks) == 0 || canBuy.Reason != r.Blocks[0].Code) {
		d.t.Errorf("BUYS shows %s (%s), but the blocks are %v", canBuy.Reason, canBuy.Message, r.Blocks)
	}
	var model struct {
		CanBuy       bool
		Blocks       []v1alpha1.Block
		LastDecision string
	}
	d.read("get_status", `{}`, &model)
	for _, b := range model.Blocks {
		if !r.HasBlock(b.Code) && !r.HasBlock("BurnPending") {
			d.t.Errorf("get_status lists %s, but the blocks are %v", b.Code, r.Blocks)
		}
	}
	verdict := s.Verdict(d.Clock.Now())
	d.checkNamed("the verdict", verdict.Text, r.Blocks)
	d.checkNamed("the decision", reasonsIn(r.Decision), r.Blocks)
	d.checkNamed("why", reasonsIn(s.Why), r.Blocks)
	d.checkNamed("the tick's explanation", reasonsIn(model.LastDecision), d.aroundTick)
	var last struct{ Outcome, Explanation string }
	if d.read("get_proposal", fmt.Sprintf(`{"id": "p%d"}`, d.pushed), &last); last.Outcome != "denied" {
		d.checkNamed("get_proposal", reasonsIn(last.Explanation), slices.Concat(r.Blocks, d.aroundTick))
	}
	if len(r.Blocks) == 0 {
		allowedBy = append(allowedBy, "the report")
	}
	if canBuy.Status == metav1.ConditionTrue {
		allowedBy = append(allowedBy, "CanBuy")
	}
	if model.CanBuy {
		allowedBy = append(allowedBy, "get_status")
	}
	return allowedBy
}

// canBuyCondition returns what the operator makes of r. The column BUYS shows its reason.
func (d *drawnRun) canBuyCondition(r *v1alpha1.Report) *metav1.Condition {
	scene := plantest.New(d.t)
	scene.Report.Blocks = r.Blocks
	scene.Report.BuyRequest = r.BuyRequest
	scene.Report.Position = r.Position
	o := scene.Observed()
	conditions := operator.Compute(o, plan.Decide(o), operator.Result{}).Conditions
	return meta.FindStatusCondition(conditions, v1alpha1.ConditionCanBuy)
}

// read decodes the result of a tool, unless that is an error.
func (d *drawnRun) read(tool, arguments string, into any) {
	if result := d.call(tool, arguments); !result.IsError {
		d.Must(json.Unmarshal([]byte(result.Content[0].(*sdk.TextContent).Text), into))
	}
}

var notBuying = regexp.MustCompile(
	`(?i)(not buying|be blocked|was blocked|not bought|no buys|has stopped)[^,.]*, because [^.]*`)

// reasonsIn returns the sentences of text that say why the agent does not buy.
func reasonsIn(text string) string { return strings.Join(notBuying.FindAllString(text, -1), ". ") }

// namedBy maps the words by which a reader knows a block to its code.
var namedBy = map[string]string{
	"cooldown": "Cooldown", "only just ended": "NonceSet", "burn is pending": "BurnPending",
	"stop-loss was hit": "RiskLimit", "after a stop-loss": "StoppedOut",
	"daily loss limit": "MaxDailyLoss", "total loss limit": "MaxTotalLoss", "number of trades": "MaxTradesPerDay",
	"waits for approval": "AwaitingApproval", "is approved": "AwaitingPrice",
	"denied the buy": "ApprovalDenied", "last buy was denied": "ApprovalDenied",
	"quarantined": "Quarantined", "position is held": "PositionOpen",
}

func (d *drawnRun) checkNamed(screen, text string, blocks []v1alpha1.Block) {
	for words, code := range namedBy {
		if strings.Contains(strings.ToLower(text), words) && !(&v1alpha1.Report{Blocks: blocks}).HasBlock(code) {
			d.t.Errorf("%s names %s in %q, but the blocks are %v", screen, code, text, blocks)
		}
	}
}
