package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// fieldManager owns the annotations that the plugin writes. Flux reverts changes by field managers
// whose name begins with kubectl.
const fieldManager = client.FieldOwner("taudaemon-cli")

// request is a user's command to an agent: an annotation, and the status that shows its completion.
type request struct {
	use, short string
	// annotation to write; a nil value removes it.
	annotation func(*v1alpha1.TauDaemon) (key string, value *string, err error)
	done       func(*v1alpha1.TauDaemon) bool
	// failed returns an error if the command completed without having its intended effect. It is nil
	// if that cannot happen.
	failed func(*v1alpha1.TauDaemon) error
	// meaning describes the agent's behaviour once done is true.
	meaning string
	// advice returns what the user can do while no operator runs. It is nil if there is nothing.
	advice func(*v1alpha1.TauDaemon) string
	// fallback runs the command without the operator, and returns its result. It may be nil.
	fallback func(p *plugin, ctx context.Context, name string) (string, error)
}

var requests = []request{
	{
		use: "flatten", short: "Sell the position now and stop the agent until resumed",
		annotation: stop(v1alpha1.StopFlatten),
		done:       func(td *v1alpha1.TauDaemon) bool { return stopped(td) || flattenIncomplete(td) != "" },
		failed:     checkFlat,
		meaning:    "flat and stopped until kubectl tau resume",
		advice:     func(td *v1alpha1.TauDaemon) string { return "To sell without it: " + inPod(td, "flatten") },
		fallback:   (*plugin).flattenInPod,
	},
	{
		use: "suspend", short: "Stop the agent until resumed, leaving any position unguarded",
		annotation: stop(v1alpha1.StopKeep),
		done:       stopped,
		meaning:    "stopped until kubectl tau resume. Any open position is unguarded, except by an exchange stop",
		advice:     func(td *v1alpha1.TauDaemon) string { return "To stop trading without it: " + inPod(td, "halt") },
	},
	{
		use: "resume", short: "Restart an agent after flatten or suspend",
		annotation: func(td *v1alpha1.TauDaemon) (string, *string, error) {
			if td.Annotations[v1alpha1.AnnotationStop] == "" {
				if td.Spec.Suspend {
					return "", nil, skipError("the agent is stopped by spec.suspend: set that to false in its manifest")
				}
				if td.Status.Quarantine != nil {
					return "", nil, skipError("the agent is quarantined, not stopped: " + end(td))
				}
				return "", nil, skipError("the agent was not stopped by kubectl tau")
			}
			return v1alpha1.AnnotationStop, nil, nil
		},
		done:    ticking,
		meaning: "resumed",
	},
	{
		use: "release", short: "Release a manual quarantine or a halt",
		annotation: release(""),
		done: func(td *v1alpha1.TauDaemon) bool {
			return td.Status.Quarantine == nil || td.Status.Quarantine.Incident != td.Annotations[v1alpha1.AnnotationRelease]
		},
		failed:  quarantinedAgain,
		meaning: "quarantine released",
		advice: func(td *v1alpha1.TauDaemon) string {
			return "To release without it: " + inPod(td, "release --incident="+td.Annotations[v1alpha1.AnnotationRelease])
		},
	},
}

func stop(policy v1alpha1.StopPolicy) func(*v1alpha1.TauDaemon) (string, *string, error) {
	value := string(policy)
	return func(*v1alpha1.TauDaemon) (string, *string, error) { return v1alpha1.AnnotationStop, &value, nil }
}

// release returns the annotation that releases an incident, or the current one if incident is "".
func release(incident string) func(*v1alpha1.TauDaemon) (string, *string, error) {
	return func(td *v1alpha1.TauDaemon) (string, *string, error) {
		switch q := td.Status.Quarantine; {
		case q == nil:
			return "", nil, skipError("the agent is not quarantined")
		case incident != "" && incident != q.Incident:
			return "", nil, fmt.Errorf("--incident: expected %s (%s), found %s", q.Incident, q.Reason, incident)
		case incident == "" && q.Reason == string(core.PositionGone):
			return "", nil, errors.New("coins that must be sold are missing from the account: " + end(td))
		}
		return v1alpha1.AnnotationRelease, &td.Status.Quarantine.Incident, nil
	}
}

func stopped(td *v1alpha1.TauDaemon) bool { return td.Status.State == v1alpha1.StateSuspended }

// flattenIncomplete returns the operator's message about a flatten that no daemon confirmed, or "".
func flattenIncomplete(td *v1alpha1.TauDaemon) string {
	if c := meta.FindStatusCondition(td.Status.Conditions, v1alpha1.ConditionReady); c != nil && c.Reason == v1alpha1.ReasonFlattenIncomplete {
		return c.Message
	}
	return ""
}

// checkFlat returns an error unless a stopped agent is known to be flat.
func checkFlat(td *v1alpha1.TauDaemon) error {
	quantity := position(td).Quantity
	if why := flattenIncomplete(td); why != "" {
		return fmt.Errorf("its position is %s: %s", cmp.Or(quantity, v1alpha1.QuantityUnknown), why)
	}
	if quantity == "0" {
		return nil
	}
	return fmt.Errorf("stopped, but its position is %s and unguarded. Sell on the exchange, or run kubectl tau resume %s "+
		"and flatten again", cmp.Or(quantity, v1alpha1.QuantityUnknown), td.Name)
}

