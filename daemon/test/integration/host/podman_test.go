package host_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/version"
	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// startPodman returns a shell whose Podman keeps everything in $WORK. Its image localhost/debian is a minimal
// Debian with Python, so that no test needs a registry. It uses runc, because crun refuses some
// layouts of cgroups.
func startPodman(t *testing.T) shell {
	tier.Full(t)
	tier.Program(t, "podman")
	tier.Program(t, "debootstrap")
	s := newShell(t)
	t.Setenv("CONTAINERS_STORAGE_CONF", os.ExpandEnv("$WORK/storage.conf"))
	t.Setenv("CONTAINERS_CONF", os.ExpandEnv("$WORK/containers.conf"))
	t.Setenv("TMPDIR", os.Getenv("WORK")) // Podman keeps the cache mounts of a build there.
	t.Cleanup(func() { s.try(`podman rm --all --force --time 0; umount "$WORK/storage/overlay"`) })
	s.run(`printf '[storage]\ndriver="overlay"\ngraphroot="%s"\nrunroot="%s"\n' $WORK/storage $WORK/run >storage.conf
		printf '[containers]\nnetns="host"\ndefault_ulimits=[]\n[engine]\ncgroup_manager="cgroupfs"\n' >containers.conf
		runc=$("$ROOT/hack/go" run ./hack/programs/find runc)/runc
		printf 'events_logger="file"\nruntime="%s"\n' "$runc" >>containers.conf
		debootstrap --variant=minbase --include=python3,ca-certificates bookworm debian
		tar -cC debian . | podman import - localhost/debian`)
	return s
}

func TestDockerfileUnderPodman(t *testing.T) {
	s := startPodman(t)
	base := regexp.MustCompile(`golang:\S+`).FindString(s.run(`cat "$ROOT/Dockerfile"`))
	// The stand-in has this machine's Go, with its settings and certificates.
	s.run(`mkdir golang && cp -rL "$(go env GOROOT)" golang/go && cp -L /etc/ssl/certs/ca-certificates.crt golang
		printf '%s\n' 'FROM localhost/debian' 'COPY go /usr/local/go' 'COPY ca-certificates.crt /etc/ssl/certs/' \
			'ENV PATH=/usr/local/go/bin:/usr/bin' "ENV GOPROXY=$(go env GOPROXY)" "ENV GOSUMDB=$(go env GOSUMDB)" |
			podman build --file - --tag docker.io/library/` + base + ` golang
		make -C "$ROOT" docker-build CONTAINER_TOOL=podman`)
	const confined = "podman run --rm --read-only --cap-drop ALL "
	for _, image := range []string{"localhost/taud:dev", "localhost/taudaemon:dev"} {
		if got := s.run(confined + image + " --version"); !strings.Contains(got, version.Release) {
			t.Errorf("%s: want the version %s, got %s", image, version.Release, got)
		}
	}
	s.run(`sed -i '/strategy:/,+1d' agent/agent.yaml && install -d -o 65532 agent/data
		` + confined + `--detach --name agent --volume "$WORK/agent:/agent" --workdir /agent localhost/taud:dev run`)
	s.await("podman exec agent /taud status", "Running")
	s.run("podman stop agent && bin/taud replay agent/data/eth/paper-ETH-USD/ledger")
}

func TestComposeFileUnderPodman(t *testing.T) {
	s := startPodman(t)
	compose, err := programs.Compose.Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("DOCKER_HOST", os.ExpandEnv("unix://$WORK/podman.sock"))
	image := regexp.MustCompile(`python:\S+`).FindString(s.run(`cat "$ROOT/config/host/compose.yaml"`))
	// The one difference from the page is where the host's taud is.
	s.run(`podman tag localhost/debian docker.io/library/` + image + `
		sed "s|- /usr/local/bin/taud:|- $WORK/bin/taud:|" "$ROOT/config/host/compose.yaml" >agent/compose.yaml
		setsid podman system service --time 120 "$DOCKER_HOST" >service.log 2>&1 &`)
	t.Cleanup(func() { s.try(`pkill --full "service --time 120 unix:/[/]$WORK"`) })
	s.await("ls", "podman.sock")
	s.prelude += "\ncd agent; PATH=$WORK/bin:$PATH; docker() { '" + compose.Dir + `/docker-compose' "${@:2}"; }`

	s.run(printed(t, "docker compose up"))
	s.await("taud status || docker compose logs", holds)
	s.run("docker compose ps && docker compose logs")

	s.run(`"$ROOT/hack/go" build -o "$WORK/newer" \
			-ldflags "-s -w -X github.com/taudaemon/taudaemon/api/version.tag=v99.0.0" ./daemon/cmd/taud
		install "$WORK/newer" "$WORK/bin/taud" && docker compose restart`)
	s.await("docker compose logs", `"version":"v99.0.0"`)
	s.await("taud status", holds)
	s.run("docker compose stop && docker compose down")
	s.await("taud ledger show data/eth/paper-ETH-USD/ledger | tail -n 1", "shutdown")
}
