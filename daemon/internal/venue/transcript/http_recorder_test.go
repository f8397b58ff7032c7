package transcript_test

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
)

func TestTranscriptHasNoSecret(t *testing.T) {
	bodies := []string{
		`$BODY`,
		`$BODY $KEY`,
		`<html>API-Key: $KEY, API-Sign: $SIGN, $SECRET of $ID has $AMOUNT DOGE</html>`,
		`{"error":["EAPI:Invalid key $KEY","EAPI:$PART","EAPI:User $ID"],"code":-1,"msg":"$SIGN"}`,
		`{"error":["EOrder:Only $AMOUNT DOGE"],"msg":"account $ID"}`,
		`{"$KEY":1,"$PART":1,"echo":{"headers":["$SIGN"]},"user":"$ID","status":"$PART","side":"$SHORTSIGN"}`,
		`{"uid":"$ID","symbol":"ETHUSDT","orderId":"$ID","type":"$SECRET"}`,
		`{"error":[],"result":{"DOGE":"$AMOUNT","balance":"$AMOUNT"}}`,
		`{"error":[],"result":[["DOGE",$AMOUNT]],"balances":[{"coin":"DOGE","free":"$AMOUNT"}]}`,
		`{"error":[],"result":{"open":{"ODOGE1-AAAAA-AAAAAA":{"descr":{"pair":"DOGEUSD"},"vol":"$AMOUNT"}}}}`,
		`{"error":[],"result":{"open":{"ODOGE1-AAAAA-AAAAAA":{"vol":"$AMOUNT"}}}}`,
		`[{"symbol":"DOGEUSDT","origQty":"$AMOUNT"}]`,
		`{"symbol":"DOGEUSDT","origQty":"$AMOUNT"}`,
		`"$ID"`,
		`{"error":[],"result":{"DOGE":{"balance":"$AMOUNT!"}},"balances":[{"asset":"DOGE","free":$AMOUNT}]}`,
		`{"error":[],"result":{"DOGE":{"balance":[$AMOUNT]}},"balances":[{"asset":"DOGE","free":"$AMOUNT!"}]}`,
		`{"error":[],"result":{"count":"$KEY"},"uid":$AMOUNT,"balances":[{"asset":"DOGE","free":"$AMOUNT`,
		`[{"symbol":"DOGEUSDT","orderId":$AMOUNT}]`,
	}
	for name := range markets {
		id := newRig(t, name, nil).AccountID(t.Context())
		for _, body := range bodies {
			var mu sync.Mutex
			secrets := []string{testKey[:10], testSecret[:10], id[len(id)-8:], "DOGE", otherBalance}
			r := newRig(t, name, func(original, signature string) string {
				mu.Lock()
				defer mu.Unlock()
				secrets = append(secrets, signature[:16])
				return strings.NewReplacer("$BODY", original, "$KEY", testKey, "$PART", testKey[:12],
					"$SECRET", testSecret, "$SIGN", signature, "$SHORTSIGN", signature[:20],
					"$ID", id, "$AMOUNT", otherBalance).Replace(body)
			})
			record := transcript.New()
			r.Record(record)
			r.Account(t.Context())
			r.AccountID(t.Context())
			r.Do(t.Context(), r.buy())
			r.OpenOrders(t.Context())
			f, text := read(t, written(t, record))
			mu.Lock()
			if len(f.Calls) < 3 || len(secrets) < 8 {
				t.Errorf("%s, %s: want at least 3 signed calls, got %s", name, body, text)
			}
			for _, secret := range secrets {
				if strings.Contains(text, secret) {
					t.Errorf("%s, %s: the transcript has %q", name, body, secret)
				}
			}
			mu.Unlock()
		}
	}
}

// set returns a change that gives each scalar member with one of these names another value.
func set(names, value string) func(body, signature string) string {
	member := regexp.MustCompile(`("(?:` + names + `)"):("[^"]*"|[\w.-]+)`)
	return func(body, _ string) string { return member.ReplaceAllString(body, "${1}:"+value) }
}

func TestMemberThatAFillDoesNotNeedMayBeAnything(t *testing.T) {
	for name, members := range map[string]string{
		"kraken": "oflags|reason|opentm|closetm|price|price2|misc|pair|type|ordertype|status|refid|userref",
		"binance": "symbol|orderListId|transactTime|time|updateTime|timeInForce|type|side|status|tradeId|id|" +
			"isWorking|isMaker|quoteQty|stopPrice|selfTradePreventionMode|cummulativeQuoteQty",
	} {
		r := newRig(t, name, nil)
		want := r.Do(t.Context(), r.buy()).Fills
		for _, value := range []string{`""`, `null`, `1.5`, `true`, `["new"]`, `{"new":1}`} {
			r := newRig(t, name, set(members, value))
			o := r.buy()
			if got := r.Do(t.Context(), o); got.Result != core.Filled || !slices.Equal(got.Fills, want) {
				t.Errorf("%s, Do with %s: want the fills %+v, got %+v", name, value, want, got)
			}
			// This searches for the order, as after a restart.
			if got := r.Query(t.Context(), o); got.Result != core.Filled || !slices.Equal(got.Fills, want) {
				t.Errorf("%s, Query with %s: want the fills %+v, got %+v", name, value, want, got)
			}
		}
	}
}

