package strategy_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

const token = "a-token-of-enough-characters"

// inbox returns an inbox that expects the next tick, and its token's file.
func inbox(t *testing.T, next strategy.Next) (*strategy.Inbox, string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(token+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	i := open(t, file)
	i.Expect(next)
	return i, file
}

// open returns an inbox that answers nobody yet. Its data folder is that of the token's file.
func open(t *testing.T, file string) *strategy.Inbox {
	t.Helper()
	i, err := strategy.NewInbox("127.0.0.1:0", credential.File(file), filepath.Dir(file), 2*time.Second, logr.Discard())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = i.Close() })
	return i
}

// push posts a body to a path, with a header if it is not empty. It returns the answer in one line.
func push(t *testing.T, i *strategy.Inbox, method, path, authorization, body string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, "http://"+i.Listener().Addr().String()+path,
		strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	if authorization != "" {
		r.Header.Set("Authorization", authorization)
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	if !json.Valid(text) {
		t.Errorf("expected JSON, found %q", text)
	}
	return fmt.Sprint(response.StatusCode, " ", strings.TrimSpace(string(text)))
}

func TestSenderIsToldWhatWillHappenOrWhatIsWrong(t *testing.T) {
	i, _ := inbox(t, strategy.Next{
		Tick:    7,
		Blocked: "cooldown has 3 ticks left",
		Seen:    []string{core.ProposalDigest("old")},
	})
	for _, c := range []struct{ name, method, path, authorization, body, want string }{
		{"a long that is blocked now", "POST", "/", "Bearer " + token, `{"want":"long","id":"a","why":"ema"}`,
			`202 {"tick":7,"id":"a","message":"tick 7 buys only if this has ended by then: cooldown has 3 ticks left. ` +
				`If an outage delays the buy, the signal waits for up to 5 minutes"}`},
		{"the same id again", "POST", "/", "Bearer " + token, `{"want":"long","id":"a"}`,
			`202 {"tick":7,"id":"a","message":"ignored`},
		{"an id of an earlier tick", "POST", "/", "Bearer " + token, `{"want":"long","id":"old"}`,
			`duplicate id","duplicate":true}`},
		{"the token in the path", "POST", "/" + token, "", `{"want":"keep","id":"b"}`,
			`"message":"tick 7 buys only if`},
		{"the token in the path of an Ingress", "POST", "/inbox/" + token, "", `{"want":"keep","id":"c"}`,
			`"message":"tick 7 buys only if`},
		{"a form, as curl sends it", "POST", "/" + token, "", `want=flat&why=because+of+it`,
			`"message":"tick 7 buys nothing, and the position is already flat"`},
		{"a long after a flat", "POST", "/" + token, "", `{"want":"long"}`,
			`a flat since the last tick overrides a long"}`},
		{"a flat with a size", "POST", "/" + token, "", `want=flat&size=0.5`,
			`"warning":"size: ignored, because a flat sells the whole position"}`},
		{"a long with an unknown key", "POST", "/" + token, "", `want=long&sl=95`,
			`400 {"error":"unknown key \"sl\": expected only want,`},
		{"no token", "POST", "/", "", `{"want":"long"}`,
			`401 {"error":"missing or invalid token. Send it in the header`},
		{"a wrong token", "POST", "/", "Bearer " + token + "x", `{"want":"long"}`, "401 "},
		{"a token with more after it", "POST", "/" + token + "/x", "", `{"want":"long"}`, "401 "},
		{"a wrong header with the right path", "POST", "/" + token, "Bearer x", `{"want":"long"}`, "401 "},
		{"another method", "GET", "/" + token, "", "", `405 {"error":"expected the method POST, found GET"}`},
		{"another word", "POST", "/" + token, "", `{"want":"buy"}`,
			`400 {"error":"want: expected long, flat or keep, found \"buy\"`},
		{"no target position", "POST", "/" + token, "", ``,
			`400 {"error":"want: expected long, flat or keep, found nothing`},
		{"broken JSON", "POST", "/" + token, "", `{"want":"long"`,
			`400 {"error":"invalid JSON, expected a body such as {`},
		{"a list for an id", "POST", "/" + token, "", `{"want":"long","id":[7]}`,
			`400 {"error":"id: expected a string`},
		{"too long an id", "POST", "/" + token, "", `{"want":"long","id":"` + strings.Repeat("x", 101) + `"}`,
			`400 {"error":"id: expected at most 100`},
		{"too much", "POST", "/" + token, "", strings.Repeat(" ", 20_000),
			`413 {"error":"the body exceeds 16384 bytes"}`},
	} {
		if found := push(t, i, c.method, c.path, c.authorization, c.body); !strings.Contains(found, c.want) {
			t.Errorf("%s: expected %s\nfound %s", c.name, c.want, found)
		}
	}
	all := i.Take()
	var found []string
	for _, p := range all {
		found = append(found, string(p.Want))
	}
	if len(all) != 6 || strings.Join(found, " ") != "long keep keep flat long flat" || all[0].ID != "a" ||
		all[0].Why != "ema" || all[3].Why != "because of it" || all[3].ID == "" || all[3].ID == all[4].ID {
		t.Errorf("expected what was accepted, in its order, each with an id, found %+v", all)
	}
	if again := i.Take(); again != nil {
		t.Errorf("expected each proposal once, found %+v", again)
	}
}

func TestTokenThatWasReplacedCountsAtOnce(t *testing.T) {
	i, file := inbox(t, strategy.Next{Tick: 1})
	const other = "another-token-of-enough-characters"
	if err := os.WriteFile(file, []byte(other), 0o600); err != nil {
		t.Fatal(err)
	}
	if found := push(t, i, "POST", "/"+token, "", "want=keep"); !strings.HasPrefix(found, "401 ") {
		t.Errorf("the old token: expected 401, found %s", found)
	}
	if found := push(t, i, "POST", "/"+other, "", "want=keep"); !strings.HasPrefix(found, "202 ") {
		t.Errorf("the new token: expected 202, found %s", found)
	}
	if err := os.WriteFile(file, []byte("short"), 0o600); err != nil {
		t.Fatal(err)
	}
	if found := push(t, i, "POST", "/short", "", "want=keep"); !strings.HasPrefix(found, "503 ") {
		t.Errorf("a token that is too short: expected 503, found %s", found)
	}
}

// TestFloodIsRefusedAndAFlatStillComesThrough: the flood has the token.
func TestFloodIsRefusedAndAFlatStillComesThrough(t *testing.T) {
	i, _ := inbox(t, strategy.Next{Tick: 1, Held: true})
	refused := 0
	for n := range 100 {
		found := push(t, i, "POST", "/"+token, "", fmt.Sprintf(`{"want":"long","id":"%d"}`, n))
		if strings.HasPrefix(found, "429 ") {
			refused++
		}
	}
	if refused != 84 {
		t.Errorf("expected 84 of 100 to be refused, found %d", refused)
	}
	if found := push(t, i, "POST", "/"+token, "", "want=flat"); !strings.Contains(found, "tick 1 sells the position") {
		t.Errorf("expected room for a flat, found %s", found)
	}
	if found := push(t, i, "POST", "/"+token, "", "want=flat"); !strings.HasPrefix(found, "429 ") {
		t.Errorf("expected no room for a second flat, found %s", found)
	}
	if all := i.Take(); len(all) != 17 || all[16].Want != core.Flat {
		t.Errorf("expected 16 proposals and a flat, found %d", len(all))
	}
}

// TestOnlyARecentFlatOutlivesTheProcess pushes while tick 7 is the next or runs. The next process
// begins at a tick.
func TestOnlyARecentFlatOutlivesTheProcess(t *testing.T) {
	i, file := inbox(t, strategy.Next{Tick: 7})
	push(t, i, "POST", "/"+token, "", `{"want":"flat","id":"b","why":"because"}`)
	push(t, i, "POST", "/"+token, "", `{"want":"keep","id":"c"}`)
	for tick, want := range map[uint64]int{6: 0, 7: 1, 8: 1, 9: 0} {
		next := open(t, file)
		next.Restore(tick, nil, false)
		all := next.Take()
		if len(all) != want || want == 1 && (all[0].Want != core.Flat || all[0].ID != "b" || all[0].Why != "because") {
			t.Errorf("at tick %d: expected %d flat, found %+v", tick, want, all)
		}
	}
}

func TestExitPricesSharesAndLongsOutliveTheProcess(t *testing.T) {
	const want = "keep b 0 0.5;long c 91 0;long d 92 0;"
	for _, held := range []bool{false, true} {
		i, file := inbox(t, strategy.Next{
			Tick: 7, Held: held, PartialExit: func(_, _ fixed.Value) string { return "" },
		})
		for _, signal := range []string{
			"keep&id=a&stop=90", "keep&id=b&hold=0.5", "long&id=c&stop=91", "long&id=d&stop=92&below=99", "keep&id=e",
		} {
			push(t, i, "POST", "/"+token, "", "want="+signal)
		}
		next := open(t, file)
		next.Restore(7, []string{core.ProposalDigest("a")}, false)
		var got strings.Builder
		for _, p := range next.Take() {
			fmt.Fprintf(&got, "%s %s %s %s;", p.Want, p.ID, p.Stop, p.KeepShare)
		}
		if got.String() != want {
			t.Errorf("held=%t: expected %q, found %q", held, want, &got)
		}
	}
}

// TestSlowSendersHoldUpNobody opens more connections than the inbox keeps, and sends half a request
// on each.
func TestSlowSendersHoldUpNobody(t *testing.T) {
	i, _ := inbox(t, strategy.Next{Tick: 1})
	for range 300 {
		c, err := net.Dial("tcp", i.Listener().Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = c.Close() }()
		w := bufio.NewWriter(c)
		fmt.Fprintf(w, "POST /%s HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n{\"want\":", token)
		if err := w.Flush(); err != nil {
			t.Fatal(err)
		}
	}
	if found := push(t, i, "POST", "/"+token, "", "want=flat"); !strings.HasPrefix(found, "202 ") {
		t.Errorf("expected 202 for an honest sender, found %s", found)
	}
	if all := i.Take(); len(all) != 1 {
		t.Errorf("expected the one whole proposal, found %+v", all)
	}
}

func FuzzParsePushed(f *testing.F) {
	for _, body := range []string{
		`{"want":"long","id":"a","why":"b"}`, "want=flat&id=7", `{"want":"short"}`, "long", `{"want":{}}`, "%",
		`{"want":"flat","why":"a "b""}`, "--a\r\n\r\nb\r\n--a--",
	} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		p, err := strategy.ParsePushed(body)
		if err != nil {
			if p != (core.Proposal{}) || len(err.Error()) > 1000 {
				t.Fatalf("%q: expected a short error and no proposal, found %+v, %v", body, p, err)
			}
			return
		}
		if p.Want != core.Long && p.Want != core.Flat && p.Want != core.Keep || len(p.ID) > 100 ||
			len([]rune(p.Why)) > 280 || p.Missing != "" {
			t.Fatalf("%q was read as %+v", body, p)
		}
	})
}

