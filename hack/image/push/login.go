package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/docker/cli/cli/config"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// findLogin returns the first of the user's logins that may push to the repository. An expired login
// of Docker's must not hide a new one of Helm's. If none may push, the error is that of the first.
func findLogin(repository name.Repository) (authn.Keychain, error) {
	var first error
	for _, logins := range []authn.Keychain{authn.DefaultKeychain, helmLogins{}} {
		err := remote.CheckPushPermission(repository.Tag(name.DefaultTag), logins, remote.DefaultTransport)
		if err == nil {
			return logins, nil
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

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
