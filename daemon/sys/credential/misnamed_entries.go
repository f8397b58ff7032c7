package credential

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
)

// EnvWholeSecret is the variable in which the operator names a folder with every entry of the venue's
// Secret. A pod's usual folder has only the entries that the pod asks for by name, so a misnamed limit
// could not be found there.
const EnvWholeSecret = "TAUD_WHOLE_VENUE_SECRET"

// reserved are all names with a meaning in a Secret.
var reserved = slices.Concat(Limits(), ArchiveKeys,
	[]string{Token, APIKey, PrivateKey, Key, Password, AllowedInbox, NotifyURL, HeartbeatURL})

var (
	punctuation = strings.NewReplacer(".", "", " ", "")
	// leftover matches the copies that editors, and Windows, leave next to a file.
	leftover = regexp.MustCompile(`(~|\.(bak|old|orig|save|swp|tmp)|:Zone\.Identifier)$`)
)

// meantBy returns the reserved name that an entry's name is or resembles, or "". Hidden files, such as
// those of a mounted Secret, resemble nothing.
func meantBy(entry string) string {
	if strings.HasPrefix(entry, ".") {
		return ""
	}
	stem, _, _ := strings.Cut(entry, ".")
	return cmp.Or(
		spelling.Closest(punctuation.Replace(entry), reserved),
		spelling.Closest(punctuation.Replace(stem), reserved))
}

// entries returns the sorted names in the credential's Secret.
func (f File) entries() ([]string, error) { return entriesOf(filepath.Dir(string(f))) }

// venueEntries returns the names in the venue's Secret, including those that a pod does not ask for.
func (f File) venueEntries() ([]string, error) {
	names, err := f.entries()
	whole := os.Getenv(EnvWholeSecret)
	if err != nil || whole == "" {
		return names, err
	}
	all, err := entriesOf(whole)
	// The kubelet updates the two folders one after the other. A correct name counts once it can be read.
	others := slices.DeleteFunc(all, func(name string) bool { return slices.Contains(reserved, name) })
	return append(names, others...), err
}

// entriesOf returns the sorted names in a Secret's folder. A missing folder has none.
func entriesOf(dir string) ([]string, error) {
	if keys, ok := providedKeys(dir); ok {
		return slices.Sorted(maps.Keys(keys)), nil
	}
	found, err := bounded.Do(dir, bounded.FileTime, func() ([]os.DirEntry, error) { return os.ReadDir(dir) })
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var names []string
	for _, entry := range found {
		names = append(names, entry.Name())
	}
	return names, err
}

// checkLimitNames returns an error if the owner seems to have set a limit that would be ignored. A
// missing limit may mean no limit, so max-order.txt must not pass for an unrelated entry. That holds
// next to max-order too, because an editor may have saved the newer amount under the other name.
func (f File) checkLimitNames() error {
	entries, err := f.venueEntries()
	if err != nil {
		return fmt.Errorf("expected a folder in which the key's limits can be listed: %w", err)
	}
	for _, entry := range entries {
		switch limit := meantBy(entry); {
		case !slices.Contains(Limits(), limit):
		case entry == limit && !f.has(limit):
			return fmt.Errorf("%s: expected a readable file, found a broken link", f.sibling(entry))
		case entry == limit, leftover.MatchString(entry) && slices.Contains(entries, limit):
		default:
			return fmt.Errorf("%s: expected the name %s, so the key buys nothing until you rename or remove "+
				"this entry", f.sibling(entry), limit)
		}
	}
	return nil
}

// Misnamed returns the entry of the Secret that was probably meant to be the missing file f, such as
// api-key.txt for api-key, or "".
func (f File) Misnamed() string {
	name := filepath.Base(string(f))
	entries, _ := f.entries() // The caller reports the missing file anyway.
	for _, entry := range entries {
		if entry != name && meantBy(entry) == name && !leftover.MatchString(entry) {
			return entry
		}
	}
	return ""
}
