package credential

import (
	"errors"
	"io/fs"
)

// Archive is the content of an archive's Secret. The Secret itself names the host, so it needs no
// allowed-hosts. That list would not protect it anyway: an editor's own bucket is on the same host.
type Archive struct {
	URL, Region, AccessKeyID, SecretAccessKey, LedgerKey string
}

// ArchiveKeys are the keys of an archive's Secret. Only ArchiveRegion may be missing.
var ArchiveKeys = []string{ArchiveURL, ArchiveRegion, AccessKeyID, SecretAccessKey, LedgerKey}

// Archive reads an archive's Secret. The error is that of the first unusable key.
func (d Dir) Archive() (Hidden[Archive], error) {
	values := map[string]string{}
	for _, key := range ArchiveKeys {
		value, err := d.ArchiveKey(key)
		if err != nil {
			return Hidden[Archive]{}, err
		}
		values[key] = value.Reveal()
	}
	return Hide(Archive{
		URL: values[ArchiveURL], Region: values[ArchiveRegion], AccessKeyID: values[AccessKeyID],
		SecretAccessKey: values[SecretAccessKey], LedgerKey: values[LedgerKey],
	}), nil
}

// ArchiveKey returns the value of one of ArchiveKeys.
func (d Dir) ArchiveKey(key string) (Hidden[string], error) {
	f := d.File(key)
	switch key {
	case ArchiveURL:
		return f.Webhook()
	case LedgerKey:
		return f.Expected()
	}
	text, err := f.line()
	if key == ArchiveRegion && errors.Is(err, fs.ErrNotExist) {
		return Hide(""), nil
	}
	return Hide(text), err
}
