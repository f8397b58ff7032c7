package docs

import (
	_ "embed" // for reader.sh
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// notRun lists commands that no test runs, with the reason. A part of the command is enough.
var notRun = map[string]string{
	"make test":         "this test is part of a tier itself",
	"make demo":         ".ci/run runs it as a tier of its own",
	"make chain":        "it runs until Ctrl-C; TestRehearsalOfTheGuide runs it from the page",
	"bin/chain/":        "it needs that chain",
	"make deploy":       "it needs a registry; controllers/test/e2e/deploy runs it",
	"make chaos":        "it takes a quarter of an hour, and make e2e runs sixteen of its rounds",
	"make release":      "it builds for four platforms; daemon/test/integration/release checks what it makes",
	"_amd64.tar.gz":     "it needs a release; daemon/test/integration/release unpacks the archives",
	"-f crds.yaml":      "it needs a release; controllers/test/e2e/install applies the folders that it is made of",
	"git.example":       "it needs a git server; TestOverlayOfTheGuideNamesTheImages builds it from a local one",
	"-k operator":       "it is that overlay",
	"cosign ":           "it needs cosign and a release; daemon/test/integration/release verifies with a key",
	"make docker-build": "it needs a container engine",
	"docker ":           "it needs a container engine and a registry",
	"kind load ":        "it needs a container engine",
	"TAUD_TAU_BINARY=":  "it needs the Tau binary, which this project may not ship",
	"theorems.repl":     "it needs the Tau binary; the tests of specs decide the same statements",
	"--tau-bin":         "it needs the Tau binary; the tests of daemon/internal/loop/replay use its double",
	"-S error":          "it runs the Tau binary",
	"# sends orders":    "it needs an exchange, like taud check --venue",
	"# on the paper":    "it needs trades on an exchange's prices; the backtest's page runs it on simulated ones",
	"# on that year":    "it needs the files of taud download",
	"taud check --venue": "it needs exchanges; TestGoingLiveWithAPreflightAtEachStepLong takes the same steps " +
		"against our fakes",
	"taud download":           "it needs an exchange; the tests of package exchange download from a fake",
	"bitstamp-ETH-USD-1d.csv": "it is the file of that download",
	"--config pool.yaml":      "it needs a chain; daemon/test/integration/evm has one",
	"sudo ":                   "it needs root and a running systemd",
	"aws s3":                  "it needs a store; TestAuditOnARealStoreLong runs it from the page",
	"ledger fetch --audit":    "it needs an archive; TestAuditOnARealStoreLong runs it from the page",
	"spec prove no-burn":      "it takes 15 s of CPU; the tests of daemon/internal/prove stop such edits",
	"--namespace kagent":      "it needs kagent and a language model",
	"ft-agent": "it needs freqtrade, which no test may contain; " +
		"TestFreqtradeClassGivesItsSignalsLong uses a stand-in",
	"monitoring.enabled=true": "it needs the Prometheus operator; " +
		"daemon/test/integration/monitoring runs what the chart makes",
}

// placeholders are what a reader replaces with names of their own.
var placeholders = strings.NewReplacer(
	"oci://registry.example/team/", "", // Helm ignores --version for a chart in a folder
	"YOURS/", "localhost/",
	"=TAG", "=dev",
	"team-a", "docs-restricted", // the namespace of the page that has it
	"-n argocd", "-n docs-gitops",
)

// whyNotRun returns why no test runs the command, or "" if one does.
func whyNotRun(command string) string {
	for part, why := range notRun {
		if strings.Contains(command, part) {
			return why
		}
	}
	return ""
}

// Page is a document with commands.
type Page struct {
	// Name is the page's path in the repository, such as docs/kubernetes/install.md.
	Name string
	// Text is the whole page.
	Text   string
	blocks []block
}

type block struct {
	line           int // where the block begins
	language, file string
	text           string
	exact          bool // its numbers are those that its commands print
}

var (
	fenced       = regexp.MustCompile("(?ms)^```(\\w*) ?([^\\n]*)\\n(.*?)^```$")
	title        = regexp.MustCompile(`^title="(.+)"$`)
	needsCluster = regexp.MustCompile(`\b(kubectl|helm|image)\b`)
)

// Pages returns README.md and all pages in docs. root is the repository's top folder.
func Pages(t *testing.T, root string) (all []Page) {
	t.Helper()
	names := []string{"README.md"}
	for _, pattern := range []string{"docs/*.md", "docs/*/*.md"} {
		found, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range found {
			name, err := filepath.Rel(root, file)
			if err != nil {
				t.Fatal(err)
			}
			names = append(names, name)
		}
	}
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		p := Page{Name: name, Text: string(text)}
		for _, at := range fenced.FindAllStringSubmatchIndex(p.Text, -1) {
			part := func(i int) string { return p.Text[at[2*i]:at[2*i+1]] }
			before := p.Text[:at[0]]
			b := block{line: 1 + strings.Count(before, "\n"), language: part(1), text: part(3)}
			b.exact = strings.HasSuffix(before, "<!-- exact -->\n")
			if file := title.FindStringSubmatch(part(2)); file != nil {
				b.file = file[1]
			} else if part(2) != "" {
				t.Fatalf(`%s:%d: expected title="FILE" or nothing after the language, found %s`, name, b.line, part(2))
			}
			p.blocks = append(p.blocks, b)
		}
		all = append(all, p)
	}
	return all
}

// commands returns what a reader types, one command a line.
func (b *block) commands() (all []string) {
	if b.file != "" {
		return nil
	}
	for line := range strings.Lines(strings.ReplaceAll(b.text, "\\\n", " ")) {
		typed, isTyped := strings.CutPrefix(line, "$ ")
		if b.language == "sh" || b.language == "console" && isTyped {
			all = append(all, strings.TrimSpace(typed))
		}
	}
	return all
}

