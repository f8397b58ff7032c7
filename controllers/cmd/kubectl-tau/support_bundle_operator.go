package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/api/version"
)

// This file collects the part of a support bundle that belongs to no single agent.

const (
	// defaultOperatorNamespace is where the operator is installed by default.
	defaultOperatorNamespace = "taudaemon-system"
	operatorContainer        = "manager"
	// imageVariable is the only one of the operator's environment variables whose value a bundle shows.
	imageVariable = "TAUD_IMAGE"
)

// operatorLabels select the operator's pods, in the chart and in config/manager.
var operatorLabels = client.MatchingLabels{
	"app.kubernetes.io/name": "taudaemon", "app.kubernetes.io/component": "manager",
}

// collectNamespace adds the RiskPolicy and one line for each agent. It returns the namespace of the operator
// that an agent's status names, or "".
func (p *plugin) collectNamespace(ctx context.Context, b *bundle) (operator string) {
	policy := &v1alpha1.RiskPolicy{}
	key := client.ObjectKey{Namespace: p.namespace, Name: v1alpha1.RiskPolicyName}
	b.addObject("riskpolicy.yaml", policy, p.client.Get(ctx, key, policy))
	agents := &v1alpha1.TauDaemonList{}
	problem := p.client.List(ctx, agents, client.InNamespace(p.namespace))
	var text bytes.Buffer
	for i := range agents.Items {
		s := &agents.Items[i].Status
		ready := cmp.Or(meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady), &metav1.Condition{})
		fmt.Fprintln(&text, agents.Items[i].Name, s.Mode, cmp.Or(s.State, "without a status"), ready.Reason)
		operator = cmp.Or(operator, s.Operator)
	}
	b.add("agents.txt", text.Bytes(), problem)
	return operator
}

// collectOperator adds the versions, and the arguments and logs of each pod of the operator. agent is the
// name of the agent that the bundle is about, or "".
func (p *plugin) collectOperator(ctx context.Context, b *bundle, namespace, agent string) {
	cluster, problem := kubernetes.NewForConfig(p.rest)
	if problem != nil {
		b.add("operator", nil, problem)
		return
	}
	server := "unknown"
	if v, err := cluster.Discovery().ServerVersion(); err == nil {
		server = v.GitVersion
	}
	b.add("versions.txt", fmt.Appendf(nil, "kubectl tau: %s\nKubernetes: %s\n", version.String(), server), nil)

	pods := &corev1.PodList{}
	problem = p.client.List(ctx, pods, client.InNamespace(namespace), operatorLabels)
	if problem == nil && len(pods.Items) == 0 {
		problem = fmt.Errorf("the namespace %s has no pod of the operator; name another one with --operator-namespace",
			namespace)
	}
	if problem != nil {
		b.add("operator", nil, problem)
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		log := func(options corev1.PodLogOptions) ([]byte, error) {
			options.Container = operatorContainer
			return cluster.CoreV1().Pods(namespace).GetLogs(pod.Name, &options).DoRaw(ctx)
		}
		hide := operatorRedactor(pod)
		add := func(file string, content []byte, problem error) {
			b.add("operator/"+pod.Name+"/"+file, []byte(hide.Replace(string(content))), problem)
		}
		// The operator logs its version when it starts, which the last lines may no longer show.
		start, _ := log(corev1.PodLogOptions{LimitBytes: new(int64(16 << 10))}) // log.txt reports the problem
		add("pod.txt", describeOperator(pod, start), nil)
		for file, previous := range map[string]bool{"log.txt": false, "log-before.txt": true} {
			if !previous || operatorStatus(pod).RestartCount > 0 {
				text, problem := log(corev1.PodLogOptions{TailLines: new(logLines), Previous: previous})
				add(file, withoutOthers(text, client.ObjectKey{Namespace: p.namespace, Name: agent}), problem)
			}
		}
	}
}

// withoutOthers returns the operator's log without the lines about other objects than agent. An error
// from the API server can quote an agent's settings, and a bundle redacts only those of its own agent.
func withoutOthers(log []byte, agent client.ObjectKey) []byte {
	var kept bytes.Buffer
	others := 0
	for line := range bytes.Lines(log) {
		var about client.ObjectKey
		_ = json.Unmarshal(line, &about) // a line that is not JSON, such as a panic's, is about no object
		if about.Namespace != "" && about != agent {
			others++
			continue
		}
		kept.Write(line)
	}
	if others > 0 {
		fmt.Fprintf(&kept, "\nLines left out because they are about other agents or objects: %d\n", others)
	}
	return kept.Bytes()
}

// loggedVersion finds the version in the operator's first lines of log, as text or as JSON.
var loggedVersion = regexp.MustCompile(`starting.*?version"?[=:]("[^"]*"|\S+)`)

// describeOperator returns the version, the state and the settings of an operator's pod. start is the beginning
// of its log.
func describeOperator(pod *corev1.Pod, start []byte) []byte {
	var text bytes.Buffer
	logged := "unknown, see the image"
	if found := loggedVersion.FindSubmatch(start); found != nil {
		logged = strings.Trim(string(found[1]), `"`)
	}
	state := operatorStatus(pod)
	fmt.Fprintf(&text, "version: %s\nphase: %s\nready: %t\nrestarts: %d\nimage ID: %s\n",
		logged, pod.Status.Phase, state.Ready, state.RestartCount, state.ImageID)
	for _, c := range pod.Spec.Containers {
		if c.Name != operatorContainer {
			continue
		}
		fmt.Fprintf(&text, "image: %s\n", c.Image)
		for _, argument := range c.Args {
			fmt.Fprintf(&text, "argument: %s\n", argument)
		}
		for _, v := range c.Env {
			value := "HIDDEN"
			if v.Name == imageVariable {
				value = v.Value
			}
			fmt.Fprintf(&text, "variable: %s=%s\n", v.Name, value)
		}
	}
	return text.Bytes()
}

func operatorStatus(pod *corev1.Pod) corev1.ContainerStatus {
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == operatorContainer {
			return c
		}
	}
	return corev1.ContainerStatus{}
}

// operatorRedactor redacts the long words of the operator's environment variables, which its log may quote.
func operatorRedactor(pod *corev1.Pod) *strings.Replacer {
	var texts []string
	for _, c := range pod.Spec.Containers {
		for _, v := range c.Env {
			if v.Name != imageVariable {
				texts = append(texts, v.Value)
			}
		}
	}
	return hideWords(texts)
}
