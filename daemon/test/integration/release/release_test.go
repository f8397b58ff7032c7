package release_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// references are the images and the chart of a release, as words of a shell.
const references = `$REGISTRY/taudaemon:$VERSION $REGISTRY/taud:$VERSION $REGISTRY/charts/taudaemon:${VERSION#v}`

func TestReleaseIsCompleteSignedAndReproducible(t *testing.T) {
	first := newClone(t)
	second := newClone(t)
	first.useTools(t)
	t.Setenv("REGISTRY", startRegistry(t)+"/team")
	t.Setenv("PLAIN_HTTP", "1")
	t.Setenv("OUT", os.ExpandEnv("bin/release/$VERSION"))
	t.Setenv("KEYS", t.TempDir())
	first.run(t, `cd "$KEYS" && cosign generate-key-pair && cosign generate-key-pair --output-key-prefix other`)
	first.run(t, `hack/licenses bin/THIRD_PARTY_LICENSES`)

	const release = `make release KEY="$KEYS/cosign.key" DOWNLOADS=https://example.org/files/`
	first.fails(t, release, "To log in")
	first.run(t, `crane auth login "${REGISTRY%/*}" --username user --password secret`)
	first.run(t, release)
	t.Run("signatures", first.checkSignatures)
	t.Run("archives", first.checkArchives)
	t.Run("packages", first.checkPackages)
	t.Run("images", first.checkImages)

	const digests = `grep -v cdx.json $OUT/SHA256SUMS; for name in ` + references + `; do crane digest $name; done`
	want := first.run(t, digests)
	// Neither the builder's settings nor a file that git ignores may reach the release.
	second.run(t, `echo private >charts/taudaemon/notes.out; umask 077; TZ=Asia/Tokyo GOAMD64=v3 GOARM64=v9.0 `+release)
	equal(t, "the second release", want, second.run(t, digests))
	t.Run("signatures of the second release", second.checkSignatures)
}

func (c clone) checkSignatures(t *testing.T) {
	commands := []string{`verify-blob --bundle $OUT/SHA256SUMS.sigstore.json $OUT/SHA256SUMS`}
	for reference := range strings.FieldsSeq(references) {
		commands = append(commands, "verify "+reference)
	}
	for _, command := range commands {
		c.run(t, `cosign `+command+` --insecure-ignore-tlog --key "$KEYS/cosign.pub"`)
		c.fails(t, `cosign `+command+` --insecure-ignore-tlog --key "$KEYS/other.pub"`, "signature")
	}
	equal(t, "the files with a checksum", c.run(t, `ls $OUT | grep -v ^SHA256SUMS | sort`),
		c.run(t, `cd $OUT && sha256sum --check SHA256SUMS | cut -d : -f 1 | sort`))
}

// checkFiles checks a program and its licences, which a script unpacks into the folder $TO.
func (c clone) checkFiles(t *testing.T, unpack, program, platform string) {
	t.Helper()
	t.Setenv("TO", t.TempDir())
	c.run(t, unpack)
	equal(t, unpack, []string{"LICENSE", "THIRD_PARTY_LICENSES", program}, strings.Fields(c.run(t, `LC_ALL=C ls $TO`)))
	c.run(t, `cmp LICENSE $TO/LICENSE && cmp bin/THIRD_PARTY_LICENSES $TO/THIRD_PARTY_LICENSES`)
	system, arch, _ := strings.Cut(platform, "_")
	c.prints(t, `go version -m $TO/`+program, "GOOS="+system, "GOARCH="+arch, "CGO_ENABLED=0", "-trimpath=true")
	modules := strings.Fields(c.run(t, `go version -m $TO/`+program+` | awk '$1 == "dep" { print $2 "@" $3 }'`))
	c.prints(t, `grep '^==== ' $TO/THIRD_PARTY_LICENSES`, append(modules, "uPlot", "COPYING.LESSER", "NOTICE")...)
	c.prints(t, `cat $OUT/`+program+`_${VERSION}_`+platform+`.cdx.json`, "CycloneDX", "pkg:golang/k8s.io/apimachinery")
	if platform == runtime.GOOS+"_"+runtime.GOARCH {
		c.prints(t, `$TO/`+program+` --version`, "$VERSION")
	}
}

func (c clone) checkArchives(t *testing.T) {
	for _, platform := range []string{"linux_amd64", "linux_arm64", "darwin_amd64", "darwin_arm64"} {
		suffix := "_${VERSION}_" + platform + ".tar.gz"
		for _, program := range []string{"taud", "kubectl-tau"} {
			c.checkFiles(t, `tar -xzC $TO -f $OUT/`+program+suffix, program, platform)
		}
		c.prints(t, `cat $OUT/tau.yaml`, "https://example.org/files/kubectl-tau"+suffix,
			c.run(t, `sha256sum $OUT/kubectl-tau`+suffix+` | cut -c -64`))
	}
}

