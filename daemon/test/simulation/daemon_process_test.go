package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

const (
	// gracePeriod is the time from SIGTERM to SIGKILL, as for a pod with the default Lease.
	gracePeriod = 60 * time.Second
	// segmentBytes lets the longer runs seal a segment.
	segmentBytes = 256 << 10
)

var errDead = errors.New("the process is dead")

// process is one call of agent.Run. A goroutine cannot be killed, so a killed process is cut off from
// the network, the ledger and the Lease, and then asked to stop.
type process struct {
	world   *world
	config  *config.Config
	started time.Time
	// life ends with kill. terminate is SIGTERM.
	life            context.Context
	kill, terminate context.CancelFunc
	stopping        bool
	tearsTail       bool
	links           []*link
}

func (p *process) dead() bool { return p.life.Err() != nil }

func (w *world) dataDir() string   { return filepath.Join(w.dir, "data") }
func (w *world) ledgerDir() string { return filepath.Join(w.dataDir(), "ledger") }

// supervise keeps a process running, as the kubelet or systemd does.
func (w *world) supervise() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.finished {
		err := w.runProcess()
		w.logf("EXIT %v", err)
		unreleased := strings.HasPrefix(fmt.Sprint(err), "lease not released") || errors.Is(err, lease.ErrLost) ||
			strings.HasSuffix(fmt.Sprint(err), "its deadline passed before it was released")
		orphaned := len(w.cluster.lease.OwnerReferences) == 0
		leaseKept := unreleased && (orphaned || time.Since(w.until[noAPI]) < 10*time.Second)
		if halt, ok := errors.AsType[*loop.HaltError](err); ok {
			w.halts = append(w.halts, halt)
		} else if err != nil && !errors.Is(err, errDead) && !leaseKept {
			w.halts = append(w.halts, &loop.HaltError{Reason: "Exit", Err: err})
		}
		w.sleep(2 * time.Second)
		for w.halted && w.podUID == "" && !w.finished { // it would exit again at once
			w.sleep(max(time.Second, time.Until(w.until[dead])))
		}
		w.sleep(time.Until(w.until[dead]))
	}
}

// configure returns the configuration of a daemon whose files are below the folder home.
func (w *world) configure(home string) *config.Config {
	machine := config.Machine{
		DataDir: filepath.Join(home, "data"), LedgerDir: filepath.Join(home, "data", "ledger"),
		SecretsDir: filepath.Join(home, "secrets"), Listen: pageAddress, SegmentBytes: segmentBytes,
	}
	c := configtest.New(w.t, machine, w.manifest...)
	if w.has("flaky") {
		c.Venue.Paper.PartialBps = 3000
		c.Venue.Paper.RejectBps = 1000
		c.Venue.Paper.AmbiguousBps = 3000
	}
	if w.adjust != nil {
		w.adjust(c)
	}
	return c
}

// runProcess runs the daemon until it exits. It returns errDead if it was killed.
func (w *world) runProcess() error {
	p := &process{world: w, config: w.configure(w.dir), started: time.Now()}
	p.life, p.kill = context.WithCancel(context.Background())
	defer p.kill()
	ctx, terminate := context.WithCancel(p.life)
	p.terminate = terminate
	w.process = p
	w.starts++
	w.hindered = time.Now()
	w.logf("START")
	w.noteStart()

	httpx.Dial = p.dial
	check(os.Setenv(lease.EnvPodUID, w.podUID))
	options := p.options()
	w.mu.Unlock()
	err := agent.Run(ctx, options)
	w.mu.Lock()

	w.process = nil
	if p.tearsTail {
		w.tearTail()
		w.guard.doubtAt = time.Now()
		w.guard.torn = true
	}
	w.applyFate()
	if p.dead() {
		return errDead
	}
	return err
}

func (p *process) options() agent.Options {
	w := p.world
	podUID := p.world.podUID
	return agent.Options{
		Version:  "simulation",
		Load:     func() (*config.Config, error) { return p.config, nil },
		Warnings: func(context.Context, *agent.Setup) []string { return nil },
		Lease: func(func(string) string) (lease.API, string, error) {
			if podUID == "" {
				return nil, "", nil
			}
			return api{p}, podUID, nil
		},
		Host: agent.Host{
			Log:        logPipe{p},
			WrapLedger: func(l loop.Ledger) loop.Ledger { return disk{l, p} },
			Clock: &loop.Clock{
				Wall: func() time.Time { return time.Now().Add(time.Duration(w.clockError.Load())) },
				Boot: func() time.Duration { return time.Hour + time.Since(w.begun) },
			},
		},
	}
}

// crash kills the process. If torn is set, it dies in the middle of a write.
func (w *world) crash(torn bool) {
	if p := w.process; p != nil {
		p.tearsTail = p.tearsTail || torn
		p.kill()
	}
}