func TestSizeOfAProposal(t *testing.T) {
	const invalid = "invalid"
	for size, want := range map[string]string{
		`0.5`:                "0.5",
		`1`:                  "1",
		`"0.25"`:             "0.25",
		`0.3333333333333333`: "0.333333333",
		`1e-05`:              "0.00001",
		`null`:               "0",
		`0`:                  invalid,
		`-0.5`:               invalid,
		`1.01`:               invalid,
		`1e-12`:              invalid,
		`1e300`:              invalid,
		`"half"`:             invalid,
		`true`:               invalid,
		`[1]`:                invalid,
	} {
		for transport, parse := range parsers {
			p, err := parse([]byte(`{"want": "long", "size": ` + size + `}`))
			got := p.Size.String()
			if err != nil && strings.HasPrefix(err.Error(), "size: expected a number above 0 and at most 1") {
				got = invalid
			}
			if got != want {
				t.Errorf("%s with size %s: expected %s, found %s, %v", transport, size, want, got, err)
			}
			if p, err := parse([]byte(`{"want": "flat", "size": ` + size + `}`)); err != nil || p.Want != core.Flat {
				t.Errorf("%s with size %s: expected a flat to ignore it, found %+v, %v", transport, size, p, err)
			}
		}
	}
}

func TestWrongTokensAreCountedAndDelayedAndAFlatIsNot(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	i := open(t, file)
	counted := 0
	i.OnUnauthorized = func() { counted++ }
	synctest.Test(t, func(t *testing.T) {
		expect := func(path string, status int, delay time.Duration) {
			t.Helper()
			w := httptest.NewRecorder()
			begun := time.Now()
			i.ServeHTTP(w, httptest.NewRequest(http.MethodPost, path, strings.NewReader("want=flat")))
			if took := time.Since(begun); w.Code != status || took != delay {
				t.Errorf("%s: want %d after %v, got %d after %v", path, status, delay, w.Code, took)
			}
		}
		for range 10 {
			expect("/guess", http.StatusUnauthorized, 0)
		}
		expect("/guess", http.StatusUnauthorized, time.Second)
		expect("/"+token, http.StatusAccepted, 0)
		expect("/", http.StatusUnauthorized, time.Second) // a success does not reset the count
		time.Sleep(time.Minute)
		expect("/guess", http.StatusUnauthorized, 0)
	})
	if counted != 13 {
		t.Errorf("want 13 requests counted, got %d", counted)
	}
}

