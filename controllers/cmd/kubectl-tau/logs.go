package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

func logsCommand(p *plugin) *cobra.Command {
	options := corev1.PodLogOptions{Container: desired.ContainerName}
	var tail int64
	var strategy bool
	c := &cobra.Command{
		Use:               "logs NAME",
		Short:             "Print the log of the daemon, or of its strategy's container",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			if tail >= 0 {
				options.TailLines = &tail
			}
			if strategy {
				options.Container = desired.StrategyContainerName
			}
			return p.logs(c.Context(), args[0], &options, c.OutOrStdout())
		},
	}
	c.Flags().BoolVarP(&options.Follow, "follow", "f", false, "follow the log until Ctrl-C")
	c.Flags().BoolVarP(&options.Previous, "previous", "p", false, "print the log of the previous container")
	c.Flags().BoolVar(&strategy, "strategy", false, "print the log of spec.strategy.program")
	c.Flags().Int64Var(&tail, "tail", -1, "number of recent lines to print; -1 prints all")
	return c
}

func (p *plugin) logs(ctx context.Context, name string, options *corev1.PodLogOptions, out io.Writer) error {
	core, pod, err := p.reach(ctx, name)
	if err != nil {
		return err
	}
	if options.Container == desired.StrategyContainerName {
		if pod, err = p.strategyPod(ctx, name); err != nil {
			return err
		}
	}
	stream, err := core.Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
	if err != nil {
		return err
	}
	defer stream.Close()
	_, err = io.Copy(out, stream)
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// strategyPod returns the newest pod of the agent's strategy. An older one may remain on a dead node.
func (p *plugin) strategyPod(ctx context.Context, name string) (*corev1.Pod, error) {
	pods := &corev1.PodList{}
	err := p.client.List(ctx, pods, client.InNamespace(p.namespace),
		client.MatchingLabels{desired.LabelName: desired.StrategyLabel(name)})
	if err != nil {
		return nil, err
	}
	if len(pods.Items) == 0 {
		return nil, fmt.Errorf("%s has no pod of a strategy; see kubectl tau status %s", name, name)
	}
	return new(slices.MaxFunc(pods.Items, func(a, b corev1.Pod) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})), nil
}
