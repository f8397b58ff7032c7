package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// This file tests what docs/kubernetes/install.md promises about upgrades, removal and kustomize.

// fromGuide returns the first group of a pattern in the install guide.
func fromGuide(t *testing.T, pattern string) string {
	t.Helper()
	page, err := os.ReadFile(root + "/docs/kubernetes/install.md")
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile(pattern).FindSubmatch(page)
	if match == nil {
		t.Fatalf("expected %s in the install guide, found none", pattern)
	}
	return string(match[1])
}

func TestUpgradeOfTheGuideChangesTheImagesLong(t *testing.T) {
	tier.Long(t)
	flags := strings.Fields(fromGuide(t, `(--reset-then-reuse-values .*) --wait`))
	dir := t.TempDir()
	must(t, "package", chart, "--version", "9.0.0", "--app-version", "9.0.0", "--destination", dir)
	upgrade := []string{"upgrade", "taudaemon", dir + "/taudaemon-9.0.0.tgz"}
	digest := "@sha256:" + strings.Repeat("0a", 32)
	for name, stored := range map[string]string{
		"a release": "",
		"own images": "image.repository=old.example/taudaemon,image.tag=old," +
			"agentImage.repository=old.example/taud,agentImage.digest=" + digest[1:],
		"make deploy": "image.repository=old.example/taudaemon,image.tag=old" + digest + ",image.digest=," +
			"agentImage.repository=old.example/taud,agentImage.tag=old" + digest + ",agentImage.digest=",
	} {
		t.Run(name, func(t *testing.T) {
			namespace := envtest.Namespace(t)
			access := []string{"--kubeconfig", envtest.KubeConfig(t), "--namespace", namespace, "--no-hooks"}
			must(t, slices.Concat([]string{"install", "taudaemon", chart, "--set", stored,
				"--set", "logLevel=debug,crds.install=false,watchNamespaces={" + namespace + "}"}, access)...)
			if stored != "" {
				_, said, err := helm(t, slices.Concat(upgrade, access, []string{"--reset-then-reuse-values"})...)
				if err == nil || !strings.Contains(said, "your values keep old.example/taudaemon:old") {
					t.Fatalf("an upgrade with the old images: expected a refusal, found %v: %s", err, said)
				}
			}
			// Helm treats null differently once it has removed or stored that value.
			for range 2 {
				must(t, slices.Concat(upgrade, access, flags)...)
				found := kubectl(t, "get", "deployment", "taudaemon-manager", "--namespace", namespace,
					"-o", "jsonpath={..image} {..env[0].value} {..args}")
				if !strings.HasPrefix(found, "localhost/taudaemon:dev localhost/taud:dev ") ||
					!strings.Contains(found, "--log-level=debug") {
					t.Fatalf("expected the chart's images and the user's log level, found %s", found)
				}
			}
		})
	}
}

func TestNullImagesAreTheDefaults(t *testing.T) {
	if template(t, "a", "image=null", "agentImage=null") != template(t, "a") {
		t.Error("expected the annotations of Chart.yaml to name the images of values.yaml")
	}
}

func TestNotesPrintTheFirstSample(t *testing.T) {
	sample, err := os.ReadFile(root + "/config/samples/01-first-try/agent.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, manifest, _ := strings.Cut(string(sample), "\n") // below its comment
	_, notes, _ := strings.Cut(must(t, "install", "taudaemon", chart, "--kubeconfig", envtest.KubeConfig(t),
		"--dry-run=server", "--take-ownership", "--set", "crds.install=false,watchNamespaces={a}"), "\nNOTES:\n")
	if want := "\nkubectl -n a apply -f - <<'EOF'\n" + manifest + "EOF\n"; !strings.Contains(notes, want) {
		t.Errorf("expected %s in the notes, found %s", want, notes)
	}
}

// expectNothingThatAgentsNeed fails if deleting those manifests would delete an agent, or end its protection.
func expectNothingThatAgentsNeed(t *testing.T, manifests string) {
	t.Helper()
	for name, o := range objects(t, manifests) {
		if o.GetKind() == "Namespace" || o.GetKind() == "CustomResourceDefinition" ||
			o.GetName() == "taudaemon-in-use" {
			t.Errorf("expected only the operator, found %s", name)
		}
	}
}

func TestOverlayOfTheGuideNamesTheImages(t *testing.T) {
	tier.Program(t, "git")
	repository := filepath.Join(t.TempDir(), "taudaemon.git")
	if err := os.CopyFS(filepath.Join(repository, "config"), os.DirFS(root+"/config")); err != nil {
		t.Fatal(err)
	}
	tag := fromGuide(t, `config/operator\?ref=(\S+)`)
	for _, args := range [][]string{
		{"init"}, {"add", "."}, {"commit", "--no-gpg-sign", "--message", "Release"}, {"tag", "--no-sign", tag},
	} {
		options := []string{"-C", repository, "-c", "user.name=Test", "-c", "user.email=test@example.org"}
		git := exec.CommandContext(t.Context(), "git", append(options, args...)...)
		if out, err := git.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v: %s", args[0], err, out)
		}
	}
	overlay := strings.Replace(fromGuide(t, "(?s)```yaml\n(resources:.*?)```"),
		"https://git.example/team/taudaemon.git", "file://"+repository, 1)
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte(overlay), 0o600); err != nil {
		t.Fatal(err)
	}
	made := kubectl(t, "kustomize", dir)
	for _, want := range []string{"image: registry.example/team/taudaemon:", "value: registry.example/team/taud:"} {
		if !strings.Contains(made, want+tag+"\n") {
			t.Errorf("expected %s%s, found\n%s", want, tag, made)
		}
	}
	expectNothingThatAgentsNeed(t, made)
}