// stop sends SIGTERM, and SIGKILL after the grace period.
func (w *world) stop() {
	if p := w.process; p != nil {
		p.stopping = true
		p.terminate()
		time.AfterFunc(gracePeriod, p.kill)
	}
}

func (w *world) tearTail() {
	segments := must(filepath.Glob(filepath.Join(w.ledgerDir(), "*.log")))
	if len(segments) == 0 {
		return
	}
	f := must(os.OpenFile(segments[len(segments)-1], os.O_APPEND|os.O_WRONLY, 0))
	must(f.WriteString(`{"v":1,"seq":7,"prev":"`))
	check(f.Close())
}

// request submits a manual request, as the control commands and resolve do.
func (w *world) request(r command.Request) {
	check(os.MkdirAll(w.dataDir(), 0o700))
	must(command.Submit(w.dataDir(), r))
	w.archive.requested = time.Now()
	switch {
	case r.Control == controlcmd.Halt:
		w.halted = true
	case r.Control != "" && r.Control != controlcmd.Reduce:
		w.halted = w.halted && r.Control == controlcmd.Pause
		w.flattened = r.Control == controlcmd.Flatten
		w.paused = r.Control == controlcmd.Pause
	}
	w.sleep(time.Millisecond) // requests are ordered by their time
}

// release ends any pause, flatten or halt, and the quarantine of the last tick. It writes nothing off.
func (w *world) release() {
	w.request(command.Request{Control: controlcmd.Resume})
	if q := w.quarantine; q.Active && q.Reason != core.PositionGone {
		w.request(command.Request{Control: controlcmd.Resume, Argument: q.Incident})
	}
}

// resolve states the truth about the last order, if that can no longer change. The daemon denies the
// request unless the order is unresolved.
func (w *world) resolve() {
	if len(w.submitted) == 0 || w.inFlight > 0 {
		return
	}
	r := core.Resolution{ID: w.submitted[len(w.submitted)-1], By: "user"}
	orders := w.exchange.books().orders
	if i := slices.IndexFunc(orders, func(o order) bool { return o.id == r.ID }); i >= 0 {
		o := &orders[i]
		if o.open {
			return
		}
		if o.total.Qty > 0 {
			r.Total = core.Fill{
				Qty:     o.total.Qty,
				Price:   o.price(),
				Fee:     o.total.Fee + o.total.OtherFee,
				BaseFee: o.total.BaseFee,
			}
		}
	}
	w.request(command.Request{Resolve: r})
}

// logPipe is the daemon's standard output.
type logPipe struct{ *process }

func (p logPipe) Write(line []byte) (int, error) {
	w := p.world
	w.mu.Lock()
	blocked := w.logBlocked
	if !p.dead() && blocked == nil {
		w.logf("log %s", line)
	}
	w.mu.Unlock()
	if blocked != nil {
		select {
		case <-blocked:
		case <-p.life.Done():
		}
	}
	return len(line), nil
}

func (w *world) blockLog() {
	if w.logBlocked == nil {
		w.logBlocked = make(chan struct{})
	}
}

func (w *world) unblockLog() {
	if w.logBlocked != nil {
		close(w.logBlocked)
		w.logBlocked = nil
	}
}

// commitFault hits a commit, once a record with an order has armed it and skip commits have passed.
type commitFault struct {
	name  string
	skip  int64
	armed bool
}

// take returns the fault's name if it hits this commit, and otherwise "".
func (f *commitFault) take(hasOrder bool) (name string) {
	f.armed = f.armed || hasOrder
	if !f.armed {
		return ""
	}
	if f.skip > 0 {
		f.skip--
		return ""
	}
	name = f.name
	*f = commitFault{}
	return name
}

// disk is the ledger with its faults.
type disk struct {
	loop.Ledger
	*process
}

func (d disk) Space() (ledger.Space, error) {
	d.world.mu.Lock()
	defer d.world.mu.Unlock()
	return ledger.Space{Stop: d.world.during(diskFull)}, nil
}

func (d disk) ProbeWrite() error {
	d.world.mu.Lock()
	defer d.world.mu.Unlock()
	if d.dead() || d.world.during(diskBroken) {
		return errors.New("injected")
	}
	return nil
}

func (d disk) Scrub(ctx context.Context, bytesPerSecond int64) error {
	d.world.mu.Lock()
	rots := d.world.during(diskRot)
	d.world.mu.Unlock()
	if rots {
		return errors.New("a bit has changed")
	}
	return d.Ledger.Scrub(ctx, bytesPerSecond)
}

