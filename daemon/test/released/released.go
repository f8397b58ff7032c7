package released

import (
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"sync/atomic"

	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
)

//go:embed all:testdata
var sets embed.FS

// Names returns the names of all sets.
func Names() (names []string) {
	entries, _ := sets.ReadDir("testdata") // The compiler has embedded it.
	for _, e := range entries {
		if e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names
}

// Set returns the files of a set.
func Set(name string) fs.FS {
	set, _ := fs.Sub(sets, path.Join("testdata", name)) // A name is a valid path.
	return set
}

// The agent buys 2 at 100 in tick 3, sells them at 102 in tick 8, and wants to hold from SecondBuy on.
// By then, a segment of SegmentBytes is sealed.
const (
	SecondBuy    = 40
	SegmentBytes = "65536"
)

// World serves the agent's price, its strategy and its archive.
type World struct {
	*httptest.Server
	Store archivetest.Store
	// Tick is the last tick for which the strategy was asked.
	Tick atomic.Int64
	// Price is the price in whole USD.
	Price atomic.Int64
}

// NewWorld starts a World with the given price. The caller must close it.
func NewWorld(price int64) *World {
	w := &World{}
	w.Price.Store(price)
	mux := http.NewServeMux()
	mux.Handle("/", &w.Store)
	mux.HandleFunc("/price", func(out http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(out, `{"p":%d}`, w.Price.Load())
	})
	mux.HandleFunc("/strategy", w.propose)
	w.Server = httptest.NewServer(mux)
	return w
}

func (w *World) propose(out http.ResponseWriter, r *http.Request) {
	var request struct{ Tick int64 }
	_ = json.NewDecoder(r.Body).Decode(&request) // The daemon rejects a response for another tick.
	want := "flat"
	if 3 <= request.Tick && request.Tick < 8 || request.Tick >= SecondBuy {
		want = "long"
	}
	if request.Tick == 5 {
		w.Price.Store(102)
	}
	w.Tick.Store(request.Tick)
	_, _ = fmt.Fprintf(out, `{"tick":%d,"want":%q}`, request.Tick, want)
}

// WriteManifest writes the agent's manifest to dir, and with archive also the Secret of its archive.
func (w *World) WriteManifest(dir string, archive bool) error {
	manifest := fmt.Sprintf(`apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: holder}
spec:
  mode: Paper
  market: ETH/USD
  tick: {interval: 250ms, deadline: 10s}
  oracle: {maxAge: 30s, sources: [{name: feed, http: {url: "%[1]s/price", price: $.p}}]}
  strategy: {http: {url: "%[1]s/strategy"}}
  economics: {capital: "1000", tradeQuantity: "2", feeBpsBuy: 10, feeBpsSell: 10}
  risk: {stopLossBps: 300, maxDrawdownBps: 2000, cooldownTicks: 2}
`, w.URL)
	var err error
	if archive {
		manifest += "  ledger: {archive: {secretRef: {name: archive}}}\n"
		err = archivetest.WriteSecret(filepath.Join(dir, "secrets", "archive"), w.URL)
	}
	return errors.Join(err, os.WriteFile(filepath.Join(dir, "agent.yaml"), []byte(manifest), 0o600))
}

// LoadArchive fills the store with the archive of a set, and reports whether the set has one.
func (w *World) LoadArchive(set fs.FS) (found bool, err error) {
	if _, err := fs.Stat(set, "archive"); errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return true, fs.WalkDir(set, "archive", func(file string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		content, err := fs.ReadFile(set, file)
		w.Store.Edit(func(objects map[string][]byte) { objects[file[len("archive/"):]] = content })
		return err
	})
}
