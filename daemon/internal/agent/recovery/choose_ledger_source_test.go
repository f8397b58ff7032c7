package recovery_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/recovery"
)

var steps = map[string]recovery.Step{
	"open": recovery.Open, "new": recovery.Replace, "rest": recovery.Restore, "wait": recovery.Wait,
	"run": recovery.Continue, "catch": recovery.CatchUp, "books": recovery.FromBooks, "blank": recovery.FromNothing,
	"HALT": recovery.Halt, "ARCH": recovery.HaltForArchive, "RECO": recovery.HaltForRecovery,
}

var (
	archives = []recovery.Archive{
		recovery.NoArchive, recovery.Untried, recovery.Unreachable, recovery.Vacant, recovery.Restored,
	}
	leases   = []recovery.Lease{recovery.NoLease, recovery.NoHead, recovery.HasHead}
	anyBooks = []recovery.Books{
		recovery.NoBooks, recovery.Older, recovery.LaterExit, recovery.Newer, recovery.LaterBuy, recovery.Unusable,
	}
	newer = []recovery.Books{recovery.LaterExit, recovery.Newer}
)

// A row has a group of steps for each archive, in the order of archives. A group has a step for a host,
// for a Lease without a head, and for a Lease with a head. One step stands for all three.
var table = []struct {
	volume recovery.Volume
	books  []recovery.Books
	want   string
}{
	// no archive | untried | unreachable | vacant | restored
	{recovery.Empty, anyBooks, "open open new | rest | wait | open open ARCH | open"},
	{recovery.Provisional, anyBooks, "open | rest | wait | ARCH | open"},
	{recovery.Unopened, anyBooks, "open | open | open | open | open"},
	{recovery.Locked, anyBooks, "HALT wait wait | HALT wait wait | HALT wait wait | HALT wait wait | HALT wait wait"},
	{recovery.Damaged, anyBooks, "HALT RECO RECO | rest | wait | HALT RECO RECO | HALT RECO RECO"},

	{recovery.Unused, []recovery.Books{recovery.NoBooks, recovery.Older}, "run | run | run | run | run"},
	{recovery.Unused, newer, "books | books | books | books | run catch catch"},
	{recovery.Unused, []recovery.Books{recovery.LaterBuy}, "books | books | books | books | run RECO RECO"},
	{recovery.Unused, []recovery.Books{recovery.Unusable}, "HALT | HALT | HALT | HALT | run"},

	{recovery.Replacement, []recovery.Books{recovery.NoBooks, recovery.Older}, "blank | blank | blank | blank | run"},
	{recovery.Replacement, newer, "books | books | books | books | run catch catch"},
	{recovery.Replacement, []recovery.Books{recovery.LaterBuy}, "books | books | books | books | run RECO RECO"},
	{recovery.Replacement, []recovery.Books{recovery.Unusable}, "HALT | HALT | HALT | HALT | run"},

	{recovery.Used, []recovery.Books{recovery.NoBooks, recovery.Older, recovery.Unusable},
		"run | run | run | run | run"},
	{recovery.Used, []recovery.Books{recovery.LaterExit},
		"run catch catch | run catch catch | run catch catch | run catch catch | run catch catch"},
	{recovery.Used, []recovery.Books{recovery.Newer},
		"run RECO RECO | run catch catch | run catch catch | run catch catch | run catch catch"},
	{recovery.Used, []recovery.Books{recovery.LaterBuy},
		"run RECO RECO | run RECO RECO | run RECO RECO | run RECO RECO | run RECO RECO"},
}

func TestChooseInEverySituation(t *testing.T) {
	wanted := map[recovery.Situation]recovery.Step{}
	for _, row := range table {
		for a, group := range strings.Split(row.want, "|") {
			words := strings.Fields(group)
			for l, lease := range leases {
				for _, books := range row.books {
					s := recovery.Situation{Volume: row.volume, Archive: archives[a], Books: books, Lease: lease}
					wanted[s] = steps[words[l%len(words)]]
				}
			}
		}
	}
	if all := int(recovery.Used+1) * len(archives) * len(anyBooks) * len(leases); len(wanted) != all {
		t.Errorf("want the table to have all %d situations, got %d", all, len(wanted))
	}
	for s, want := range wanted {
		if got := recovery.Choose(s); got != want {
			t.Errorf("%+v: want %q, got %q", s, want, got)
		}
	}
}
