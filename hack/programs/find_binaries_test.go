package programs

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func script(body string) string { return "#!/bin/sh\n" + body + "\n" }

func archive(t *testing.T, files map[string]string) string {
	var b bytes.Buffer
	zipped := gzip.NewWriter(&b)
	w := tar.NewWriter(zipped)
	for name, content := range files {
		must(t, w.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(content))}))
		_, err := w.Write([]byte(content))
		must(t, err)
	}
	must(t, errors.Join(w.Close(), zipped.Close()))
	return b.String()
}

// serve serves files, which the test may change between requests.
func serve(t *testing.T, files map[string]string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if content, ok := files[r.URL.Path]; ok {
			fmt.Fprintf(w, "%s", content)
			return
		}
		http.NotFound(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// emptyCache gives the test a cache of programs of its own. Go's caches stay where they are.
func emptyCache(t *testing.T) {
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		value, err := exec.Command("go", "env", name).Output()
		must(t, err)
		t.Setenv(name, strings.TrimSpace(string(value)))
	}
	variable := "XDG_CACHE_HOME"
	if runtime.GOOS == "darwin" {
		variable = "HOME"
	}
	t.Setenv(variable, t.TempDir())
	t.Setenv("KUBERNETES", "")
}

// machine has every source of the program "tool". Each copy prints where it came from.
type machine struct {
	t     *testing.T
	set   *Set
	path  string // the first folder of PATH
	files map[string]string
}

func newMachine(t *testing.T) *machine {
	emptyCache(t)
	packed := archive(t, map[string]string{"linux/tool": script("echo download"), "../../README": "not a program"})
	m := &machine{t: t, path: t.TempDir(), files: map[string]string{
		"/tool.tar.gz": packed, "/tool.tar.gz.sha256": fmt.Sprintf("%x  tool.tar.gz\n", sha256.Sum256([]byte(packed))),
	}}
	m.set = &Set{
		name:        "tool",
		programs:    []string{"tool"},
		kubernetes:  true,
		variable:    "TOOL_FOLDER",
		versionFlag: "--version",
		oldest:      "v1.9",
		downloads:   []download{withChecksumFile(serve(t, m.files)+"/tool.tar.gz", ".sha256")},
		conda:       []string{"tool=1.10.0"},
		build:       build{module: ".", packages: []string{"./cmd"}},
	}
	project := t.TempDir()
	folder := t.TempDir()
	m.write(project, "PROJECT", "")
	m.write(project, "go.mod", "module tool\n")
	m.write(project, "cmd/main.go", "package main\nfunc main() { println(`build`) }\n")
	m.write(folder, "tool", script("echo variable"))
	m.write(m.path, "tool", script(`if [ "$1" = --version ]; then echo tool v1.10.0; else echo path; fi`))
	m.write(m.path, "micromamba", script(`while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" && printf '#!/bin/sh\necho conda\n' >"$2/bin/tool" && chmod +x "$2/bin/tool"`))
	t.Chdir(filepath.Join(project, "cmd"))
	t.Setenv("TOOL_FOLDER", folder)
	t.Setenv("PATH", m.path+":"+os.Getenv("PATH"))
	return m
}

func (m *machine) write(dir, name, content string) {
	must(m.t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
	must(m.t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o755))
}

// expect runs the program that Find returns.
func (m *machine) expect(want string) {
	m.t.Helper()
	found, err := m.set.Find(m.t.Context())
	must(m.t, err)
	out, err := exec.Command(filepath.Join(found.Dir, "tool")).CombinedOutput()
	if got := strings.TrimSpace(string(out)); err != nil || got != want {
		m.t.Fatalf("expected the program from %s, got %q from %s, error %v", want, got, found.Source, err)
	}
}

func TestFirstSourceThatWorksIsTaken(t *testing.T) {
	// Each step breaks one more source.
	steps := []struct {
		want  string
		spoil func(*machine)
	}{
		{"variable", func(*machine) {}},
		{"path", func(m *machine) { m.t.Setenv("TOOL_FOLDER", "") }},
		{"conda", func(m *machine) { m.write(m.path, "tool", script("echo tool v1.8.9")) }},
		{"download", func(m *machine) { m.write(m.path, "micromamba", script("exit 0")) }},
		{"build", func(m *machine) {
			m.files["/tool.tar.gz"] = archive(m.t, map[string]string{"tool": script("echo forged")})
		}},
	}
	for i, step := range steps {
		t.Run(step.want, func(t *testing.T) {
			m := newMachine(t)
			for _, earlier := range steps[:i+1] {
				earlier.spoil(m)
			}
			m.expect(step.want)
		})
	}
}

// Some sets come only from conda-forge, and no test may skip in CI.
func TestHostedWorkflowsInstallMicromamba(t *testing.T) {
	workflows, err := filepath.Glob("../../.github/workflows/*.yaml")
	if err != nil || len(workflows) == 0 {
		t.Fatalf("want workflows, got %v and %v", workflows, err)
	}
	for _, path := range workflows {
		text, err := os.ReadFile(path)
		must(t, err)
		if !strings.Contains(string(text), "uses: mamba-org/setup-micromamba@") {
			t.Errorf("%s: want a step that installs micromamba, got none", path)
		}
	}
}

func TestFailedSourcesAreReportedOnlyIfAllFail(t *testing.T) {
	m := newMachine(t)
	m.set.variable = ""
	m.set.versionFlag = ""
	m.set.build = build{}
	m.write(m.path, "micromamba", script("echo no such package; exit 1"))
	log, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	must(t, err)
	stderr := os.Stderr
	os.Stderr = log
	t.Cleanup(func() { os.Stderr = stderr })

	m.expect("download")
	must(t, log.Close())
	logged, err := os.ReadFile(log.Name())
	must(t, err)
	if strings.Contains(string(logged), "no such package") {
		t.Errorf("expected no word of the failed source, got %q", logged)
	}

	m.set.downloads[0].url += ".new"
	clear(m.files)
	_, err = m.set.Find(t.Context())
	for _, cause := range []string{"404 Not Found", "no such package"} {
		if err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("expected an error with %q, got %v", cause, err)
		}
	}
}

