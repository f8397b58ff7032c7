package main

import (
	"archive/tar"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// privateRegistry returns the host of a registry that lets only me:secret push. The test continues in
// an empty folder, where Docker's logins are docker/config.json and Helm's are helm.json.
func privateRegistry(t *testing.T) string {
	t.Chdir(t.TempDir())
	t.Setenv("DOCKER_CONFIG", "docker")
	t.Setenv("HELM_REGISTRY_CONFIG", "helm.json")
	images := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "secret" && r.Method != http.MethodGet {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		images.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func write(t *testing.T, file, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func logIn(t *testing.T, file, host, password string) {
	t.Helper()
	write(t, file, fmt.Sprintf(`{"auths": {%q: {"username": "me", "password": %q}}}`, host, password))
}

func TestCheckUsesTheLoginOfDockerOrHelm(t *testing.T) {
	for _, test := range []struct {
		file, password string
		refused        bool
	}{
		{"docker/config.json", "secret", false},
		{"helm.json", "secret", false},
		{"helm.json", "wrong", true},
		{"elsewhere.json", "secret", true},
	} {
		host := privateRegistry(t)
		logIn(t, "docker/config.json", host, "expired")
		logIn(t, test.file, host, test.password)
		err := run([]string{"-check", host + "/team/taud"}, io.Discard)
		if (err != nil) != test.refused || loginRefused(err) != test.refused {
			t.Errorf("%+v: found the error %v", test, err)
		}
	}
}

func TestPushGivesEachProcessorItsProgramAndTheLicences(t *testing.T) {
	host := privateRegistry(t)
	logIn(t, "helm.json", host, "secret")
	for _, file := range []string{"own", "others", "x/taud", "arm/taud"} {
		write(t, file, file)
	}
	push := func(programs ...string) string {
		var digest strings.Builder
		flags := []string{"-label", "a=b", "-license", "own", "-licenses", "others", host + "/taud"}
		if err := run(append(flags, programs...), &digest); err != nil {
			t.Fatal(err)
		}
		return digest.String()
	}
	digest := push("amd64=x/taud", "arm64=arm/taud")
	if again := push("arm64=arm/taud", "amd64=x/taud"); again != digest {
		t.Errorf("expected the digest %s again, found %s", digest, again)
	}
	for architecture, want := range map[string]string{
		"amd64": "65532:65532 [/taud] map[a:b] taud=x/taud LICENSE=own THIRD_PARTY_LICENSES=others",
		"arm64": "65532:65532 [/taud] map[a:b] taud=arm/taud LICENSE=own THIRD_PARTY_LICENSES=others",
	} {
		if got := describe(t, host+"/taud:"+digest[7:19], architecture); got != want {
			t.Errorf("%s: expected %s, found %s", architecture, want, got)
		}
	}
}

// describe pulls an image, and returns its user, entrypoint, labels and files.
func describe(t *testing.T, image, architecture string) string {
	t.Helper()
	tag, err := name.NewTag(image)
	if err != nil {
		t.Fatal(err)
	}
	img, err := remote.Image(tag, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: architecture}))
	if err != nil {
		t.Fatal(err)
	}
	config, err := img.ConfigFile()
	if err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprintf("%s %v %v", config.Config.User, config.Config.Entrypoint, config.Config.Labels)
	files := tar.NewReader(mutate.Extract(img))
	for header, err := files.Next(); err == nil; header, err = files.Next() {
		content, _ := io.ReadAll(files)
		text += fmt.Sprintf(" %s=%s", header.Name, content)
	}
	return text
}

func TestParseRefusesIncompleteCommands(t *testing.T) {
	for args, want := range map[string]string{
		"-check team/taud":                                   "with a host",
		"-check https://r.example/taud":                      "with a host",
		"-check r.example/Team/taud":                         "lower case",
		"-license a r.example/taud amd64=a":                  "-licenses",
		"-license a -licenses b r.example/taud":              "at least one",
		"-license a -licenses b r.example/taud taud":         `found "taud"`,
		"-license a -licenses b r.example/taud arm=a arm=bc": `found "arm=bc"`,
	} {
		if _, err := parse(strings.Fields(args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected an error with %q, found %v", args, want, err)
		}
	}
}
