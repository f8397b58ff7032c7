package agent

import (
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
)

func TestAgentThatCannotSwitchItsLedgerHaltsOnOtherPrices(t *testing.T) {
	t.Parallel()
	const (
		archived = "ledger: {archive: {secretRef: {name: archive}}}"
		polled   = "oracle: {minQuorum: 1, sources: [{name: feed, http: {url: 'http://127.0.0.1:1/', price: $.p}}]}"
		cause    = "the ledger has simulated prices, spec.oracle has real ones, and "
	)
	for name, c := range map[string]struct {
		spec  string
		inPod bool
		want  string
	}{
		"a host with an archive": {archived, false, "its archive can hold only one ledger"},
		"a pod with an archive":  {archived, true, "its archive can hold only one ledger"},
		"a pod": {"", true,
			"the operator has not given the pod another ledger yet, which it usually does within a minute"},
	} {
		t.Run(name, func(t *testing.T) {
			store := httptest.NewServer(&archivetest.Store{})
			defer store.Close()
			dir := folder(t, c.spec)
			if err := archivetest.WriteSecret(filepath.Join(dir, "secrets", "archive"), store.URL); err != nil {
				t.Fatal(err)
			}
			tickUntil(t, dir, 3)
			ledgerDir := filepath.Join(dir, "data", "ledger")
			before, _ := headOf(t, ledgerDir)
			simulated, err := os.ReadFile(filepath.Join(dir, "agent.yaml"))
			if err != nil {
				t.Fatal(err)
			}

			put(t, dir, "agent.yaml", configtest.Manifest(configtest.Simulated, c.spec, polled))
			d := podDaemon(t, dir, newLease(nil))
			if !c.inPod {
				d.platform = onHost{runProver}
			}
			_, err = d.start(t.Context())
			if haltReason(err) != fault.HaltOtherPrices || errors.Unwrap(err).Error() != cause+c.want {
				t.Errorf("want the halt OtherPrices with %q, got %v", cause+c.want, err)
			}
			if err := d.end(t.Context(), nil, d.endArchive(t.Context(), nil)); err != nil {
				t.Fatal(err)
			}
			d.stopBackground()
			if after, _ := headOf(t, ledgerDir); after.Head != before.Head {
				t.Errorf("want the ledger unchanged at %v, got %v", before.Head, after.Head)
			}

			// The earlier sources end the halt, as its remedy says.
			put(t, dir, "agent.yaml", string(simulated))
			tickUntil(t, dir, int(before.Head.Size)+3)
		})
	}
}
