package check

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// maxSecretsBytes has room for ten Secrets of the largest size that Kubernetes stores.
const maxSecretsBytes = 16 << 20

// pipedSecrets holds the keys of each Secret that taud check has read from its standard input.
type pipedSecrets map[string]map[string]string

// secretDocument is a Secret, or a List of them.
type secretDocument struct {
	Kind       string
	Metadata   struct{ Name string }
	Data       map[string]string
	StringData map[string]string `yaml:"stringData"`
	Items      []secretDocument
}

// errNoSecrets quotes nothing, because the input holds keys.
var errNoSecrets = errors.New("--secrets-dir -: expected only Secrets on the standard input; " +
	"pipe in the output of kubectl get secret NAME -o yaml")

func readSecrets(in io.Reader) (pipedSecrets, error) {
	if f, ok := in.(*os.File); ok {
		if info, err := f.Stat(); err != nil || info.Mode()&os.ModeCharDevice != 0 {
			return nil, errNoSecrets
		}
	}
	text, err := usertext.ReadAll(in, "the standard input", maxSecretsBytes)
	if err != nil {
		return nil, fmt.Errorf("--secrets-dir -: %w", err)
	}
	all := pipedSecrets{}
	for decoder := yamlv3.NewDecoder(bytes.NewReader(text)); ; {
		var d *secretDocument
		switch err := decoder.Decode(&d); {
		case errors.Is(err, io.EOF) && len(all) > 0:
			return all, nil
		case err != nil:
			return nil, errNoSecrets
		case d == nil: // an empty document
			continue
		case d.Kind != "List":
			d.Items = []secretDocument{*d}
		}
		for _, item := range d.Items {
			if err := all.add(item); err != nil {
				return nil, err
			}
		}
	}
}

func (s pipedSecrets) add(d secretDocument) error {
	name := d.Metadata.Name
	if d.Kind != "Secret" {
		return errNoSecrets
	}
	if s[name] != nil {
		return fmt.Errorf("--secrets-dir -: expected one Secret named %s, found several", name)
	}
	s[name] = map[string]string{}
	for key, encoded := range d.Data {
		value, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil {
			return fmt.Errorf("--secrets-dir -: expected base64 in data.%s of the Secret %s", key, name)
		}
		s[name][key] = string(value)
	}
	maps.Copy(s[name], d.StringData)
	return nil
}

// provide gives an agent its Secrets, and checks their limits. Only those of the venue and of the
// price sources are required.
func (s pipedSecrets) provide(c *config.Config) error {
	for _, each := range c.Credentials() {
		dir := filepath.Dir(string(each.File))
		name := filepath.Base(dir)
		credential.Dir(dir).Provide(s[name])
		if !strings.HasPrefix(each.Key, "spec.venue") && !strings.HasPrefix(each.Key, "spec.oracle") {
			continue
		}
		if s[name] == nil {
			return fmt.Errorf("%s: expected the Secret %s on the standard input, found only others", each.Key, name)
		}
		if _, ok := s[name][credential.AllowedHosts]; !ok && len(each.Usual) > 0 {
			return fmt.Errorf("%s: the Secret %s has no key %s, which a cluster requires; set it to %s",
				each.Key, name, credential.AllowedHosts, each.Usual[0])
		}
		if err := each.Check(); err != nil {
			return fmt.Errorf("%s: %w", each.Key, err)
		}
	}
	return nil
}
