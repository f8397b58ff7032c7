package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// A pod's image, the operator and the plugin are upgraded separately, so taud must take what the
// other two passed in 0.4.0. A pod sets the flags of podFlags through their variables.
func TestFlagsThatPodsPluginsAndUnitsPassStillExist(t *testing.T) {
	const (
		location = " --config=c --admitted --data-dir=d --listen=:1"
		podFlags = location + " --specs-dir=s --kernel=k --secrets-dir=s --inbox-listen=:2 --tau-root=t"
		request  = location + " --json --serial=1"
	)
	unit, err := os.ReadFile("../../../config/host/taud@.service")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		string(regexp.MustCompile(`(?m)^ExecStart=\S+ (.*)`).FindSubmatch(unit)[1]),
		"run" + podFlags,
		"check" + podFlags,
		"trial result --skip-prices" + podFlags,
		"why --tick 1 --specs --json" + location,
		"pause" + request,
		"flatten --keep-coins --position=p" + request,
		"halt --reason=r" + request,
		"resume --incident=q1" + request,
		"reduce --keep=50% --entry-tick=1" + request,
		"resolve --wait=2m --by=b --not-executed=true --quantity=1 --price=1 --fee=1 --base-fee=1 --json -- id",
		"spec gate result",
		"trades dir --json",
		"ledger show dir --kind=boot --from=1 --limit=1 --from-tick=1 --to-tick=1 --since=1h --until=1h --follow",
		"ledger show dir --json",
		"ledger prove dir 1",
		"ledger backup dir -",
	} {
		c, rest, err := rootCommand().Find(strings.Fields(line))
		if err == nil {
			err = c.ParseFlags(rest)
		}
		if err == nil {
			err = c.ValidateArgs(c.Flags().Args())
		}
		if err != nil || !c.Runnable() {
			t.Errorf("taud %s: want it accepted, got %v from %s", line, err, c.CommandPath())
		}
	}
}
