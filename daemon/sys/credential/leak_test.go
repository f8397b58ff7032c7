package credential_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestWeakInboxTokenIsRefused(t *testing.T) {
	for token, good := range map[string]bool{
		"9f86d081884c7d659a2feaa0c55ad015":     true,
		"a-token-of-enough-characters":         true,
		"9f86d081884c7d65":                     false,
		strings.Repeat("a", 16):                false,
		strings.Repeat("a", 64):                false,
		strings.Repeat("password", 5):          false,
		strings.Repeat("0123456789abcdef", 2):  false,
		"zyxwvutsrqponmlkjihgfedcba9876543210": false,
	} {
		_, err := mounted(t, map[string]string{credential.Token: token}).File(credential.Token).Expected()
		if (err == nil) != good {
			t.Errorf("%s: want accepted %t, got %v", token, good, err)
		}
	}
}

// FuzzURLWithCredential checks that an editor, who chooses the URL and a header, sees the same
// result for two different keys.
func FuzzURLWithCredential(f *testing.F) {
	for _, address := range []string{
		"https://api.example/$(token)?k=$(token)", "$(token)", "$(url)", "https://$(token).example/",
		"https://api.example:$(token)/", "https://evil.example/$(token)", "https://api.example@evil.example/$(token)",
		"https://api.example/%$(token)", "https://api.example/#$(token)", "http://api.example/$(token)",
		"https://api.example/$(../token)", "https://api.example/$(key)",
	} {
		f.Add(address, "")
		f.Add(address, "Bearer $(token)")
	}
	f.Fuzz(func(t *testing.T, address, header string) {
		var seen [2]string
		for i, key := range []string{"first-secret", "other-hidden"} {
			dir := mounted(t, map[string]string{
				credential.AllowedHosts: "api.example",
				credential.Token:        key,
				credential.Key:          key,
				"url":                   "https://" + key + ".example/",
			})
			u, h, err := dir.Request(address, map[string]string{"X-Key": header})
			seen[i] = strings.ReplaceAll(fmt.Sprint(err), string(dir), "DIR")
			if err != nil && (u.Reveal() != "" || h.Reveal() != nil) {
				t.Errorf("want no request with the error %v, got one", err)
			}
		}
		if seen[0] != seen[1] {
			t.Errorf("want the same result for both keys, got %q and %q", seen[0], seen[1])
		}
	})
}
