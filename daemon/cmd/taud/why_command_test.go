package main

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestWhyShowsTheLossLimitsAsTheyStoodAfterTheTick(t *testing.T) {
	a := agenttest.New(t, "economics: {feeBpsBuy: 0, feeBpsSell: 0}", "risk: {maxLossPerDay: 200, maxTotalLoss: 500}")
	a.Start()
	a.Tick(3)
	a.Price = agenttest.At("98")
	a.Tick(3)
	a.Stop()
	a.Spec += "risk: {maxLossPerDay: 150}\n"
	a.Start()
	a.Tick(1)
	a.Stop()
	for tick, want := range map[string]string{
		"2": "0 of 200 used. Total loss limit: 0 of 500 used.\n",
		"3": "0 of 200 used. Total loss limit: 0 of 500 used. " +
			"If it is sold as planned, the open position loses at most 100",
		"6": "2 of 200 used. Total loss limit: 2 of 500 used.\n",
		"7": "2 of 150 used.",
	} {
		_, out, stderr := runCLI(t, "why", "--ledger", a.Dir, "--tick", tick)
		if !strings.Contains(out, "\nDaily loss limit: "+want) {
			t.Errorf("tick %s: expected %q, found %s%s", tick, want, out, stderr)
		}
	}
}

func TestWhyTellsHowARequestHasEnded(t *testing.T) {
	const request = "The request to buy 1 at about 100 "
	for want, end := range map[string]func(a *agenttest.Agent){
		request + "expired at 22:23:23 UTC without an answer.": (*agenttest.Agent).Crash,
		request + "lapsed at 22:13:23 UTC, and nothing was":    (*agenttest.Agent).Stop,
		"Your approval to buy 1 at about 100 lapsed at 22:23:23 UTC": func(a *agenttest.Agent) {
			a.Price = agenttest.At("102")
			a.Lease.Command.Approve = a.State().Request.ID
			a.Tick(1)
			a.Crash()
		},
	} {
		a := agenttest.New(t, "risk: {approval: {}}")
		a.Start()
		a.Until("a request", 5, func() bool { return a.State().Request != nil })
		end(a)
		if _, out, stderr := runCLI(t, "why", "--ledger", a.Dir); !strings.Contains(out, want) {
			t.Errorf("expected %q, found %s%s", want, out, stderr)
		}
	}
}

// noOffers is a venue at which every order expires.
type noOffers struct{ venue.Venue }

func (noOffers) Do(context.Context, venue.Order) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Cancelled, Reason: "expired"}
}

func TestWhyExplainsABuyThatEndedUnfilled(t *testing.T) {
	a := agenttest.New(t)
	a.UseVenue(noOffers{a.UseMarket(paper.Config{})})
	a.Start()
	a.Until("a buy", 10, func() bool { return len(a.Outcomes()) > 0 })
	a.Stop()
	const want = "\nThe buy ended unfilled (expired). No offer met its limit price in time.\n"
	_, out, stderr := runCLI(t, "why", "--ledger", a.Dir)
	if !strings.Contains(out, "Ordered a buy") || !strings.Contains(out, want) {
		t.Errorf("expected a buy and %q, found %s%s", want, out, stderr)
	}
}

func TestWhyTellsTheRetriesOfATooSmallPositionOnce(t *testing.T) {
	var lines []whyLine
	for range 3 {
		lines = appendLine(lines, whyLine{superseded: "Cancelling", uncancelled: "It must sell"})
		lines = appendLine(lines, whyLine{latest: "Too small", keepsStop: true})
	}
	if len(lines) != 2 || lines[0].superseded != "It must sell" || lines[1].latest != "Too small" {
		t.Errorf("want the exit and its obstacle, got %+v", lines)
	}
}

func TestWhyDoesNotTakeAWrongFolderForANewAgent(t *testing.T) {
	code, _, stderr := runCLI(t, "why", "--ledger", t.TempDir())
	if code == 0 || !strings.Contains(stderr, "is not a ledger") {
		t.Errorf("want a failure that names the mistake, got exit %d and %q", code, stderr)
	}
}

// The built-in signal wants no buy at these ticks, so their records give no reason for not buying.
func TestWhyNamesTheFirstBlockOfARunningDaemon(t *testing.T) {
	h := host{t, t.TempDir()}
	put(t, h.dir, "agent.yaml", configtest.Admitted(`tick: {interval: 1h}
economics: {tradeQuantity: "1"}`))
	daemon := h.taud("run")
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = errors.Join(daemon.Process.Kill(), daemon.Wait()) }() // Wait reports the kill.
	prints := func(command, text string) func() bool {
		return func() bool {
			_, out, _ := exited(t, h.taud(command))
			return strings.Contains(out, text)
		}
	}
	waitFor(t, "the first tick", prints("why", "tick 1"))
	h.expect("pause", 0)
	waitFor(t, "the pause as the reason", prints("why", "(Paused)"))
}
