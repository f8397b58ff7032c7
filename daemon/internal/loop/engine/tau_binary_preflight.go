package engine

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/tauprocess"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
)

// A trial ends after trialTicks, or with the first tick after trialTime.
const (
	trialTicks = 32
	trialTime  = 5 * time.Second
)

// Trial is what [Try] has measured.
type Trial struct {
	// Version is the first line of the binary's --version.
	Version string
	// Ticks is how many ticks gave the same outputs as the embedded engine.
	Ticks int
	// Start is the time until the binary was ready, and Tick the median time of a tick.
	Start, Tick time.Duration
}

// Try starts the configured Tau binary as a daemon does, and compares it with the embedded engine on
// random inputs. It returns an error if the binary fails, disagrees, or is too slow for a daemon.
func Try(ctx context.Context, c *config.Config, set [contract.Count]core.Spec) (t Trial, err error) {
	initial, err := Embedded(set)
	if err != nil {
		return t, err
	}
	dir, err := os.MkdirTemp("", "tau-check-*")
	if err != nil {
		return t, err
	}
	defer interrupt.Remove(dir)()
	b := newBinary(c, set, dir)
	begun := time.Now()
	started, err := b.startAll(ctx, initial.Words())
	defer func() { err = errors.Join(err, closeAll(started.deciding), os.RemoveAll(dir)) }()
	if err != nil {
		return t, err
	}
	t.Start = time.Since(begun).Round(time.Millisecond)
	t.Version = started.version
	if b.options.Root != "" && !b.options.InPod { // A pod has just shown that it can read the files.
		if err := tauprocess.CheckPermissions(b.options); err != nil {
			return t, err
		}
	}

	random := rand.New(rand.NewPCG(1, 1))
	var times []time.Duration
	for spent := time.Duration(0); len(times) < trialTicks && spent < trialTime; {
		at := time.Now()
		if err := started.compare(ctx, randomInputs(random, &started.shadowed)); err != nil {
			return t, err
		}
		took := time.Since(at)
		times = append(times, took)
		spent += took
	}
	slices.Sort(times)
	t.Ticks = len(times)
	t.Tick = times[len(times)/2].Round(100 * time.Microsecond)
	return t, b.keepsUp(t)
}

func randomInputs(random *rand.Rand, all *engines) *inputs {
	var tick inputs
	for i, e := range all {
		for _, stream := range e.Info().Inputs {
			tick[i] = append(tick[i], random.Uint64()&stream.Max())
		}
	}
	return &tick
}

// keepsUp returns an error if the measured start and tick times in t are too slow for a daemon.
func (b *binary) keepsUp(t Trial) error {
	if t.Tick >= b.interval {
		return fmt.Errorf("a tick takes %v, but tick.interval is %v; raise that", t.Tick, b.interval)
	}
	if allowed := b.tickTime(b.options.StepDeadline); t.Tick > allowed {
		return fmt.Errorf("a tick takes %v, but tick.deadline leaves it %v; raise that", t.Tick, allowed)
	}
	// The binary is t.Start behind once it has started, and gains interval - t.Tick with each
	// catch-up tick.
	ticks := int64(t.Start / (b.interval - t.Tick))
	catchUp := time.Duration(ticks) * t.Tick
	if t.Start+catchUp > b.options.StartDeadline {
		return fmt.Errorf("it needs %v to start and %v to catch up, but has only %v; %s, or lengthen tick.interval",
			t.Start, catchUp, b.options.StartDeadline, b.options.MoreTime())
	}
	return nil
}
