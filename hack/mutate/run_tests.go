package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

// traceLimit is how long a test may take without a mutant. A slower test is not used.
const traceLimit = time.Minute

// suite is the test binary of one package.
type suite struct {
	pkg    *pkg
	links  []string // the import paths of all that it contains
	binary string   // empty until it is built
	slow   bool     // it is not built for a mutant that it imports only indirectly
}

// test is one top-level test that passes without a mutant.
type test struct {
	suite *suite
	name  string
	took  time.Duration
}

// The rounds in which a suite meets a mutant.
const (
	ownPackage = iota
	directImporter
	indirectImporter
	never
)

func (s *suite) round(m *mutant) int {
	path := m.file.pkg.ImportPath
	switch {
	case s.pkg.ImportPath == path:
		return ownPackage
	case slices.Contains(slices.Concat(s.pkg.Imports, s.pkg.TestImports, s.pkg.XTestImports), path):
		return directImporter
	case slices.Contains(s.links, path) && !s.slow:
		return indirectImporter
	}
	return never
}

// runner builds the mutants and runs tests against them.
type runner struct {
	options
	scratch string
	overlay string
	mutants []*mutant
	started time.Time

	mu       sync.Mutex // guards progress, and each mutant's pending tests during a trace
	progress io.Writer
}

func (r *runner) logf(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintf(r.progress, "%4.0fs %s\n", time.Since(r.started).Seconds(), fmt.Sprintf(format, args...))
}

func (r *runner) alive() []*mutant {
	return slices.DeleteFunc(slices.Clone(r.mutants), func(m *mutant) bool { return m.caught })
}

// tryAll leaves its result in the mutants.
func (r *runner) tryAll(ctx context.Context) error {
	suites, err := r.findSuites(ctx)
	if err != nil {
		return err
	}
	r.overlay, err = writeOverlay(r.scratch, r.mutants)
	if err != nil {
		return err
	}
	for round := range never {
		alive := r.alive()
		for _, s := range suites {
			needed := slices.ContainsFunc(alive, func(m *mutant) bool { return s.round(m) == round })
			if needed && s.binary == "" {
				if err := r.trace(ctx, s); err != nil {
					return err
				}
			}
		}
		if err := forEach(r.jobs, alive, func(m *mutant) error { return r.try(ctx, m) }); err != nil {
			return err
		}
		r.logf("round %d of %d: %d of %d mutants are alive", round+1, never, len(r.alive()), len(r.mutants))
	}
	return nil
}

func forEach[T any](jobs int, items []T, do func(T) error) error {
	var group errgroup.Group
	group.SetLimit(jobs)
	for _, item := range items {
		group.Go(func() error { return do(item) })
	}
	return group.Wait()
}

func (r *runner) findSuites(ctx context.Context) ([]*suite, error) {
	patterns := r.tests
	if len(patterns) == 0 {
		patterns = []string{"./..."}
	}
	packages, err := goList(ctx, r.root, append([]string{"-test"}, patterns...)...)
	if err != nil {
		return nil, err
	}
	byPath := map[string]*pkg{}
	var suites []*suite
	for _, p := range packages {
		byPath[p.ImportPath] = p
		tested, isBinary := strings.CutSuffix(p.ImportPath, ".test")
		if !isBinary {
			continue
		}
		s := &suite{pkg: byPath[tested]}
		for _, dep := range p.Deps {
			path, _, _ := strings.Cut(dep, " ") // a package rebuilt for a test is "path [p.test]"
			s.links = append(s.links, path)
		}
		// Each test runs in a process of its own, and may start an API server of its own.
		needsServer := slices.ContainsFunc(s.links, func(path string) bool { return filepath.Base(path) == "envtest" })
		s.slow = needsServer && len(r.tests) == 0
		suites = append(suites, s)
	}
	return suites, nil
}

// trace builds a suite, runs each test without a mutant, and queues it for those that it reaches.
func (r *runner) trace(ctx context.Context, s *suite) error {
	dir, err := os.MkdirTemp(r.scratch, "")
	if err != nil {
		return err
	}
	folder, _ := filepath.Rel(r.root, s.pkg.Dir)
	r.logf("building %s", folder)
	s.binary = filepath.Join(dir, s.pkg.Name+".test")
	_, err = output(ctx, r.root, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", r.overlay,
		"-o", s.binary, s.pkg.ImportPath)
	if err != nil {
		return err
	}
	list, err := output(ctx, s.pkg.Dir, s.binary, "-test.short", "-test.list", r.run)
	if err != nil {
		return err
	}
	names := slices.DeleteFunc(strings.Fields(string(list)), func(name string) bool {
		return strings.HasPrefix(name, "Benchmark")
	})
	r.logf("tracing %d tests of %s", len(names), folder)
	return forEach(r.jobs, names, func(name string) error {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			return err
		}
		t := &test{suite: s, name: name}
		start := time.Now()
		passed, err := r.execute(ctx, t, traceLimit, "MUTATE_TRACE="+file)
		if err != nil {
			return err
		}
		if !passed {
			r.logf("not using %s of %s: it fails without a mutant, or takes over %v", name, folder, traceLimit)
			return nil
		}
		t.took = time.Since(start)
		reached, err := os.ReadFile(file)
		r.queue(t, strings.Fields(string(reached)))
		return err
	})
}

func (r *runner) queue(t *test, ids []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, m := range r.mutants {
		if slices.Contains(ids, strconv.Itoa(m.id)) {
			m.pending = append(m.pending, t)
		}
	}
}

// try runs a mutant's pending tests, fastest first, until one catches it or the budget is spent.
func (r *runner) try(ctx context.Context, m *mutant) error {
	slices.SortFunc(m.pending, func(a, b *test) int { return cmp.Compare(a.took, b.took) })
	for start := time.Now(); len(m.pending) > 0 && time.Since(start) < r.budget; m.passed++ {
		t := m.pending[0]
		m.pending = m.pending[1:]
		limit := r.patience + 5*t.took
		switchOn := "MUTATE_ID=" + strconv.Itoa(m.id)
		passed, err := r.execute(ctx, t, limit, switchOn)
		if err == nil && !passed {
			passed, err = r.execute(ctx, t, limit, switchOn) // once may be a flaky test or a busy machine
		}
		if err != nil {
			return err
		}
		if !passed {
			m.caught = true
			r.logf("caught %s, by %s", m, t.name)
			return nil
		}
	}
	return nil
}

// execute runs one test in a process of its own, and reports whether it passed within the limit.
func (r *runner) execute(ctx context.Context, t *test, limit time.Duration, setting string) (bool, error) {
	tmp, err := os.MkdirTemp("", "m") // short, because tests put sockets there
	if err != nil {
		return false, err
	}
	defer func() { _ = os.RemoveAll(tmp) }()
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	// A mutant may allocate without end, so memory is limited to 3 GiB.
	cmd := exec.CommandContext(limited, "sh", "-c", `ulimit -d 3145728; exec "$0" "$@"`,
		t.suite.binary, "-test.short", "-test.failfast", "-test.paniconexit0", "-test.run", "^"+t.name+"$")
	cmd.Dir = t.suite.pkg.Dir
	// Property tests must draw the same cases as in the trace, and write no failure into the tree.
	cmd.Env = append(cmd.Environ(), setting, "TMPDIR="+tmp, "GOTMPDIR="+tmp,
		"RAPID_SEED=1", "RAPID_CHECKS=500", "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=1ms")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return false, err
	}
	passed := cmd.Wait() == nil
	_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // what the test left running
	return passed, ctx.Err()
}
