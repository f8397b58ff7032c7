package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func open(t *testing.T, dataDir string) *Inbox {
	t.Helper()
	i, err := Open(dataDir)
	if err != nil {
		t.Fatal(err)
	}
	return i
}

func give(t *testing.T, dataDir string, o Request) *Submitted {
	t.Helper()
	g, err := Submit(dataDir, o)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func pending(t *testing.T, i *Inbox) []Request {
	t.Helper()
	requests, err := i.Pending()
	if err != nil {
		t.Fatal(err)
	}
	return requests
}

// left are the names in the folder of commands, without the spares.
func left(t *testing.T, dataDir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(filepath.Join(dataDir, folder))
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), spareEnd) {
			names = append(names, e.Name())
		}
	}
	return names
}

func TestOrderIsTakenUpAndItsAnswerReachesWhoGaveIt(t *testing.T) {
	dir := t.TempDir()
	i := open(t, dir)
	g := give(t, dir, Request{Control: controlcmd.Halt, Argument: "maintenance"})
	requests := pending(t, i)
	if len(requests) != 1 || requests[0].Argument != "maintenance" ||
		requests[0].Control != controlcmd.Halt || !i.Waiting() {
		t.Fatalf("expected the halt, found %+v", requests)
	}
	if again := pending(t, i); len(again) != 1 || again[0] != requests[0] {
		t.Fatalf("a request that is not answered yet waits, as after a crash: found %+v", again)
	}
	want := Response{Done: true, Text: "halted after tick 4"}
	if err := i.Done(requests[0], want); err != nil {
		t.Fatal(err)
	}
	if got, err := g.Wait(t.Context()); err != nil || got != want {
		t.Fatalf("expected %+v, found %+v, %v", want, got, err)
	}
	if names := left(t, dir); len(names) != 0 {
		t.Fatalf("expected nothing left, found %v", names)
	}
}

func TestOrderWaitsForADaemonThatDoesNotRun(t *testing.T) {
	dir := t.TempDir()
	g := give(t, dir, Request{Control: controlcmd.Resume, Argument: "q4"})
	ctx, cancel := context.WithTimeout(t.Context(), 2*poll)
	defer cancel()
	if _, err := g.Wait(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("expected no answer, found %v", err)
	}
	if _, err := os.Stat(g.Path()); err != nil {
		t.Fatalf("the request is gone: %v", err)
	}
	i := open(t, dir)
	requests := pending(t, i)
	if len(requests) != 1 || requests[0].Argument != "q4" || !i.Waiting() {
		t.Fatalf("expected the release, found %+v", requests)
	}
	// The daemon answers and starts again before the answer is read.
	if err := i.Done(requests[0], Response{Text: "no"}); err != nil {
		t.Fatal(err)
	}
	open(t, dir)
	if got, err := g.Wait(t.Context()); err != nil || got != (Response{Text: "no"}) {
		t.Fatalf("expected the answer, found %+v, %v", got, err)
	}
}

func TestAbandonedCommandIsRemovedAtTheNextStart(t *testing.T) {
	dir := t.TempDir()
	i := open(t, dir)
	give(t, dir, Request{Control: controlcmd.Halt, Argument: "answered, and nobody read it"})
	if err := i.Done(pending(t, i)[0], Response{Done: true}); err != nil {
		t.Fatal(err)
	}
	old := time.Now().Add(-2 * abandonedAfter)
	if err := os.WriteFile(filepath.Join(dir, folder, "0-crashed"+tempEnd), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	waits := give(t, dir, Request{Control: controlcmd.Halt, Argument: "a request is never too old"})
	for _, name := range left(t, dir) {
		if err := os.Chtimes(filepath.Join(dir, folder, name), old, old); err != nil {
			t.Fatal(err)
		}
	}
	open(t, dir)
	if names := left(t, dir); len(names) != 1 || names[0] != filepath.Base(waits.Path()) {
		t.Fatalf("expected the request alone, found %v", names)
	}
}

func TestInvalidCommandIsRefusedBeforeItIsQueued(t *testing.T) {
	dir := t.TempDir()
	for name, o := range map[string]Request{
		"neither halt nor release":    {},
		"both":                        {Control: controlcmd.Halt, Argument: "x", Approve: "1"},
		"an unknown command":          {Control: "flaten"},
		"an argument with a pause":    {Control: controlcmd.Pause, Argument: "q1"},
		"a halt without a reason":     {Control: controlcmd.Halt},
		"an incident and nothing":     {Argument: "q1"},
		"a line feed":                 {Control: controlcmd.Halt, Argument: "a\nb"},
		"an escape for the terminal":  {Control: controlcmd.Halt, Argument: "a\x1b[2Jb"},
		"a control character above 7": {Control: controlcmd.Halt, Argument: "a\u009bb"},
		"a line separator":            {Control: controlcmd.Resume, Argument: "q1\u2028"},
		"bytes that are no text":      {Control: controlcmd.Halt, Argument: "\xff"},
		"too long":                    {Control: controlcmd.Halt, Argument: strings.Repeat("x", maxText+1)},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := Submit(dir, o); err == nil || !strings.Contains(err.Error(), "expected") {
				t.Fatalf("expected what was expected, found %v", err)
			}
		})
	}
	if _, err := os.Stat(filepath.Join(dir, folder)); err == nil {
		t.Fatal("something was written")
	}
	gone := filepath.Join(dir, "gone")
	_, err := Submit(gone, Request{Control: controlcmd.Halt, Argument: "x"})
	if err == nil || !strings.Contains(err.Error(), gone) {
		t.Fatalf("expected the folder that is not there to be named, found %v", err)
	}
}

