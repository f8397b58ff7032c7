package simulation

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
)

const (
	archiveSpec = "ledger: {archive: {secretRef: {name: archive}}}"
	// The store has two names. Faults hit only the first.
	storeHost      = "store.example"
	otherStoreHost = "other.store.example"
	storeLatency   = 8 * time.Millisecond
	// storeWait is how long a start with a position may wait for the store.
	storeWait = time.Second
	// bootTime adds the requests that a start sends to the exchange.
	bootTime = storeWait + 500*time.Millisecond

	keepsItsOrigin   = "keeps its origin"
	neverWaitsToSell = "lets no exit wait for the store"
)

var storeFaults = []condition{storeDown, storeHangs, storeSlow, storeLies}

// archiveWorld is the store, the volume's fate, and what the invariants remember of both.
type archiveWorld struct {
	store archivetest.Store
	// read holds the names of the objects that were read. archived has an order ID for each of their
	// records: the one that a buy in that record has.
	read     map[string]bool
	archived []string
	// written has the records of the current ledger, from the first.
	written []writtenRecord
	// requested is when the user last submitted a request.
	requested time.Time

	// loseAfter is the kind of record that the disk is lost after, and loseDelay how much later.
	loseAfter string
	loseDelay time.Duration
	// fate is what happens to the volume once the process has ended: lost, or the place of the damage.
	fate string
	// broken is set from a loss or damage until the next boot record, and restoring until that counts.
	broken, restoring bool
	// bootDue is when the boot record of a start with a position is due, or zero.
	bootDue time.Time
	// seen holds what has happened in this run, for the tally.
	seen map[string]bool
}

type writtenRecord struct {
	kind ledger.Kind
	at   time.Time
	// id is that of the record's order, if it has one.
	id string
	// unsettled is the evidence's after this record.
	unsettled bool
}

// addArchive gives a script the trait archive, and events for it.
func (s *script) addArchive(r *rand.Rand) {
	s.traits = append(s.traits, "archive")
	if s.venue != "paper" && !s.has("foreign") {
		s.traits = append(s.traits, "foreign")
	}
	drawn := func(name string) event { return event{name, pick(r, strings.Split(kindOf(name).args, " ")...)} }
	move := func() event { return pick(r, event{"fall", "350"}, event{"rise", "250"}, event{"want", "flat"}) }
	for _, events := range [][]event{
		{drawn(string(pick(r, storeFaults...)))},
		{pick(r, drawn("damage"), drawn("disklost"))},
		{drawn("disklost"), move(), drawn("wait")},
	} {
		s.events = slices.Insert(s.events, 1+r.IntN(len(s.events)), events...)
	}
	// These lose the records of sells. They come early, because many faults end the buys of a run.
	s.events = slices.Insert(s.events, 1+r.IntN(3), event{"hold", ""},
		event{string(pick(r, storeDown, storeHangs)), pick(r, "20s", "40s")}, move(), event{"wait", "15s"},
		pick(r, event{"disklost", "now"}, drawn("disklost")), drawn("wait"))
}

func (w *world) storeFails() bool { return slices.ContainsFunc(storeFaults, w.during) }