// quarantinedAgain returns an error if another incident has followed the one that was released.
func quarantinedAgain(td *v1alpha1.TauDaemon) error {
	q := td.Status.Quarantine
	if q == nil {
		return nil
	}
	return fmt.Errorf("quarantined again as incident %s, because %s (%s). Fix that first. Then %s",
		q.Incident, explain.Meaning(core.Code(q.Reason)), q.Reason, end(td))
}

// flattenInPod tells the daemon to sell. The daemon then blocks buys until it is released.
func (p *plugin) flattenInPod(ctx context.Context, name string) (string, error) {
	if _, err := p.localRequest(ctx, name, "flatten"); err != nil {
		return "", err
	}
	return fmt.Sprintf("flat, by taud flatten in its pod. It buys nothing, and stops once an operator runs. "+
		"To undo both: kubectl tau resume %s, then kubectl tau release %[1]s", name), nil
}

// blockedInPod reports whether a release must go to the agent's pod, to undo a halt or a flatten
// that was ordered there.
func (p *plugin) blockedInPod(ctx context.Context, td *v1alpha1.TauDaemon) bool {
	if halted(td) {
		return true
	}
	// Without the operator, only the Lease shows either.
	r, err := p.leaseReport(ctx, td.Name)
	return err == nil && r != nil && (r.Phase == v1alpha1.PhaseHalted || r.Phase == v1alpha1.PhaseRunning && r.Draining && td.Status.Quarantine == nil)
}

func requestCommands(p *plugin) (commands []*cobra.Command) {
	for _, r := range requests {
		var patience time.Duration
		var incident string
		c := p.batchCommand(r.use, r.short, func(ctx context.Context, name string, warn func(string)) (string, error) {
			td, err := p.agent(ctx, name)
			if err != nil {
				return "", err
			}
			if r.use == "release" && p.blockedInPod(ctx, td) {
				return p.localRequest(ctx, name, "release", "--incident="+incident)
			}
			annotation := r.annotation
			if incident != "" {
				annotation = release(incident)
			}
			key, value, err := annotation(td)
			if err != nil {
				return "", err
			}
			if err := p.annotate(ctx, td, key, value); err != nil {
				return "", err
			}
			return p.await(ctx, td, r, patience, warn)
		})
		c.Flags().DurationVar(&patience, "wait", 5*time.Minute, "how long to wait for the command to complete; 0 does not wait")
		if r.use == "release" {
			c.Flags().StringVar(&incident, "incident", "", "incident ID, such as q41 (default: the current one, unless it is PositionGone)")
			// An incident's ID is unique only within one ledger.
			c.MarkFlagsMutuallyExclusive("incident", "all")
			c.MarkFlagsMutuallyExclusive("incident", "selector")
		}
		commands = append(commands, c)
	}
	return commands
}

// annotate sets an annotation, or removes it if value is nil. It updates o from the response.
func (p *plugin) annotate(ctx context.Context, o client.Object, key string, value *string) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": map[string]*string{key: value}}})
	if err != nil {
		return err
	}
	return p.client.Patch(ctx, o, client.RawPatch(types.MergePatchType, patch), fieldManager)
}

// await waits until the status shows that the command on td has completed. If no operator responds,
// it warns and tries the command's fallback. Failing that it keeps waiting, because the operator may
// only be restarting.
func (p *plugin) await(ctx context.Context, td *v1alpha1.TauDaemon, r request, patience time.Duration, warn func(string)) (string, error) {
	name, submitted, begin := td.Name, td.ResourceVersion, time.Now()
	absent := func() bool {
		return stale(td, time.Now()) || td.ResourceVersion == submitted && time.Since(begin) >= cmp.Or(p.silence, responseTime)
	}
	noOperator := "no operator is responding, and the command waits for one"
	if r.advice != nil {
		noOperator += ". " + r.advice(td)
	}
	if patience == 0 {
		if absent() {
			warn(noOperator)
		}
		return "command submitted", nil
	}
	var warned bool
	var result string // of the fallback
	err := wait.PollUntilContextTimeout(ctx, time.Second, patience, true, func(ctx context.Context) (bool, error) {
		current, err := p.agent(ctx, name)
		if err != nil {
			return false, err
		}
		if td = current; !warned && absent() {
			warned = true
			warn(noOperator)
			if r.fallback != nil {
				if result, err = r.fallback(p, ctx, name); err != nil {
					warn("the plugin tried that: " + err.Error())
				}
			}
		}
		return result != "" || r.done(td) && !stale(td, time.Now()), nil
	})
	switch {
	case result != "":
		return result, nil
	case err == nil && r.failed != nil:
		return r.meaning, r.failed(td)
	case err == nil:
		return r.meaning, nil
	case ctx.Err() != nil:
		return "", errors.New("interrupted while waiting. The command was submitted and remains in effect")
	case !wait.Interrupted(err):
		return "", err
	case absent():
		return "", fmt.Errorf("not completed within %v: %s", patience, noOperator)
	}
	return "", fmt.Errorf("the command remains in effect, but did not complete within %v: the state is %s; see kubectl tau status %s",
		patience, orNone(string(td.Status.State)), name)
}
