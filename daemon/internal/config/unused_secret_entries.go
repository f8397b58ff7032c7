package config

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// UnusedEntriesWarning names each entry of the venue's Secret that the daemon does not use, because one
// may be meant as a limit. It returns "" if there is none. It never quotes an entry's value.
func (c *Config) UnusedEntriesWarning() string {
	own := c.venueCredentials()
	if len(own) == 0 {
		return ""
	}
	key := own[0].File
	dir := filepath.Dir(string(key))
	var used []string
	for _, each := range c.Credentials() {
		if filepath.Dir(string(each.File)) != dir {
			continue
		}
		used = append(used, filepath.Base(string(each.File)))
		if each.Inbound {
			used = append(used, credential.AllowedInbox)
		}
	}
	unused, _ := key.Unused(used...) // The check of the key reports a Secret that can't be listed.
	if len(unused) == 0 {
		return ""
	}
	for i, name := range unused {
		unused[i] = strconv.Quote(name)
	}
	text := fmt.Sprintf("the daemon does not use these entries of the Secret %s: %s",
		filepath.Base(dir), strings.Join(unused, ", "))
	if !key.LimitsOrders() {
		text += ". The key has no limit on an order; to set one, name the entry " + credential.MaxOrder
	}
	return text
}