func (d disk) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	w := d.world
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.during(diskSlow) {
		w.sleep(2 * time.Second)
	}
	if d := w.delays.whole(diskWrites); d > 0 {
		w.sleep(d)
	}
	failed := fmt.Errorf("%w: injected", ledger.ErrPoisoned)
	if d.dead() || w.during(diskBroken) {
		return ledger.Receipt{}, failed
	}
	var forPartialExit bool
	var decision core.Tick // a step has its order in the same field
	if kind == ledger.KindTick || kind == ledger.KindStep {
		check(json.Unmarshal(body, &struct {
			Act            **core.Action
			Exit           *reason.Code
			Quarantine     *core.Quarantine
			Request        **core.BuyRequest
			ForPartialExit *bool `json:"for_part"`
		}{&decision.Act, &decision.Exit, &decision.Quarantine, &decision.Request, &forPartialExit}))
	}
	fault := w.commitFault.take(decision.Act != nil || forPartialExit)
	if fault != "" {
		w.hit(fault, "a record of kind "+string(kind))
	}
	switch fault {
	case "diskfail", "diskkept", "diskhang":
		w.until[diskBroken] = time.Now().Add(20 * time.Second)
	case "diebefore", "dieafter":
		w.crash(fault == "diebefore")
	}
	if fault == "diskfail" || fault == "diebefore" {
		return ledger.Receipt{}, failed
	}
	receipt, err := d.Ledger.Commit(kind, ms, epoch, body)
	if err != nil && w.delays.longest(diskWrites) > 0 { // The daemon has given up, and closed the ledger.
		return receipt, err
	}
	check(err)
	id := core.OrderID(receipt.Leaf)
	if decision.Act != nil {
		id = decision.Act.Tagged(id)
	}
	w.observe(kind, body, &decision, id)
	w.noteRecord(kind, body, decision.Act != nil, receipt.Seq, id)
	if fault == "diskhang" {
		w.guard.brokenAt = w.until[diskBroken] // The commit hangs on, even if the script ends all faults.
		w.sleep(time.Until(w.until[diskBroken]))
	}
	if fault != "" || d.dead() {
		return ledger.Receipt{}, failed
	}
	return receipt, nil
}

// observe shows a record to the user, and to the books of the paper venue. id is that of its order.
func (w *world) observe(kind ledger.Kind, body []byte, decision *core.Tick, id string) {
	if w.trace != nil {
		w.logf("record %s", summary(kind, body))
	}
	w.guard.torn = w.guard.torn && kind != ledger.KindSnapshot
	if kind == ledger.KindBoot && w.guard.torn {
		w.guard.doubtAt = time.Now()
	}
	if kind == ledger.KindTick {
		w.noteCauses(w.exchange.books())
		w.quarantine = decision.Quarantine
		w.approver.see(decision.Request)
	}
	w.shutDown = w.shutDown || kind == ledger.KindShutdown
	if kind == ledger.KindCommand {
		var c core.Command
		check(json.Unmarshal(body, &c))
		if c.Policy != nil && c.Policy.KillSwitch != core.KillSwitchOff {
			w.cluster.recorded = max(w.cluster.recorded, c.Policy.Incident)
		}
		if c.Unrecorded && (w.guard.changedUnrecordedBy == 0 || w.guard.changedUnrecordedBy == w.starts) {
			w.halts = append(w.halts, &loop.HaltError{Reason: "Unrecorded", Err: errors.New(c.Halt)})
		}
	}
	w.unsettled = w.unsettled || decision.Act != nil
	w.lastExit = cmp.Or(decision.Exit, w.lastExit)
	if decision.Exit != "" && w.holding() { // otherwise the exchange stop has sold
		// An exit is judged when it is decided, or its own failure could be the cause of its sell.
		w.note(w.exchange.books())
		exit := submission{id: "the exit " + string(decision.Exit), side: core.Sell}
		w.fail(sellsForACause, hasAReasonToSell(w, &exit))
	}
	p, onPaper := w.exchange.(*paper)
	if act := decision.Act; onPaper && act != nil {
		s := submission{id: id, side: act.Side, stop: act.Trigger > 0}
		w.judgeSubmission(&s)
		p.kept.orders = append(p.kept.orders, order{submission: s, open: true, qty: act.Qty})
	}
	if kind != ledger.KindOutcome {
		return
	}
	var out core.Outcome
	check(json.Unmarshal(body, &out))
	if out.Estimated && out.Side == core.Buy {
		w.losses.entryError = estimateError
	}
	if out.Result == core.Rejected {
		w.allowSale(orderRejected, w.interval+reactionTime)
	}
	rests := out.Stop && out.Result == core.Pending
	w.unsettled = !out.Result.Final() && !rests
	if out.Fallback != nil {
		w.fallbackID = out.Fallback.ID
	}
	if onPaper {
		p.book(&out)
	}
	if w.has("flaky") {
		w.hindered = time.Now()
	}
}

// summary returns a record for the trace.
func summary(kind ledger.Kind, body []byte) string {
	if kind != ledger.KindTick {
		return fmt.Sprintf("%s %.400s", kind, body)
	}
	var k core.Tick
	check(json.Unmarshal(body, &k))
	return explain.Tick(&k)
}
