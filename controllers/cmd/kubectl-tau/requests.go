package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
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
		use: "flatten", short: "Sell the position now, and stay stopped until resume",
		annotation: stop(v1alpha1.StopFlatten),
		done:       stopped,
		failed:     checkFlat,
		meaning:    "it holds nothing and is stopped, until kubectl tau resume",
	},
	{
		use: "suspend", short: "Stop the agent until resume, and keep its position unguarded",
		annotation: stop(v1alpha1.StopKeep),
		done:       stopped,
		meaning:    "it is stopped, until kubectl tau resume. Nobody guards a position that it holds",
	},
	{
		use: "resume", short: "End what flatten or suspend began",
		annotation: func(td *v1alpha1.TauDaemon) (string, *string, error) {
			if td.Annotations[v1alpha1.AnnotationStop] == "" {
				if td.Spec.Suspend {
					return "", nil, errors.New("it is stopped by spec.suspend: set that to false where the manifest is kept")
				}
				if td.Status.Quarantine != nil {
					return "", nil, errors.New("it is not stopped, but in quarantine: " + end(td))
				}
				return "", nil, errors.New("it was not stopped by kubectl tau")
			}
			return v1alpha1.AnnotationStop, nil, nil
		},
		done: func(td *v1alpha1.TauDaemon) bool {
			return td.Status.State == v1alpha1.StateRunning || td.Status.State == v1alpha1.StateQuarantined
		},
		meaning: "it ticks",
	},
	{
		use: "release", short: "End a quarantine that waits for a person, or what halt began",
		annotation: release(""),
		done: func(td *v1alpha1.TauDaemon) bool {
			return td.Status.Quarantine == nil || td.Status.Quarantine.Incident != td.Annotations[v1alpha1.AnnotationRelease]
		},
		failed:  quarantinedAgain,
		meaning: "its quarantine has ended",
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
			return "", nil, errors.New("it is in no quarantine")
		case incident != "" && incident != q.Incident:
			return "", nil, fmt.Errorf("--incident: expected %s (%s), found %s", q.Incident, q.Reason, incident)
		case incident == "" && q.Reason == string(core.PositionGone):
			return "", nil, errors.New("the account lacks coins that must be sold: " + end(td))
		}
		return v1alpha1.AnnotationRelease, &td.Status.Quarantine.Incident, nil
	}
}

func stopped(td *v1alpha1.TauDaemon) bool { return td.Status.State == v1alpha1.StateSuspended }

// checkFlat returns an error unless a stopped agent is known to be flat.
func checkFlat(td *v1alpha1.TauDaemon) error {
	quantity := position(td).Quantity
	if quantity == "0" {
		return nil
	}
	return fmt.Errorf("%s: it is stopped, but its position is %s, and nobody guards it. Sell at the exchange, or run kubectl tau resume %[1]s "+
		"and flatten again", td.Name, cmp.Or(quantity, "not known"))
}

// quarantinedAgain returns an error if another incident has followed the one that was released.
func quarantinedAgain(td *v1alpha1.TauDaemon) error {
	q := td.Status.Quarantine
	if q == nil {
		return nil
	}
	return fmt.Errorf("%s: it is in quarantine again as incident %s, because %s (%s). Mend that first. Then %s",
		td.Name, q.Incident, core.Code(q.Reason).Meaning(), q.Reason, end(td))
}

func requestCommands(p *plugin) []*cobra.Command {
	commands := []*cobra.Command{haltCommand(p)}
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
					return p.taud(c, args[0], "release", "--config", configPath, "--incident="+incident) // undoes halt
				}
				if incident != "" {
					r.annotation = release(incident)
				}
				if err := p.request(c.Context(), args[0], r, patience); err != nil {
					return err
				}
				said := r.meaning
				if patience == 0 {
					said = "the command was given"
				}
				_, err = fmt.Fprintf(c.OutOrStdout(), "%s: %s.\n", args[0], said)
				return err
			},
		}
		c.Flags().DurationVar(&patience, "wait", 5*time.Minute, "how long to wait until the agent has done it; 0 does not wait")
		if r.use == "release" {
			c.Flags().StringVar(&incident, "incident", "", "the incident, such as q41 (default: the present one, unless it is PositionGone)")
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
		return fmt.Errorf("%s: the wait was interrupted. The command was given, and holds", name)
	}
	if wait.Interrupted(err) {
		return fmt.Errorf("%s: the command was given, and holds. It was not done within %v: the state is %s; kubectl tau status %s says more",
			name, patience, orNone(string(td.Status.State)), name)
	}
	return err
}