func TestCacheIsUsedUntilThePinChanges(t *testing.T) {
	m := newMachine(t)
	m.set.conda = nil
	m.set.variable = ""
	m.set.versionFlag = ""
	m.expect("download")
	clear(m.files)
	m.expect("download")

	bare := script("echo the next version")
	m.files["/tool.amd64"] = bare
	m.files["/sums"] = fmt.Sprintf("%x", sha256.Sum256([]byte(bare)))
	base := strings.TrimSuffix(m.set.downloads[0].url, "tool.tar.gz")
	m.set.downloads = []download{{url: base + "tool.amd64", checksums: base + "sums"}}
	m.expect("the next version")
}

func TestKubernetesFromSourceIgnoresReadyPrograms(t *testing.T) {
	m := newMachine(t)
	t.Setenv("KUBERNETES", "source")
	m.expect("build")
}

func TestFindFailsWithWhatToDo(t *testing.T) {
	for want, spoil := range map[string]func(*machine){
		"TOOL_FOLDER must name a folder with [tool]": func(m *machine) {
			m.t.Setenv("TOOL_FOLDER", m.t.TempDir())
		},
		`KUBERNETES must be empty or "source", got "1.37"`: func(m *machine) { m.t.Setenv("KUBERNETES", "1.37") },
		"no source has [tool]": func(m *machine) {
			clear(m.files)
			m.set.variable = ""
			m.set.versionFlag = ""
			m.set.conda = nil
			m.set.build = build{}
		},
	} {
		t.Run(want, func(t *testing.T) {
			m := newMachine(t)
			spoil(m)
			if _, err := m.set.Find(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("expected an error with %q, got %v", want, err)
			}
		})
	}
}

// TestEnvtestIsUnpackedFromItsRelease serves an archive and a checksum with the names and the layout of
// a release of controller-tools.
func TestEnvtestIsUnpackedFromItsRelease(t *testing.T) {
	programs := map[string]string{}
	for _, program := range Envtest.programs {
		programs["controller-tools/envtest/"+program] = script("echo " + program)
	}
	name := "/envtest-v1.34.1-" + platform + ".tar.gz"
	path := "/kubernetes-sigs/controller-tools/releases/download/envtest-v1.34.1" + name
	files := map[string]string{path: archive(t, programs), path + ".sha512": "another checksum"}
	local := strings.NewReplacer("https://github.com", serve(t, files)).Replace
	set := &Set{name: "envtest", programs: Envtest.programs, downloads: []download{
		{url: local(Envtest.downloads[0].url), checksums: local(Envtest.downloads[0].checksums)},
	}}
	emptyCache(t)
	if _, err := set.Find(t.Context()); err == nil || !strings.Contains(err.Error(), "does not list") {
		t.Errorf("expected an archive with another checksum to be refused, got %v", err)
	}

	files[path+".sha512"] = fmt.Sprintf("%x  %s\n", sha512.Sum512([]byte(files[path])), name)
	found, err := set.Find(t.Context())
	must(t, err)
	if out, err := exec.Command(filepath.Join(found.Dir, "etcd")).Output(); string(out) != "etcd\n" {
		t.Errorf("expected the archive's etcd, got %q, error %v", out, err)
	}
}

func TestBuildsAreStampedWithThePinnedVersions(t *testing.T) {
	text, err := os.ReadFile("../../" + clusterModule + "/go.mod")
	must(t, err)
	module, err := modfile.Parse("go.mod", text, nil)
	must(t, err)
	for _, set := range All {
		stamp := strings.Join(set.build.flags, " ")
		for _, r := range module.Require {
			if strings.Contains(stamp, " -X ") && strings.HasPrefix(set.build.packages[0]+"/", r.Mod.Path+"/") &&
				!strings.Contains(stamp, strings.TrimPrefix(r.Mod.Version, "v")) {
				t.Errorf("%s: expected the version %s of go.mod, got the flags %s", set.name, r.Mod.Version, stamp)
			}
		}
	}
}
