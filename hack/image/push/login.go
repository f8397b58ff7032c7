package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/docker/cli/cli/config"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
)

// logins finds the user's login for a registry.
var logins = authn.NewMultiKeychain(authn.DefaultKeychain, helmLogins{})

// helmLogins reads what `helm registry login` has stored. That is the one way to log in which every
// user has, also without a container engine. Helm's file has the format of Docker's.
type helmLogins struct{}

// Resolve implements [authn.Keychain].
func (helmLogins) Resolve(registry authn.Resource) (authn.Authenticator, error) {
	file, err := os.Open(os.Getenv("HELM_REGISTRY_CONFIG"))
	if errors.Is(err, fs.ErrNotExist) {
		return authn.Anonymous, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	stored, err := config.LoadFromReader(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file.Name(), err)
	}
	key := registry.RegistryStr()
	if key == name.DefaultRegistry {
		key = authn.DefaultAuthKey
	}
	found, err := stored.GetAuthConfig(key)
	login := authn.AuthConfig{Username: found.Username, Password: found.Password, IdentityToken: found.IdentityToken}
	if err != nil || login == (authn.AuthConfig{}) {
		return authn.Anonymous, err
	}
	return authn.FromConfig(login), nil
}
