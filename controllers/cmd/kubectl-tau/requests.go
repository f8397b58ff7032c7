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
}

var requests = []request{
	{
		use: "flatten", short: "Kill switch: sell the position now and stop the agent until resumed",
		annotation: stop(v1alpha1.StopFlatten),
		done:       func(td *v1alpha1.TauDaemon) bool { return stopped(td) || flattenIncomplete(td) != "" },
		failed:     checkFlat,
		meaning:    "flat and stopped until kubectl tau resume",
	},
	{
		use: "suspend", short: "Stop the agent until resumed, leaving any position unguarded",
		annotation: stop(v1alpha1.StopKeep),
		done:       stopped,
		meaning:    "stopped until kubectl tau resume. Any open position is unguarded, except by an exchange stop",
	},
	{
		use: "resume", short: "Restart an agent after flatten or suspend",
		annotation: func(td *v1alpha1.TauDaemon) (string, *string, error) {
			if td.Annotations[v1alpha1.AnnotationStop] == "" {
				if td.Spec.Suspend {
					return "", nil, errors.New("the agent is stopped by spec.suspend: set that to false in its manifest")
				}
				if td.Status.Quarantine != nil {
					return "", nil, errors.New("the agent is quarantined, not stopped: " + end(td))
				}
				return "", nil, errors.New("the agent was not stopped by kubectl tau")
			}
			return v1alpha1.AnnotationStop, nil, nil
		},
		done: func(td *v1alpha1.TauDaemon) bool {
			return td.Status.State == v1alpha1.StateRunning || td.Status.State == v1alpha1.StateQuarantined
		},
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
			return "", nil, errors.New("the agent is not quarantined")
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
		return fmt.Errorf("%s: its position is %s: %s", td.Name, cmp.Or(quantity, v1alpha1.QuantityUnknown), why)
	}
	if quantity == "0" {
		return nil
	}
	return fmt.Errorf("%s: stopped, but its position is %s and unguarded. Sell on the exchange, or run kubectl tau resume %[1]s "+
		"and flatten again", td.Name, cmp.Or(quantity, v1alpha1.QuantityUnknown))
}

// quarantinedAgain returns an error if another incident has followed the one that was released.
func quarantinedAgain(td *v1alpha1.TauDaemon) error {
	q := td.Status.Quarantine
	if q == nil {
		return nil
	}
	return fmt.Errorf("%s: quarantined again as incident %s, because %s (%s). Fix that first. Then %s",
		td.Name, q.Incident, explain.Meaning(core.Code(q.Reason)), q.Reason, end(td))
}

func requestCommands(p *plugin) []*cobra.Command {
	commands := []*cobra.Command{haltCommand(p), resolveCommand(p)}
	for _, r := range requests {
		var patience time.Duration
		var incident string
		c := &cobra.Command{
			Use: r.use + " NAME", Short: r.short, Args: cobra.ExactArgs(1), ValidArgsFunction: p.names,
			RunE: func(c *cobra.Command, args []string) error {
				halted, err := p.halted(c.Context(), args[0])
				if err != nil {
					return err
				}
				if halted && r.use == "release" {
					return p.taud(c, args[0], "release", "--incident="+incident) // undoes halt
				}
				if incident != "" {
					r.annotation = release(incident)
				}
				if err := p.request(c.Context(), args[0], r, patience); err != nil {
					return err
				}
				result := r.meaning
				if patience == 0 {
					result = "command submitted"
				}
				_, err = fmt.Fprintf(c.OutOrStdout(), "%s: %s.\n", args[0], result)
				return err
			},
		}
		c.Flags().DurationVar(&patience, "wait", 5*time.Minute, "how long to wait for the command to complete; 0 does not wait")
		if r.use == "release" {
			c.Flags().StringVar(&incident, "incident", "", "incident ID, such as q41 (default: the current one, unless it is PositionGone)")
		}
		commands = append(commands, c)
	}
	return commands
}

// request sends the command, and waits until the status shows that it has completed.
func (p *plugin) request(ctx context.Context, name string, r request, patience time.Duration) error {
	td, err := p.agent(ctx, name)
	if err != nil {
		return err
	}
	key, value, err := r.annotation(td)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": map[string]*string{key: value}}})
	if err != nil {
		return err
	}
	if err := p.client.Patch(ctx, td, client.RawPatch(types.MergePatchType, patch), fieldManager); err != nil {
		return err
	}
	if patience == 0 {
		return nil
	}
	err = wait.PollUntilContextTimeout(ctx, time.Second, patience, true, func(ctx context.Context) (bool, error) {
		td, err = p.agent(ctx, name)
		return err == nil && r.done(td), err
	})
	if err == nil && r.failed != nil {
		return r.failed(td)
	}
	if ctx.Err() != nil {
		return fmt.Errorf("%s: interrupted while waiting. The command was submitted and remains in effect", name)
	}
	if wait.Interrupted(err) {
		return fmt.Errorf("%s: the command remains in effect, but did not complete within %v: the state is %s; see kubectl tau status %s",
			name, patience, orNone(string(td.Status.State)), name)
	}
	return err
}
