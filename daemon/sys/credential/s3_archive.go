package credential

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"slices"
	"strings"
)

// These environment variables configure a cloud role. They are trusted, because a TauDaemon's
// editor can't set the environment of a pod that has a Secret.
const (
	// EnvRoleURL grants the role to the archives at or below a URL. A host allowlist would not be
	// enough, because a TauDaemon's editor could use their own bucket on the same host.
	EnvRoleURL = "TAUD_ARCHIVE_ROLE_URL"
	// EnvWebIdentityToken and EnvPodIdentityToken name the file of the token that obtains the role.
	EnvWebIdentityToken = "AWS_WEB_IDENTITY_TOKEN_FILE"
	EnvPodIdentityToken = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"
	// EnvSTSURL overrides the URL of AWS STS, which exchanges a web identity token for credentials.
	EnvSTSURL = "AWS_ENDPOINT_URL_STS"
)

// Archive is the content of an archive's Secret. The Secret itself names the host, so it needs no
// allowed-hosts. That list would not help anyway, because an attacker's bucket can be on the same
// host.
type Archive struct {
	URL, Region, AccessKeyID, SecretAccessKey, SessionToken, LedgerKey string
	// UseRole reports that the Secret has no access key, and that the role is granted for URL.
	UseRole bool
}

// ArchiveKeys are the keys of an archive's Secret.
var ArchiveKeys = []string{ArchiveURL, ArchiveRegion, AccessKeyID, SecretAccessKey, SessionToken, LedgerKey}

// OptionalInArchive reports whether key, one of ArchiveKeys, may be missing from an archive's
// Secret.
func OptionalInArchive(key string) bool { return key != ArchiveURL && key != LedgerKey }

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
	a := Archive{
		URL: values[ArchiveURL], Region: values[ArchiveRegion], AccessKeyID: values[AccessKeyID],
		SecretAccessKey: values[SecretAccessKey], SessionToken: values[SessionToken], LedgerKey: values[LedgerKey],
	}
	a.UseRole = a.AccessKeyID == "" && a.SecretAccessKey == "" && a.SessionToken == ""
	var err error
	switch {
	case a.UseRole:
		err = allowRole(a.URL)
	case a.AccessKeyID == "" || a.SecretAccessKey == "":
		err = fmt.Errorf("expected both %s and %s, found only a part of the access key", AccessKeyID, SecretAccessKey)
	}
	if err != nil {
		return Hidden[Archive]{}, fmt.Errorf("%s: %w", d, err)
	}
	return Hide(a), nil
}

// allowRole returns an error unless the administrator has granted the role for an address that
// ParseArchiveURL accepts.
func allowRole(address string) error {
	granted := strings.TrimSuffix(os.Getenv(EnvRoleURL), "/")
	if granted == "" {
		return fmt.Errorf("expected %s and %s, or a cloud role, found neither. Only the administrator can grant "+
			"a role, by the chart's archiveRoles or by %s", AccessKeyID, SecretAccessKey, EnvRoleURL)
	}
	if _, err := ParseArchiveURL(granted); err != nil {
		return fmt.Errorf("%s: %w", EnvRoleURL, err)
	}
	if !strings.HasPrefix(address+"/", granted+"/") {
		return fmt.Errorf("expected an access key, or a url at or below %s, for which the administrator has "+
			"granted the role; found another url", granted)
	}
	return nil
}

// ArchiveKey returns the value of one of ArchiveKeys, or "" if an optional one is missing.
func (d Dir) ArchiveKey(key string) (Hidden[string], error) {
	f := d.File(key)
	if key == LedgerKey {
		return f.Expected()
	}
	text, err := f.line()
	if OptionalInArchive(key) && errors.Is(err, fs.ErrNotExist) {
		if entry := f.Misnamed(); entry != "" {
			return Hidden[string]{}, fmt.Errorf("%s: expected the name %s; rename or remove this entry",
				f.sibling(entry), key)
		}
		return Hide(""), nil
	}
	if key == ArchiveURL && err == nil {
		if _, err := ParseArchiveURL(text); err != nil {
			return Hidden[string]{}, fmt.Errorf("%s: %w", f, err)
		}
	}
	return Hide(text), err
}

// ErrArchiveURL reports an unusable URL of an archive.
var ErrArchiveURL = errors.New("expected s3://BUCKET/PREFIX or https://HOST/BUCKET/PREFIX " +
	"(http on this machine only), found another text")

// ParseArchiveURL parses the URL of an archive. It turns an s3 URL into the https URL at AWS. The
// error is ErrArchiveURL.
func ParseArchiveURL(address string) (*url.URL, error) {
	if rest, ok := strings.CutPrefix(address, "s3://"); ok && rest != "" {
		address = "https://s3.amazonaws.com/" + rest
	}
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || !Private(address) {
		return nil, ErrArchiveURL
	}
	// With "..", a URL could begin like the granted one and lead elsewhere.
	if u.User != nil || u.RawQuery != "" || slices.Contains(strings.Split(u.Path, "/"), "..") {
		return nil, ErrArchiveURL
	}
	return u, nil
}