func (c clone) checkPackages(t *testing.T) {
	tier.Program(t, "dpkg")
	for _, platform := range []string{"linux_amd64", "linux_arm64"} {
		name := "$OUT/taud_${VERSION}_" + platform
		t.Setenv("SYSTEM", t.TempDir())
		c.checkFiles(t, `mkdir -p $SYSTEM/var/lib/dpkg
			dpkg --root $SYSTEM --log /dev/null --force-not-root,bad-path,architecture --install `+name+`.deb
			cp $SYSTEM/usr/bin/taud $SYSTEM/usr/share/licenses/taud/* $TO`, "taud", platform)

		// The files of an rpm are in a gzip stream after its headers.
		rpm := c.read(t, name+".rpm")
		stream, err := gzip.NewReader(bytes.NewReader(rpm[max(0, bytes.Index(rpm, []byte("\x1f\x8b\x08\x00"))):]))
		must(t, err)
		files, err := io.ReadAll(stream)
		must(t, err)
		for _, licence := range []string{"LICENSE", "bin/THIRD_PARTY_LICENSES"} {
			if !bytes.Contains(files, c.read(t, licence)) {
				t.Errorf("the rpm for %s lacks %s", platform, licence)
			}
		}
	}
}

func (c clone) checkImages(t *testing.T) {
	c.run(t, `helm pull --plain-http oci://$REGISTRY/charts/taudaemon --version ${VERSION#v} --destination bin
		cmp bin/taudaemon-*.tgz $OUT/taudaemon-*.tgz
		tar -xzOf bin/taudaemon-*.tgz taudaemon/LICENSE | cmp - LICENSE`)
	const holdsAgents = `grep -xE 'kind: (Namespace|CustomResourceDefinition)' `
	equal(t, "what holds agents in crds.yaml", "3", c.run(t, holdsAgents+`$OUT/crds.yaml | wc -l`))
	equal(t, "what holds agents in install.yaml", "", c.run(t, holdsAgents+`$OUT/install.yaml || [ $? = 1 ]`))
	for name, program := range map[string]string{"taudaemon": "manager", "taud": "taud"} {
		image := "$REGISTRY/" + name + ":$VERSION"
		image += "@" + c.run(t, "crane digest "+image)
		c.prints(t, `cat $OUT/install.yaml`, image)
		const render = `helm template --kube-version 1.34.0 --namespace taudaemon-system bin/taudaemon-*.tgz`
		c.prints(t, render, image)
		c.prints(t, render+` --set image=null,agentImage=null`, image)
		for _, arch := range []string{"amd64", "arm64"} {
			crane := "crane --platform linux/" + arch
			c.checkFiles(t, crane+` export `+image+` - | tar -xC $TO`, program, "linux_"+arch)
			c.prints(t, crane+` config `+image, `"User":"65532:65532"`, `"Entrypoint":["/`+program+`"]`,
				`image.version":"$VERSION"`, `image.revision":"`+c.run(t, "git rev-parse HEAD"))
		}
	}
}

func TestReleaseWithoutARegistryBuildsOnlyTheDownloads(t *testing.T) {
	c := newClone(t)
	c.prints(t, `make release`, "Nothing was published", "not signed")
	equal(t, "the files beside the programs and SBOMs", "SHA256SUMS\ntau.yaml",
		c.run(t, `ls bin/release/$VERSION | grep -v _${VERSION}_`))
	equal(t, "new tags and changes", "", c.run(t, `git tag; git status --porcelain`))
}

func TestReleaseRefusesWhatWouldFailForUsers(t *testing.T) {
	const commit = `git -c user.name=Test -c user.email=test@example.org commit --allow-empty --message Next`
	for _, test := range []struct{ script, message string }{
		{`make release VERSION=`, "VERSION must be"},
		{`make release VERSION=v0.0.1`, "VERSION must be"},
		{`make release VERSION=$VERSION+build`, "VERSION must be"},
		{`make release DOWNLOADS=example.org`, "DOWNLOADS must be"},
		{`make release REGISTRY=team`, "REGISTRY must be"},
		{`make release KEY=LICENSE`, "KEY must be"},
		{`make release KEYLESS=0`, "must be 1 or empty"},
		{`make release KEY=LICENSE KEYLESS=1`, "not both"},
		{`GOEXPERIMENT=arenas make release`, "GOEXPERIMENT must be"},
		{`touch new.go; make release`, "?? new.go"},
		{`git tag $VERSION; ` + commit + `; make release`, "names another commit"},
	} {
		newClone(t).fails(t, test.script, test.message)
	}
}

func TestLicensesRefusesAnUnlistedLicenceOrAnIncompleteReport(t *testing.T) {
	c := newClone(t)
	t.Setenv("REAL", c.run(t, `hack/go run ./hack/programs/find go-licenses`))
	t.Setenv("GO_LICENSES_DIR", "bin")
	const editor = "#!/bin/sh\n" + `"$REAL/go-licenses" "$@" | sed "$EDIT"`
	must(t, os.WriteFile(string(c)+"/bin/go-licenses", []byte(editor), 0o755))
	for _, test := range []struct{ edit, message string }{
		{"/cobra/s/Apache-2.0/GPL-3.0/", "cobra: expected one of the licences"},
		{"/cobra/d", "go-licenses reported no licence"},
		{"d", "go-licenses reported no licence"},
	} {
		c.fails(t, "EDIT="+test.edit+" hack/licenses bin/licences", test.message)
		c.run(t, "test ! -e bin/licences")
	}
}
