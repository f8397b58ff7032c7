package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// options are the flags, and the module to work on.
type options struct {
	root     string // the module's folder
	since    string
	at       []string
	packages []string
	tests    []string
	run      string
	count    int
	seed     uint64
	jobs     int
	budget   time.Duration
	patience time.Duration
}

func main() {
	var o options
	words := func(name, usage string, list *[]string) {
		flag.Func(name, usage, func(value string) error {
			*list = strings.Fields(value)
			return nil
		})
	}
	flag.StringVar(&o.since, "since", "", "mutate the lines changed since this `commit` (HEAD if nothing is named)")
	words("at", "mutate these `lines`, each as file:line", &o.at)
	words("packages", "mutate these `packages` (default all outside hack)", &o.packages)
	words("tests", "use the tests of these `packages` (default all)", &o.tests)
	flag.StringVar(&o.run, "run", ".", "use only the tests that match this `regexp`")
	flag.IntVar(&o.count, "count", 20, "number of mutants")
	flag.Uint64Var(&o.seed, "seed", uint64(time.Now().Unix()%1e6), "seed of the sample")
	flag.IntVar(&o.jobs, "jobs", runtime.GOMAXPROCS(0), "number of tests that run at once")
	flag.DurationVar(&o.budget, "budget", 10*time.Second, "test time for one mutant in each of the three rounds")
	flag.DurationVar(&o.patience, "patience", 5*time.Second, "a test hangs after this plus 5 times its normal time")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var err error
	o.root, err = os.Getwd()
	if err == nil {
		err = mutate(ctx, o, os.Stdout, os.Stderr)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutate:", err)
		os.Exit(1)
	}
}

// mutate draws a sample, tries it, and writes the survivors and a summary to out.
func mutate(ctx context.Context, o options, out, progress io.Writer) error {
	if o.count < 1 || o.jobs < 1 {
		return fmt.Errorf("count and jobs must be at least 1, got %d and %d", o.count, o.jobs)
	}
	candidates, err := findMutants(ctx, o)
	if err != nil {
		return err
	}
	if len(candidates) == 0 {
		fmt.Fprintln(out, "mutate: the chosen lines have nothing to mutate")
		return nil
	}
	fmt.Fprintf(progress, "drawing up to %d of %d candidates with seed %d\n", o.count, len(candidates), o.seed)
	sample, err := draw(ctx, o, candidates)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "mutate")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	r := runner{options: o, scratch: scratch, mutants: sample, progress: progress, started: time.Now()}
	if err := r.tryAll(ctx); err != nil {
		return err
	}
	report(out, sample, o.seed)
	return nil
}

func report(out io.Writer, sample []*mutant, seed uint64) {
	survivors := 0
	for _, m := range sample {
		if m.caught {
			continue
		}
		survivors++
		why := "no test reaches the difference"
		if total := m.passed + len(m.pending); total > 0 {
			why = fmt.Sprintf("ran %d of the %d tests that reach it", m.passed, total)
		}
		fmt.Fprintf(out, "%s (%s)\n", m, why)
	}
	fmt.Fprintf(out, "mutate: %d of %d mutants survived (seed %d)\n", survivors, len(sample), seed)
}