func TestBadFileIsAnsweredAndIsNoOrder(t *testing.T) {
	for name, c := range map[string]struct{ content, want string }{
		"no JSON":           {"halt", "expected a request as JSON"},
		"nothing":           {"", "expected a request as JSON"},
		"half of a request": {`{"verb":"halt","argument":"x`, "expected a request as JSON"},
		"an unknown key":    {`{"verb":"halt","argument":"x","sell":true}`, `unknown field "sell"`},
		"a wrong type":      {`{"verb":true}`, "cannot unmarshal"},
		"two requests":      {`{"verb":"halt","argument":"x"}{"verb":"resume"}`, "unexpected data after the request"},
		"neither": {
			`null`, "expected one of pause, flatten, halt, resume, reduce, approve, deny and resolve",
		},
		"both": {`{"verb":"pause","approve":"1"}`,
			"expected one of pause, flatten, halt, resume, reduce, approve, deny and resolve"},
		"more than one reads": {`{"verb":"halt","argument":"` + strings.Repeat("x", maxRequest) + `"}`,
			fmt.Sprintf("at most %d bytes", maxRequest)},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			i := open(t, dir)
			path := filepath.Join(dir, folder, "1-bad")
			if err := os.WriteFile(path+requestEnd, []byte(c.content), 0o600); err != nil {
				t.Fatal(err)
			}
			good := give(t, dir, Request{Control: controlcmd.Halt, Argument: "good"})
			requests := pending(t, i)
			if len(requests) != 1 || requests[0].Argument != "good" {
				t.Fatalf("expected the good request alone, found %+v", requests)
			}
			a, err := (&Submitted{path}).Wait(t.Context())
			if err != nil || a.Done || !strings.HasPrefix(a.Text, "denied: ") || !strings.Contains(a.Text, c.want) {
				t.Fatalf("expected it refused with %q, found %+v, %v", c.want, a, err)
			}
			if names := left(t, dir); len(names) != 1 || names[0] != filepath.Base(good.Path()) {
				t.Fatalf("expected the good request alone, found %v", names)
			}
		})
	}
}