// needsCluster reports whether the block has commands for a cluster.
func (b *block) needsCluster() bool {
	return needsCluster.MatchString(strings.Join(b.commands(), "\n"))
}

// runs reports whether any of the block's commands is run.
func (b *block) runs() bool {
	return slices.ContainsFunc(b.commands(), func(command string) bool { return whyNotRun(command) == "" })
}

// HasCommands reports whether the page has commands for a cluster, or others.
func (p *Page) HasCommands(cluster bool) bool {
	return slices.ContainsFunc(p.blocks, func(b block) bool {
		return len(b.commands()) > 0 && b.needsCluster() == cluster
	})
}

// script returns the page's commands as a script. Each block prints to a file of its own in $OUT.
func (p *Page) script(cluster bool) string {
	var s strings.Builder
	for _, b := range p.blocks {
		if b.file != "" {
			fmt.Fprintf(&s, "cat >%s <<'END OF FILE'\n%sEND OF FILE\n", b.file, b.text)
		}
		commands := b.commands()
		if len(commands) == 0 || b.needsCluster() != cluster {
			continue
		}
		fmt.Fprintf(&s, "exec >\"$OUT/%04d\" 2>&1\n", b.line)
		for _, command := range commands {
			if whyNotRun(command) == "" {
				s.WriteString(placeholders.Replace(command) + "\n")
			}
		}
	}
	return s.String() + "ctrl_c\n"
}

// Repository returns a copy of the repository, with the programs of `make build`.
func Repository(t *testing.T, root string) string {
	t.Helper()
	list := exec.CommandContext(t.Context(), "git", "ls-files", "--cached", "--others", "--exclude-standard")
	list.Dir = root
	names, err := list.Output()
	if err != nil {
		tier.Missing(t, "a git repository: git ls-files: %v", err)
	}
	repository := filepath.Join(t.TempDir(), "taudaemon")
	for _, name := range strings.Fields(string(names)) {
		// go test notes each file that a test reads. So it runs the test again after any change.
		content, err := os.ReadFile(filepath.Join(root, name))
		if os.IsNotExist(err) {
			continue // deleted, and not committed yet
		}
		info, statErr := os.Stat(filepath.Join(root, name))
		if err != nil || statErr != nil {
			t.Fatal(err, statErr)
		}
		file := filepath.Join(repository, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, content, info.Mode().Perm()); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.CommandContext(t.Context(), "make", "-C", repository, "build").CombinedOutput(); err != nil {
		t.Fatalf("make build: %v\n%s", err, out)
	}
	return repository
}

//go:embed reader.sh
var reader string

// Run runs the page's commands for a cluster, or the others. It takes a copy of the repository.
// before is a script that runs first.
func (p *Page) Run(t *testing.T, repository string, cluster bool, before string) {
	t.Helper()
	work := t.TempDir()
	folder := filepath.Join(work, "taudaemon")
	out := filepath.Join(work, "out")
	if text, err := exec.CommandContext(t.Context(), "cp", "--archive", "--link", repository, folder).
		CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	if err := os.Mkdir(out, 0o755); err != nil {
		t.Fatal(err)
	}
	shell := exec.CommandContext(t.Context(), "bash", "-c", reader+before+"\n"+p.script(cluster))
	shell.Dir = folder
	shell.Env = append(os.Environ(), "OUT="+out, "PATH="+filepath.Join(folder, "bin")+":"+os.Getenv("PATH"))
	if !cluster {
		alone(t, shell)
	}
	text, err := shell.CombinedOutput()
	if err != nil {
		last := ""
		for _, b := range p.blocks {
			if printed, err := os.ReadFile(filepath.Join(out, fmt.Sprintf("%04d", b.line))); err == nil {
				last = fmt.Sprintf("%s:%d:\n%s", p.Name, b.line, printed)
			}
		}
		background, _ := os.ReadFile(filepath.Join(out, "background")) // a background command's output, if any
		t.Fatalf("%v\n%s%s\n%s", err, text, last, background)
	}
	for _, b := range p.blocks {
		if b.language == "console" && b.needsCluster() == cluster && b.runs() {
			printed, err := os.ReadFile(filepath.Join(out, fmt.Sprintf("%04d", b.line)))
			if err != nil {
				t.Fatal(err)
			}
			if line := missing(b.text, string(printed), b.exact); line != "" {
				t.Errorf("%s:%d: expected the line %q in the output, found\n%s", p.Name, b.line, line, printed)
			}
		}
	}
}

// varies matches what differs from run to run: numbers, times and hashes.
var varies = regexp.MustCompile(`\b[0-9a-f]{12,}\b|[0-9]+([.,:][0-9]+)*`)

// missing returns the first line below a command that is not in the output, or "". The lines must
// come in their order. Others may be between them. Unless exact, numbers may differ.
func missing(shown, printed string, exact bool) string {
	plain := func(line string) string {
		line = strings.Join(strings.Fields(line), " ")
		if exact {
			return line
		}
		return varies.ReplaceAllString(line, "0")
	}
	rest := strings.Split(printed, "\n")
	for line := range strings.Lines(strings.ReplaceAll(shown, "\\\n", " ")) {
		if strings.HasPrefix(line, "$ ") || strings.TrimSpace(line) == "" {
			continue
		}
		as := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(plain(line)), "…", ".*") + "$")
		at := slices.IndexFunc(rest, func(found string) bool { return as.MatchString(plain(found)) })
		if at < 0 {
			return strings.TrimSpace(line)
		}
		rest = rest[at+1:]
	}
	return ""
}