// serveStore is the way to the store, with its faults. A slow write outlives its client.
func (w *world) serveStore(rw http.ResponseWriter, r *http.Request, body []byte) {
	during := func(c condition) bool { return r.Host == storeHost && w.during(c) }
	if during(storeHangs) {
		w.wait(r.Context().Done())
		return
	}
	if during(storeSlow) {
		w.sleep(3 * time.Second)
	}
	w.sleep(storeLatency)
	fault := archivetest.None
	if during(storeDown) {
		fault = archivetest.Down
	} else if during(storeLies) {
		fault = archivetest.LosesResponses
	}
	if r.Method == http.MethodPut {
		w.logf("PUT %s, fault %d", r.URL.Path, fault)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	w.archive.store.Fail(fault)
	w.archive.store.ServeHTTP(rw, r)
}

// archivedIDs reads the store's new objects, without the daemon's code, and returns archived.
func (a *archiveWorld) archivedIDs() []string {
	decoder := must(zstd.NewReader(nil, zstd.WithDecoderConcurrency(1)))
	defer decoder.Close()
	for _, name := range a.store.Names("/log/") {
		if a.read[name] {
			continue
		}
		a.read[name] = true
		a.store.Edit(func(objects map[string][]byte) {
			for line := range bytes.Lines(must(decoder.DecodeAll(objects[name], nil))) {
				leaf := sha256.Sum256(append([]byte{0}, line[:len(line)-1]...))
				a.archived = append(a.archived, core.OrderID(leaf))
			}
		})
	}
	return a.archived
}

// loseDisk loses the volume now, or after the next record of a kind, which it brings about if it
// can. The kind "order" is any record with one. A delay may follow a slash.
func (w *world) loseDisk(arg string) {
	after, delay, _ := strings.Cut(arg, "/")
	if after == "now" {
		w.breakVolume("lost")
		return
	}
	w.archive.loseAfter = after
	w.archive.loseDelay = duration(cmp.Or(delay, "0s"))
	switch ledger.Kind(after) {
	case ledger.KindBoot, ledger.KindSnapshot, ledger.KindShutdown:
		w.stop()
		w.pass(3 * time.Second)
	case ledger.KindCommand:
		w.repeatCommand()
		w.pass(time.Second)
	default:
	}
}

// breakVolume kills the process, and then loses or damages its volume.
func (w *world) breakVolume(fate string) {
	if w.archive.fate != "lost" {
		w.archive.fate = fate
	}
	w.crash(false)
	if w.process == nil {
		w.applyFate()
	}
}

// applyFate does what breakVolume has left for the end of the process.
func (w *world) applyFate() {
	a := &w.archive
	fate := a.fate
	a.fate = ""
	if fate == "" || fate != "lost" && !w.damage(fate) {
		return
	}
	w.logf("THE VOLUME: %s", fate)
	a.broken = true
	a.restoring = true
	if fate == "lost" {
		a.seen["a lost disk"] = true
		check(os.RemoveAll(w.dataDir()))
		if w.podUID != "" {
			w.podUID += "+"
		}
	}
	// A command that is not archived is lost, as its response says. Only then is it given again.
	isCommand := func(r writtenRecord) bool { return r.kind == ledger.KindCommand }
	kept := min(len(a.archivedIDs()), len(a.written))
	lacksCommand := slices.ContainsFunc(a.written[kept:], isCommand)
	if c := w.cluster; lacksCommand && c.killSwitch != "" {
		c.annotation = fmt.Sprint(c.killSwitch, " ", c.incident)
		c.recorded = 0
	}
	follows := func(r writtenRecord) bool { return isCommand(r) && r.at.After(a.requested) }
	if lacksCommand || !a.requested.IsZero() && !slices.ContainsFunc(a.written[:kept], follows) {
		w.repeatCommand()
	}
}

// damage writes zeros into the first or the last record of the open segment, if it has two.
func (w *world) damage(place string) bool {
	segments := must(filepath.Glob(filepath.Join(w.ledgerDir(), "*.log")))
	if len(segments) == 0 {
		return false
	}
	name := segments[len(segments)-1]
	content := must(os.ReadFile(name))
	if bytes.Count(content, []byte("\n")) < 2 {
		return false
	}
	at := 40
	if place == "last" {
		at = bytes.LastIndexByte(content, '\n') - 40
	}
	clear(content[at : at+16])
	check(os.WriteFile(name, content, 0o600))
	w.archive.seen["a damaged disk"] = true
	return true
}

// repeatCommand submits the user's last control command again.
func (w *world) repeatCommand() {
	r := command.Request{Control: controlcmd.Resume}
	switch {
	case w.halted:
		r = command.Request{Control: controlcmd.Halt, Argument: "maintenance"}
	case w.flattened:
		r.Control = controlcmd.Flatten
	case w.paused:
		r.Control = controlcmd.Pause
	}
	w.request(r)
}

// noteStart begins the time that a start may wait for the store. A pod also waits for its Lease.
func (w *world) noteStart() {
	a := &w.archive
	a.bootDue = time.Time{}
	if w.has("archive") && w.podUID == "" && !a.restoring && w.holding() {
		a.bootDue = time.Now().Add(bootTime)
	}
}

// noteRecord follows the ledger's records, and loses the disk after one of them.
func (w *world) noteRecord(kind ledger.Kind, body []byte, hasOrder bool, seq uint64, id string) {
	if !w.has("archive") {
		return
	}
	a := &w.archive
	var record struct {
		Restored bool
		Adopt    *core.Adoption
	}
	if kind == ledger.KindBoot || kind == ledger.KindCommand {
		check(json.Unmarshal(body, &record))
	}
	if kind == ledger.KindBoot {
		w.fail(keepsItsOrigin, expect(seq > 0 || len(a.archivedIDs()) == 0,
			"expected the ledger of the archive, found a new one"))
		a.broken = false
		a.bootDue = time.Time{}
		a.written = a.written[:min(int(seq), len(a.written))]
		w.unsettled = len(a.written) > 0 && a.written[len(a.written)-1].unsettled
	}
	if record.Restored && w.holding() {
		a.seen["a restore while holding"] = true
	}
	if record.Adopt != nil {
		w.unsettled = true
		a.seen["an adopted sell"] = true
	}
	a.written = append(a.written, writtenRecord{kind, time.Now(), id, w.unsettled})
	if a.loseAfter != string(kind) && (a.loseAfter != "order" || !hasOrder) {
		return
	}
	a.loseAfter = ""
	a.seen["a loss after: "+string(kind)] = true
	if a.loseDelay == 0 {
		w.breakVolume("lost")
	} else {
		w.after(a.loseDelay, func() { w.breakVolume("lost") })
	}
}

// awaitsRestore reports whether the daemon has no ledger that it may use.
func (w *world) awaitsRestore() bool {
	a := &w.archive
	a.restoring = a.restoring && (a.broken || ledger.Provisional(w.ledgerDir()))
	return a.restoring || a.fate != ""
}

func buysWhatIsArchived(w *world, s *submission) error {
	judged := w.has("archive") && w.venue != "paper" && s.side == core.Buy // on paper, s is only recorded
	return expect(!judged || slices.Contains(w.archive.archivedIDs(), s.id),
		"expected the intent of %s in the archive, found %d other records", s.id, len(w.archive.archived))
}

// sellsAtOnce judges the time from a sell's record to its request, unless another fault is recent.
// A new process first sends up to three requests of 40 ms to the exchange.
func sellsAtOnce(w *world, s *submission) error {
	i := slices.IndexFunc(w.archive.written, func(r writtenRecord) bool { return r.id == s.id })
	if s.side != core.Sell || i < 0 || w.archive.written[i].at.Before(w.hindered.Add(time.Second)) {
		return nil
	}
	took := time.Since(w.archive.written[i].at)
	return expect(took < 200*time.Millisecond || !w.storeFails(),
		"expected the sell %s at once, found it %v after its record", s.id, took)
}

func startsAtOnce(w *world, _ books) error {
	a := &w.archive
	otherFault := w.hindered.After(a.bootDue.Add(-bootTime)) || w.during(diskSlow) || w.during(diskBroken)
	if p := w.process; p == nil || p.stopping || p.dead() || otherFault {
		a.bootDue = time.Time{}
	}
	return expect(a.bootDue.IsZero() || time.Now().Before(a.bootDue),
		"expected a start with a position to wait %v at most, found no boot record", storeWait)
}

// connectOutsider lets others than the world's process dial, until the returned function is called.
func (w *world) connectOutsider() (disconnect func()) {
	p := &process{world: w}
	p.life, p.kill = context.WithCancel(context.Background())
	httpx.Dial = p.dial
	return p.kill
}

// fetchArchive returns a folder with the archive's ledger, which must be the same as the volume's.
func (w *world) fetchArchive() (string, error) {
	defer w.connectOutsider()()
	a := must(agent.OpenArchive(w.configure(w.dir)))
	defer a.Close()
	dir := must(os.MkdirTemp(w.dir, "fetched"))
	w.mu.Unlock()
	fetched, err := a.Fetch(context.Background(), dir, nil)
	w.mu.Lock()
	if err != nil {
		return "", err
	}
	own, err := ledger.Verify(w.ledgerDir(), ledger.VerifyOptions{})
	if err != nil {
		return "", err
	}
	w.fail(keepsItsOrigin, expect(own.Origin == fetched.Origin, "expected %s, found %s", fetched.Origin, own.Origin))
	return dir, expect(own.Head == fetched.Head, "expected the head %v in the archive, found %v",
		own.Head, fetched.Head)
}

// TestLostDiskCostsNothing checks that an empty volume restores itself from the archive. It runs on
// a host and in a cluster, with coins of the account's owner.
func TestLostDiskCostsNothing(t *testing.T) {
	const adopted = "an adopted sell"
	for _, c := range []struct{ script, want string }{
		{"kraken 5s archive foreign: hold storedown=40s fall=350 wait=15s disklost=now wait=1m", adopted},
		{"kraken 5s archive foreign: hold storehangs=40s want=flat wait=15s disklost=now clock=-1h wait=2m", adopted},
		{"binance 5s stop cluster archive foreign: hold wait=3s disklost=now wait=1m", "a restore while holding"},
	} {
		s := must(parse(c.script))
		if r := run(t, s, nil); r.failure != nil || !r.archive[c.want] {
			t.Errorf("expected %s, found %v and %v\n%s", c.want, r.archive, r.failure, s.command())
		}
	}
}

// TestOfTwoDaemonsOnOneArchiveOneBuys starts a second daemon with an empty volume, and no Lease. The
// strategy wants a position from its start on, and the first daemon may be cut off from the store.
func TestOfTwoDaemonsOnOneArchiveOneBuys(t *testing.T) {
	for _, events := range []string{"wait=6s", "wait=9500ms", "wait=14500ms", "wait=9500ms storehangs=1m"} {
		s := must(parse("binance 5s archive foreign: want=flat " + events))
		r := runWith(t, s, nil, func(w *world) {
			w.finished = true // neither daemon is started again
			stop := w.startStandby(nil)
			w.want = core.Long
			w.sleep(90 * time.Second)
			if halt := stop(); halt != "" {
				t.Errorf("%s: expected the second daemon to run, found %s", events, halt)
			}
			if len(w.halts) != 1 || w.halts[0].Reason != fault.HaltSuperseded {
				t.Errorf("%s: expected the first daemon to be superseded, found %v", events, w.halts)
			}
		})
		if r.failure != nil || len(r.orders) != 1 || r.orders[0].side != core.Buy {
			t.Errorf("%s: expected one buy, found %+v and %v", events, r.orders, r.failure)
		}
	}
}
