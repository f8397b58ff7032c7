package main

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/agenttest"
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
		"2": "0 of 200 lost in 24 hours; 0 of 500 lost in total; 200 left\n",
		"3": "0 of 200 lost in 24 hours; 0 of 500 lost in total; 100 reserved for the position, 100 left\n",
		"6": "2 of 200 lost in 24 hours; 2 of 500 lost in total; 198 left; more room on ",
		"7": "2 of 150 lost in 24 hours; 2 of 500 lost in total; ",
	} {
		_, out, stderr := command(t, "why", "--ledger", a.Dir, "--tick", tick)
		if !strings.Contains(out, "\nloss limits: "+want) {
			t.Errorf("tick %s: expected %q, found %s%s", tick, want, out, stderr)
		}
	}
}