func TestPushedSellIsAFlatUnlessItNamesAPartialExit(t *testing.T) {
	for body, want := range map[string]string{
		`want=sell`:                        "flat <nil>",
		`{"want":"sell","ticker":"BTC"}`:   "flat <nil>",
		`{"want":"sell","size":null}`:      "flat <nil>",
		`{"want":"short","size":0.5}`:      "flat <nil>",
		`{"want":"sell","size":1}`:         " size: expected none with want sell",
		`want=sell&Amount=50`:              " amount: expected none with want sell",
		`{"want":"sell","hold":0.5}`:       " hold: expected none with want sell",
		`{"want":"sell","contracts":"10"}`: " contracts: expected none with want sell",
		`{"want":"buy"}`:                   " want: expected long, flat or keep",
	} {
		p, err := strategy.ParsePushed([]byte(body))
		if got := fmt.Sprint(p.Want, " ", err); !strings.HasPrefix(got, want) {
			t.Errorf("%s: expected %q, found %q", body, want, got)
		}
	}
}

func TestInboxReportsOnlyWhatASenderWithTheTokenPosts(t *testing.T) {
	_, file := inbox(t, strategy.Next{})
	i := open(t, file)
	refusals := make(chan string, 10)
	i.OnSignal = func(refusal string) { refusals <- refusal }
	i.Expect(strategy.Next{Tick: 1})
	push(t, i, "POST", "/wrong", "", "want=close")
	push(t, i, "GET", "/"+token, "", "")
	push(t, i, "POST", "/"+token, "", `{"want":"long","id":[7]}`)
	push(t, i, "POST", "/"+token, "", strings.Repeat(" ", 20_000))
	push(t, i, "POST", "/"+token, "", "want=flat")
	var got []string
	for range len(refusals) {
		got = append(got, <-refusals)
	}
	want := []string{"id: expected a string, found a value of another type", "the body exceeds 16384 bytes", ""}
	if !slices.Equal(got, want) {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestRefusalOutlastsARestartUntilAValidSignal(t *testing.T) {
	_, file := inbox(t, strategy.Next{})
	for n, run := range []struct{ restored, pushed string }{
		{"", `{"want":"long","id":[7]}`},
		{"id: expected a string, found a value of another type", "want=keep"},
		{"", "want=keep"},
	} {
		i := open(t, file)
		var restored string
		i.OnSignal = func(refusal string) { restored = refusal }
		i.Restore(1, nil, false)
		if restored != run.restored {
			t.Errorf("start %d: expected the refusal %q, found %q", n, run.restored, restored)
		}
		i.Expect(strategy.Next{Tick: 1})
		push(t, i, "POST", "/"+token, "", run.pushed)
	}
}

func TestClosedInboxWritesNothing(t *testing.T) {
	i, file := inbox(t, strategy.Next{Tick: 1})
	if err := i.Close(); err != nil {
		t.Fatal(err)
	}
	for body, want := range map[string]int{"want=flat": 503, "want=": 400} {
		response := httptest.NewRecorder()
		i.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), "POST", "/"+token, strings.NewReader(body)))
		if response.Code != want {
			t.Errorf("%s: got status %d, want %d", body, response.Code, want)
		}
	}
	if files, err := os.ReadDir(filepath.Dir(file)); len(files) != 1 {
		t.Errorf("the state folder has %v (%v), want only the token", files, err)
	}
}

func TestInboxAcceptsNothingWithoutTheLease(t *testing.T) {
	i := open(t, filepath.Join(t.TempDir(), "token"))
	i.Fence = func() error { return errors.New("lease lost") }
	i.Expect(strategy.Next{Tick: 7, Held: true})
	status, reply := i.Push([]byte(`{"want": "flat"}`))
	if queued := i.Take(); status != http.StatusServiceUnavailable || queued != nil {
		t.Errorf("expected status 503 and an empty queue, found %d, %+v and %+v", status, reply, queued)
	}
}