func TestOnlyAnUnreadResponseIsKeptAndItReplays(t *testing.T) {
	for name := range markets {
		dir := t.TempDir()
		r := newRig(t, name, set("vol_exec|executedQty|origQty", `"plenty"`))
		unread := transcript.NewUnread(dir, func(err error) {
			if err != nil {
				t.Error(err)
			}
		})
		r.Record(unread)
		r.Account(t.Context())
		r.Do(t.Context(), r.buy())
		r.Do(t.Context(), r.buy())
		unread.Flush(time.Minute)
		f, text := read(t, filepath.Join(dir, transcript.UnreadFile))
		if len(f.Calls) != 1 || f.Calls[0].Status.Result != core.Ambiguous || !strings.Contains(text, "plenty") {
			t.Fatalf("%s: want one ambiguous call with its response, got %s", name, text)
		}
		if differences := replay(t, f); differences != nil {
			t.Error(name, differences)
		}
		for from, want := range map[string]bool{"127.0.0.1:1": true, "10.0.0.1:1": false} {
			request := httptest.NewRequest(http.MethodGet, "/", nil)
			request.RemoteAddr = from
			response := httptest.NewRecorder()
			transcript.UnreadHandler(dir).ServeHTTP(response, request)
			if got := response.Body.String() == text; got != want {
				t.Errorf("served to %s: want %t, got %t", from, want, got)
			}
		}
	}
}

func TestLastEightProblemsSurviveRestarts(t *testing.T) {
	dir := t.TempDir()
	for _, letter := range "abcdefghij" {
		r := newRig(t, "kraken", func(_, _ string) string { return `{"error":["ENew:Case ` + string(letter) + `"]}` })
		unread := transcript.NewUnread(dir, func(err error) {
			if err != nil {
				t.Error(err)
			}
		})
		r.Record(unread)
		r.Account(t.Context())
		unread.Flush(time.Minute)
	}
	f, text := read(t, filepath.Join(dir, transcript.UnreadFile))
	if len(f.Calls) != 8 || !strings.Contains(f.Calls[0].Err, "Case c") {
		t.Errorf("want the cases c to j, got %s", text)
	}
}

func TestHangingWriterHoldsUpNoCall(t *testing.T) {
	var failures atomic.Int64
	release := make(chan struct{})
	unread := transcript.NewUnread(filepath.Join(t.TempDir(), "missing"), func(error) {
		<-release
		failures.Add(1)
	})
	r := newRig(t, "kraken", func(_, _ string) string { return "?" })
	r.Record(unread)
	for range 20 {
		r.clock.Advance(2 * time.Hour)
		r.Do(t.Context(), r.order(core.Sell, "0.1", "1990"))
	}
	close(release)
	unread.Flush(time.Minute)
	if got := failures.Load(); got != 8 {
		t.Errorf("want 8 writes that waited and failed, got %d", got)
	}
}

func TestFeeWithoutItsAssetBooksNoMoreCoinsThanArrived(t *testing.T) {
	r := newRig(t, "binance", set("commissionAsset", "null"))
	o := r.buy()
	r.Do(t.Context(), o)
	r.clock.Advance(time.Minute)
	if got := r.Query(t.Context(), o); len(got.Fills) != 1 || got.Fills[0].BaseFee != val("0.0001") {
		t.Errorf("want one fill with a fee of 0.0001 in coins, got %+v", got)
	}
}

func TestNumberMayGainOrLoseItsQuotes(t *testing.T) {
	for name := range markets {
		r := newRig(t, name, nil)
		want := r.Do(t.Context(), r.buy()).Fills
		for pattern, with := range map[string]string{
			`("orderId"):(\d+)`:    `$1:"$2"`,
			`("\w+"):"(\d+\.\d+)"`: `$1:$2`,
		} {
			number := regexp.MustCompile(pattern)
			r := newRig(t, name, func(body, _ string) string { return number.ReplaceAllString(body, with) })
			if got := r.Do(t.Context(), r.buy()); got.Result != core.Filled || !slices.Equal(got.Fills, want) {
				t.Errorf("%s, %s: want the fills %+v, got %+v", name, pattern, want, got)
			}
		}
	}
}

func TestUnreadResponseOfKrakenIsDescribedPlainly(t *testing.T) {
	for want, change := range map[string]func(body, signature string) string{
		"expected a cost and a fee, found 200.1 and no amount": set("fee", "null"),
		"the result does not have the documented format": func(_, _ string) string {
			return `{"error":[],"result":1}`
		},
	} {
		r := newRig(t, "kraken", change)
		if got := r.Do(t.Context(), r.buy()).Reason; !strings.HasSuffix(got, want) {
			t.Errorf("want a reason that ends with %q, got %q", want, got)
		}
	}
}