// TestCommandThatIsNoRegularFileBlocksNothing: opening a pipe without a writer would never return.
func TestCommandThatIsNoRegularFileBlocksNothing(t *testing.T) {
	dir := t.TempDir()
	i := open(t, dir)
	in := filepath.Join(dir, folder)
	for _, err := range []error{
		unix.Mkfifo(filepath.Join(in, "1-pipe"+requestEnd), 0o600),
		os.Mkdir(filepath.Join(in, "2-folder"+requestEnd), 0o700),
		os.Symlink("1-pipe"+requestEnd, filepath.Join(in, "3-link"+requestEnd)),
		os.WriteFile(filepath.Join(in, "4-request.json~"), []byte(`{"verb":"resume"}`), 0o600),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	open(t, dir)
	if requests := pending(t, i); len(requests) != 0 {
		t.Fatalf("expected no request, found %+v", requests)
	}
}

func TestFolderThatCannotBeReadIsAnErrorWithItsName(t *testing.T) {
	dir := t.TempDir()
	i := open(t, dir)
	if err := os.RemoveAll(filepath.Join(dir, folder)); err != nil {
		t.Fatal(err)
	}
	if _, err := i.Pending(); err == nil || !strings.Contains(err.Error(), dir) {
		t.Fatalf("expected an error that names the folder, found %v", err)
	}
	if i.Waiting() {
		t.Error("what cannot be read releases nothing")
	}
	if err := os.WriteFile(filepath.Join(dir, folder), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir); err == nil {
		t.Error("a file in the folder's place was opened")
	}
}

func TestOnlyTheDaemonsUserMayEnter(t *testing.T) {
	dir := t.TempDir()
	in := filepath.Join(dir, folder)
	if err := os.Mkdir(in, 0o777); err != nil {
		t.Fatal(err)
	}
	open(t, dir)
	if info, err := os.Stat(in); err != nil || info.Mode().Perm() != 0o700 {
		t.Fatalf("%v %v", info.Mode(), err)
	}
}

// This test is quick, but make test runs without the rights of root that it needs.
func TestRequestOfRootBelongsToTheDaemonsUserLong(t *testing.T) {
	tier.Long(t)
	dir := t.TempDir()
	in := filepath.Join(dir, folder)
	if err := os.Chown(dir, 65532, 65532); err != nil {
		tier.Missing(t, "the right to give a folder to another user: %v", err)
	}
	g := give(t, dir, Request{Control: controlcmd.Halt, Argument: "x"})
	for _, path := range []string{in, g.Path()} {
		var s unix.Stat_t
		if err := unix.Stat(path, &s); err != nil || s.Uid != 65532 || s.Gid != 65532 {
			t.Errorf("%s belongs to %d:%d, %v", path, s.Uid, s.Gid, err)
		}
	}
}

// TestRacingWritersAreEachAnsweredOnce: many people request while the daemon looks without a pause.
func TestRacingWritersAreEachAnsweredOnce(t *testing.T) {
	const (
		people = 8
		each   = 25
	)
	dir := t.TempDir()
	i := open(t, dir)
	ctx, stop := context.WithCancel(t.Context())
	var taken []string
	daemon := make(chan error, 1)
	go func() {
		daemon <- func() error {
			for ctx.Err() == nil {
				requests, err := i.Pending()
				if err != nil {
					return err
				}
				for _, o := range requests {
					taken = append(taken, o.Argument)
					if err := i.Done(o, Response{Done: true, Text: o.Argument}); err != nil {
						return err
					}
				}
			}
			return nil
		}()
	}()
	var all sync.WaitGroup
	for p := range people {
		all.Go(func() {
			for n := range each {
				o := Request{Control: controlcmd.Halt, Argument: fmt.Sprint(p, " ", n)}
				g, err := Submit(dir, o)
				if err != nil {
					t.Error(err)
					return
				}
				if a, err := g.Wait(ctx); err != nil || a.Text != o.Argument {
					t.Errorf("%s: answered %+v, %v", o.Argument, a, err)
				}
			}
		})
	}
	all.Wait()
	stop()
	if err := <-daemon; err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	last := map[int]int{}
	for _, text := range taken {
		var p, n int
		if _, err := fmt.Sscan(text, &p, &n); err != nil || seen[text] || n < last[p] {
			t.Fatalf("%q was taken up twice, torn or out of its request: %v", text, err)
		}
		seen[text] = true
		last[p] = n
	}
	if len(taken) != people*each || len(left(t, dir)) != 0 {
		t.Fatalf("expected %d requests taken up and nothing left, found %d and %v",
			people*each, len(taken), left(t, dir))
	}
}

// FuzzOrder: what is accepted is one thing that the user may request, in one line, and reads the
// same when it is written again.
func FuzzOrder(f *testing.F) {
	for _, s := range []string{
		`{"verb":"halt","argument":"x"}`, `{"verb":"resume"}`, `{"verb":"resume","argument":"q41"}`,
		`{"verb":"halt","argument":"x"} {"verb":"resume"}`, "null", "", `{"verb":"halt","argument":"\u0000"}`,
		`{"Verb":"halt","Argument":"é"}`,
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		o, err := parse(b)
		if err != nil {
			if o != (Request{}) {
				t.Fatalf("refused, and yet %+v", o)
			}
			return
		}
		if o.check() != nil || o.Argument != "" && o.Control == "" || strings.ContainsAny(o.Argument, "\n\r\x00\x1b") {
			t.Fatalf("%q was taken for %+v", b, o)
		}
		dir := t.TempDir()
		g, err := Submit(dir, o)
		if err != nil {
			t.Fatal(err)
		}
		again, err := read(g.Path())
		if err != nil || again != o {
			t.Fatalf("expected %+v, found %+v, %v", o, again, err)
		}
	})
}

func TestRequestFollowsNoLinkInPlaceOfItsFolder(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink(t.TempDir(), filepath.Join(dir, folder)); err != nil {
		t.Fatal(err)
	}
	if _, err := Submit(dir, Request{Control: controlcmd.Pause}); err == nil ||
		!strings.Contains(err.Error(), "found a link") {
		t.Errorf("want the link refused, got %v", err)
	}
}
