package notify

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
)

func TestKeptCoinsAreAnnouncedAsAskedFor(t *testing.T) {
	r := newRecorder(t)
	r.see(held("1"))
	r.Observer().Command(&core.Command{Control: controlcmd.KeepCoins, WriteOff: at("1", "2000")})
	r.see(core.State{})
	r.see(core.State{})
	r.expect("Wrote off 1 ETH at 2,000 USD without a sale, as you asked. The coins are yours, and have no stop. " +
		"After fees, the trade broke even.")
}

func TestOwnCoinsThatShrinkByThePositionGetOneMessage(t *testing.T) {
	const hint = "Your own coins have shrunk by about the agent's position of 1 ETH. If you meant to sell that " +
		"position, run taud flatten --agent eth --keep-coins."
	for _, c := range []struct {
		balances []string
		want     []string
	}{
		{[]string{"5", "5", "4", "3"}, []string{hint}},
		{[]string{"5", "4.5", "4.05"}, []string{hint}},
		{[]string{"5", "2", "1"}, []string{hint}},
		{[]string{"5", "4.5", "2", "7"}, nil},
	} {
		r := newRecorder(t)
		for _, balance := range c.balances {
			s := held("1")
			s.Position.EntryTick = 7
			s.Covered.Surplus = fixed.MustParse(balance)
			r.see(s)
		}
		r.expect(c.want...)
	}

	r := newRecorder(t)
	s := held("1")
	s.Covered.Surplus = 5 * fixed.One
	r.Resume(&s, false)
	afterCancel := s
	afterCancel.Position.Cancel = core.StopCancel{MS: 1, LastMS: 1}
	afterCancel.Covered.Surplus = 4 * fixed.One
	r.see(afterCancel)
	r.expect()
}

func TestOrderThatIsLeftBehindIsNamed(t *testing.T) {
	r := newRecorder(t)
	r.Observer().Left(execution.LeftOrder{ID: "3f9c", Stop: true, Cause: execution.NotFoundByVenue})
	r.expect("The agent no longer tracks its stop order 3f9c, because the exchange can't find it. Look for that " +
		"client order ID at the exchange, and cancel the order if it is open. Otherwise it can still trade your coins.")

	s := held("1")
	s.Open = &core.Intent{ID: "3f9c", Stop: core.StopStatus{State: core.StopWorking}}
	s.Open.Trigger = 1900 * fixed.One
	r.Resume(&s, false)
	r.started = true
	r.Stopped(nil, nil)
	r.expect("Stopped. Holding 1 ETH, bought at 2,000 USD. Only the stop order at 1,900 USD protects it now. " +
		"If this agent will not run again, cancel the order 3f9c at the exchange.")
}

func TestKeptCoinsNameTheOrderThatStaysOnAnotherAccount(t *testing.T) {
	r := newRecorder(t)
	var events []string
	r.OnTrade = func(_, text string) { events = append(events, text) }
	keep := func() {
		r.Observer().Command(&core.Command{Control: controlcmd.KeepCoins, WriteOff: at("1", "2000")})
		r.see(core.State{})
	}
	r.see(held("1"))
	r.Observer().Left(execution.LeftOrder{ID: "3f9c", Stop: true, Cause: execution.OnAnotherAccount})
	keep()
	r.see(held("1"))
	keep()
	const wroteOff = "Wrote off 1 ETH at 2,000 USD without a sale, as you asked. "
	want := []string{
		wroteOff + "Cancel order 3f9c on the previous account, where it can still sell. " +
			"After fees, the trade broke even.",
		wroteOff + "The coins are yours, and have no stop. After fees, the trade broke even.",
	}
	if diff := cmp.Diff(want, events); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
