package ratelimit_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/ratelimit"
)

var responses = []struct {
	status     int
	body, want string
}{
	{429, `{"message":"slow down"}`, "rate limit exceeded"},
	{418, ``, "this IP address is banned"},
	{400, `{"code":-1003,"msg":"x"}`, "too much request weight was used"},
	{400, `{"code":-1015}`, "too many new orders"},
	{400, `{"status":"error","response_code":"400.002"}`, "rate limit exceeded"},
	{200, `{"error":"x","code":"400.067"}`, "the client's rate limit is exceeded"},
	{200, `{"error":["EGeneral:Too many requests"]}`, "EGeneral:Too many requests"},
	{200, `{"error":["WGeneral:x","EAPI: Rate limit exceeded"]}`, "EAPI:Rate limit exceeded"},
	{200, `{"error":["EService:Throttled: 1700000000"]}`, "EService:Throttled"},
	{200, `{"error":["EGeneral:Temporary lockout"]}`, "EGeneral:Temporary lockout"},
	{200, `{"error":[],"result":{"code":-1003}}`, ""},
	{200, `{"error":["EService:Unavailable"]}`, ""},
	{200, `[[1,2]]`, ""},
	{400, `{"code":-1121}`, ""},
	{400, `{"response_code":"400.001"}`, ""},
	{503, `<html>`, ""},
}

func TestName(t *testing.T) {
	for _, r := range responses {
		if got := ratelimit.Name(r.status, []byte(r.body)); got != r.want {
			t.Errorf("status %d with %s: want %q, got %q", r.status, r.body, r.want, got)
		}
	}
}

func FuzzNameNeverQuotesTheServer(f *testing.F) {
	for _, r := range responses {
		f.Add(r.status, strings.Replace(r.body, `"]`, ` SECRET"]`, 1))
	}
	f.Fuzz(func(t *testing.T, status int, body string) {
		if name := ratelimit.Name(status, []byte(body)); strings.Contains(name, "SECRET") {
			t.Errorf("want a name of our own, got %q", name)
		}
	})
}
