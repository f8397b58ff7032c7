package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"time"
)

const (
	// scale is the larger size over the usual one.
	scale = 10
	// maxGrowth is the most that time or memory may grow with that scale.
	maxGrowth = 12
	// noise is the CPU time below which a ratio says nothing.
	noise = 50 * time.Millisecond
)

func main() {
	taud := flag.String("taud", "bin/taud", "the program to measure")
	only := flag.String("run", "", "measure only the cases whose name matches this regular expression")
	seed := flag.Uint64("seed", 1, "the seed of the inputs")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, *taud, *only, *seed)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, taud, only string, seed uint64) (failures error) {
	selected, err := regexp.Compile(only)
	if err != nil {
		return fmt.Errorf("-run: %w", err)
	}
	if taud, err = filepath.Abs(taud); err != nil {
		return err
	}
	found := false
	for _, g := range groups() {
		g.cases = slices.DeleteFunc(g.cases, func(c benchCase) bool { return !selected.MatchString(c.name) })
		if len(g.cases) == 0 {
			continue
		}
		found = true
		usual, err := g.measure(ctx, &site{taud: taud, seed: seed, size: g.size})
		if err != nil {
			return err
		}
		large, err := g.measure(ctx, &site{taud: taud, seed: seed, size: scale * g.size})
		if err != nil {
			return err
		}
		failures = errors.Join(failures, g.print(usual, large))
	}
	if !found {
		return fmt.Errorf("-run: expected a pattern that matches the name of a case, found %q", only)
	}
	return failures
}

// result is the outcome of one case at one size.
type result struct {
	cost
	floor time.Duration
	err   error
}

// measure runs the group's cases in a new folder. It fails only if their inputs can't be made.
func (g *group) measure(ctx context.Context, s *site) (results []result, err error) {
	if s.dir, err = os.MkdirTemp("", "taud-bench"); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.stopDaemon(), os.RemoveAll(s.dir)) }()
	if err := g.prepare(ctx, s); err != nil {
		return nil, fmt.Errorf("%d %s: %w", s.size, g.unit, err)
	}
	for _, c := range g.cases {
		var r result
		r.cost, r.err = c.measure(ctx, s)
		if c.floor != nil && r.err == nil {
			r.floor, r.err = c.floor.measure(ctx, s)
		}
		results = append(results, r)
	}
	return results, ctx.Err()
}

// print prints the group's table, and returns an error for each case that has failed or grows too fast.
func (g *group) print(usual, large []result) (failures error) {
	title := fmt.Sprintf("%d and %d %s", g.size, scale*g.size, g.unit)
	fmt.Printf("\n%-48s %17s %6s %13s %6s  %s\n", title, "CPU seconds", "ratio", "peak MiB", "ratio", "floor")
	for i, c := range g.cases {
		a, b := usual[i], large[i]
		if err := errors.Join(a.err, b.err); err != nil {
			fmt.Printf("%-48s failed\n", c.name)
			failures = errors.Join(failures, fmt.Errorf("%s: %w", c.name, err))
			continue
		}
		cpu := b.cpu.Seconds() / a.cpu.Seconds()
		memory := float64(b.peakBytes) / float64(a.peakBytes)
		fmt.Printf("%-48s %8.3f %8.3f %6.1f %6d %6d %6.1f", c.name, a.cpu.Seconds(), b.cpu.Seconds(), cpu,
			a.peakBytes>>20, b.peakBytes>>20, memory)
		if b.floor > 0 {
			fmt.Printf("  %.1f times %s (%.3f s)", b.cpu.Seconds()/b.floor.Seconds(), c.floor.name, b.floor.Seconds())
		}
		fmt.Println()
		if cpu > maxGrowth && b.cpu > noise || memory > maxGrowth {
			failures = errors.Join(failures, fmt.Errorf("%s grows more than %d times", c.name, maxGrowth))
		}
	}
	return failures
}
