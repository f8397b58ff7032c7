package replay_test

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestReadBarsOnlyWarnsOfATickThatCantBeDecoded(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Tick(2)
	_, err := a.Ledger.Commit(ledger.KindTick, a.Clock.Now().UnixMilli(), 1, []byte(`{"tick":3,"obs":7}`))
	a.Must(errors.Join(err, a.Ledger.Close()))
	cfg := configtest.New(t, config.Machine{}, configtest.Simulated,
		"strategy: {http: {url: 'http://127.0.0.1:1/'}, history: 10}")
	var log bytes.Buffer
	bars, err := replay.ReadBars(t.Context(), a.Dir, a.Ledger.Head().Size, cfg, logging.New(&log, slog.LevelWarn))
	if err != nil || bars == nil || !strings.Contains(log.String(), "leaves out the ticks that can't be decoded") {
		t.Errorf("want bars and a warning, got the error %v and the log %q", err, &log)
	}
}
