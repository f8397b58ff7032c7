package credential

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
)

// EnvWholeSecret is the variable in which the operator names a folder with every entry of the venue's
// Secret. A pod's usual folder has only the entries that the pod asks for by name, so a misnamed limit
// could not be found there.
const EnvWholeSecret = "TAUD_WHOLE_VENUE_SECRET"

// entries returns the sorted names in the credential's Secret.
func (f File) entries() ([]string, error) { return entriesOf(filepath.Dir(string(f))) }

// Unused returns the sorted names of the entries in the Secret of the venue's key f that are neither a
// limit nor one of used. It includes those that a pod does not ask for, and on a host each limit that
// lies one folder too high, as ../NAME. It reads no entry's value.
func (f File) Unused(used ...string) ([]string, error) {
	names, err := f.otherEntries()
	for _, limit := range Limits() {
		above := filepath.Join(filepath.Dir(string(f)), "..", limit)
		info, err := bounded.Do(above, bounded.FileTime, func() (fs.FileInfo, error) { return os.Stat(above) })
		if err == nil && !info.IsDir() {
			names = append(names, "../"+limit)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(used, name) }), err
}

// otherEntries returns the sorted names in the venue's Secret, apart from the limits and from the
// folders by which Kubernetes mounts a Secret.
func (f File) otherEntries() ([]string, error) {
	names, err := entriesOf(cmp.Or(os.Getenv(EnvWholeSecret), filepath.Dir(string(f))))
	return slices.DeleteFunc(names, func(name string) bool {
		return strings.HasPrefix(name, "..") || slices.Contains(Limits(), name)
	}), err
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

// checkLimitNames returns an error if a limit is missing although the owner seems to have set it. Unused
// names every such entry, but a warning alone would let the key buy without that limit meanwhile.
func (f File) checkLimitNames() error {
	own, ownErr := f.entries()
	others, err := f.otherEntries()
	if err := cmp.Or(ownErr, err); err != nil {
		return fmt.Errorf("expected a folder in which the key's limits can be listed: %w", err)
	}
	for _, limit := range Limits() {
		if slices.Contains(own, limit) && !f.has(limit) {
			return fmt.Errorf("%s: expected a readable file, found a broken link", f.sibling(limit))
		}
	}
	for _, entry := range others {
		if limit := resembledLimit(entry); limit != "" && !f.has(limit) {
			return fmt.Errorf("%s: expected the name %s, so the key buys nothing until you rename or remove "+
				"this entry", f.sibling(entry), limit)
		}
	}
	return nil
}

// resembledLimit returns the limit that an entry's name resembles, of those that allow more when they
// are missing, or "".
func resembledLimit(entry string) string {
	limits := []string{MaxOrder, MaxDailyBuys, AllowedMarkets, AllowedHosts}
	entry = strings.ReplaceAll(entry, " ", "")
	stem, _, _ := strings.Cut(entry, ".")
	if stem == "" { // Editors keep hidden files.
		return ""
	}
	return cmp.Or(spelling.Closest(strings.ReplaceAll(entry, ".", ""), limits), spelling.Closest(stem, limits))
}

// Misnamed returns the entry of the Secret that differs from the missing file f only by letter case,
// punctuation or the ending .txt, or "".
func (f File) Misnamed() string {
	name := filepath.Base(string(f))
	entries, _ := f.entries() // The caller reports the missing file anyway.
	plain := strings.NewReplacer(".txt", "", "-", "", "_", "", " ", "")
	for _, entry := range entries {
		if entry != name && strings.EqualFold(plain.Replace(entry), plain.Replace(name)) {
			return entry
		}
	}
	return ""
}
