package agent

import (
	"errors"
	"slices"
	"testing"

	"github.com/go-logr/logr"
)

func TestResourcesAreClosedOnceAndInTheOrderOfShutdown(t *testing.T) {
	var d daemon
	var got []string
	for r, name := range map[resource]string{
		priceSources: "sources", userStrategy: "strategy", proposalInbox: "inbox", ledgerFiles: "ledger",
		specEngines: "engines", notifications: "notifier", proofJob: "proof", candleFeed: "candles",
		policyPoller: "policy", httpServer: "server",
	} {
		d.closers.add(r, name, func() error {
			got = append(got, name)
			return errors.New("a failure must not keep the next one open")
		})
	}
	if err := d.end(t.Context(), nil, nil); err != nil {
		t.Fatal(err)
	}
	got = append(got, "ended")
	d.stopBackground()
	d.closers.close(logr.Discard(), priceSources, httpServer)
	want := []string{
		"sources", "strategy", "inbox", "ledger", "engines", "notifier",
		"ended", "proof", "candles", "policy", "server",
	}
	if !slices.Equal(got, want) {
		t.Errorf("want %v, got %v", want, got)
	}
}
