package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/renameio/v2"
	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
)

// logLines is how many lines of each log a bundle includes.
const logLines = int64(5000)

func supportBundleCommand(p *plugin) *cobra.Command {
	var operator string
	command := &cobra.Command{
		Use:   "support-bundle [NAME]",
		Short: "Write a support bundle of the operator and an agent, NAME-support.tar.gz; it contains no Secrets",
		Args:  cobra.MaximumNArgs(1), ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			name := strings.Join(args, "")
			file := bundleFolder(name) + ".tar.gz"
			// The previous bundle is kept until the new one is complete.
			f, err := renameio.NewPendingFile(file, renameio.WithTempDir("."))
			if err != nil {
				return err
			}
			defer interrupt.Remove(f.Name())()
			defer func() { _ = f.Cleanup() }() // It does nothing after the replacement.
			missing, err := p.supportBundle(c.Context(), name, operator, f, time.Now())
			if err := errors.Join(err, c.Context().Err()); err != nil {
				return err
			}
			if err := f.CloseAtomicallyReplace(); err != nil {
				return err
			}
			for _, m := range missing {
				_, _ = fmt.Fprintln(c.ErrOrStderr(), "not in the bundle:", m)
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), "Wrote %s. It contains positions, URLs and the names of other "+
				"agents, so review it before you share it.\n", file)
			return err
		},
	}
	command.Flags().StringVar(&operator, "operator-namespace", "",
		"namespace of the operator (default: the one in an agent's status, or "+defaultOperatorNamespace+")")
	return command
}

// bundleFolder returns the folder in the bundle of the agent name, which may be "".
func bundleFolder(name string) string { return cmp.Or(name, "taudaemon") + "-support" }

// bundle is a support bundle that is being written.
type bundle struct {
	archive *tar.Writer
	folder  string
	now     time.Time
	hide    *strings.Replacer
	// missing is what could not be collected, and err what could not be written.
	missing []error
	err     error
}

// userInfo matches the user and the password in a URL, such as a proxy's.
var userInfo = regexp.MustCompile(`://[^/\s"']+@`)

// add writes a file without its credentials, or notes the problem for which it is missing.
func (b *bundle) add(file string, content []byte, problem error) {
	if problem != nil {
		b.missing = append(b.missing, fmt.Errorf("%s: %w", file, problem))
		return
	}
	content = userInfo.ReplaceAll([]byte(b.hide.Replace(string(content))), []byte("://HIDDEN@"))
	header := &tar.Header{Name: b.folder + "/" + file, Mode: 0o600, Size: int64(len(content)), ModTime: b.now}
	err := b.archive.WriteHeader(header)
	if err == nil {
		_, err = b.archive.Write(content)
	}
	b.err = errors.Join(b.err, err)
}

func (b *bundle) addObject(file string, o client.Object, problem error) {
	o.SetManagedFields(nil)
	content, err := yaml.Marshal(o)
	b.add(file, content, errors.Join(problem, err))
}

// supportBundle writes the archive, and returns what could not be collected. A failing agent may have no
// pod, and the user may lack permissions. name and operator, the operator's namespace, may be "".
func (p *plugin) supportBundle(
	ctx context.Context, name, operator string, out io.Writer, now time.Time,
) (missing []error, err error) {
	packed := gzip.NewWriter(out)
	b := &bundle{archive: tar.NewWriter(packed), folder: bundleFolder(name), now: now, hide: hideWords(nil)}
	if name != "" {
		td, err := p.agent(ctx, name)
		if err != nil {
			return nil, err
		}
		operator = cmp.Or(operator, td.Status.Operator)
		p.collectAgent(ctx, b, td)
	}
	ofOthers := p.collectNamespace(ctx, b)
	p.collectOperator(ctx, b, cmp.Or(operator, ofOthers, defaultOperatorNamespace), name)
	if len(b.missing) > 0 {
		b.add("missing.txt", []byte(errors.Join(b.missing...).Error()+"\n"), nil)
	}
	return b.missing, errors.Join(b.err, b.archive.Close(), packed.Close())
}

// collectAgent adds the files of one agent, and makes the bundle redact that agent's credentials.
func (p *plugin) collectAgent(ctx context.Context, b *bundle, td *v1alpha1.TauDaemon) {
	name := td.Name
	pod := &corev1.Pod{}
	noPod := p.client.Get(ctx, podKey(td), pod)
	b.hide = redactor(td, pod)
	b.addObject("taudaemon.yaml", td, nil)
	child := func(file string, key client.ObjectKey, o client.Object) {
		b.addObject(file, o, p.client.Get(ctx, key, o))
	}
	child("statefulset.yaml", setKey(td), &appsv1.StatefulSet{})
	child("volumeclaim.yaml", setKey(td), &corev1.PersistentVolumeClaim{})
	lease := client.ObjectKey{Namespace: p.namespace, Name: desired.ChildName(name)}
	child("lease.yaml", lease, &coordinationv1.Lease{})
	b.addObject("pod.yaml", pod, noPod)
	events, problem := p.events(ctx, name)
	b.add("events.txt", events, problem)
	lines := logLines
	for file, previous := range map[string]bool{"log.txt": false, "log-before.txt": true} {
		var text bytes.Buffer
		problem := p.logs(ctx, name,
			&corev1.PodLogOptions{Container: desired.ContainerName, TailLines: &lines, Previous: previous}, &text)
		b.add(file, text.Bytes(), problem)
	}
	var text bytes.Buffer
	problem = p.run(ctx, name, &text, io.Discard, "check")
	b.add("check.txt", text.Bytes(), problem)
	for file, path := range map[string]string{
		"status.json": "/statusz", "metrics.txt": "/metrics", "unread-responses.json": "/unread-responses",
	} {
		content, problem := p.ask(ctx, name, path)
		b.add(file, content, problem)
	}
}

// keyLike matches a word that is long enough to be a credential. Such a word appears verbatim in
// YAML and JSON, so a plain replacement redacts it.
var keyLike = regexp.MustCompile(`[\w+/.~-]{8,}`)

// redactor redacts credentials that a user may have put into the resource itself: the long words in
// environment variables, arguments and headers. The pod may still have those of an earlier spec.
func redactor(td *v1alpha1.TauDaemon, pod *corev1.Pod) *strings.Replacer {
	var texts []string
	env := td.Spec.Pod.Env
	if s := td.Spec.Strategy; s != nil && s.Program != nil {
		env = slices.Concat(env, s.Program.Env)
		texts = s.Program.Command
	}
	for _, v := range env {
		texts = append(texts, v.Value)
	}
	for _, source := range td.Spec.Oracle.Sources {
		if source.HTTP != nil {
			for _, value := range source.HTTP.Headers {
				texts = append(texts, string(value))
			}
		}
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if c.Name != desired.ContainerName {
			texts = slices.Concat(texts, c.Command, c.Args)
		}
		for _, v := range c.Env {
			if v.Value != desired.ChildName(td.Name) { // the name of the Lease, and of all other children
				texts = append(texts, v.Value)
			}
		}
	}
	return hideWords(texts)
}

// hideWords redacts each word of the texts that is long enough to be a credential.
func hideWords(texts []string) *strings.Replacer {
	words := keyLike.FindAllString(strings.Join(texts, " "), -1)
	slices.SortFunc(words, func(a, b string) int { return len(b) - len(a) }) // one word may be a prefix of another
	var pairs []string
	for _, word := range words {
		pairs = append(pairs, word, "HIDDEN")
	}
	return strings.NewReplacer(pairs...)
}

// events returns the Events of the agent and its children, one per line.
func (p *plugin) events(ctx context.Context, name string) ([]byte, error) {
	list := &corev1.EventList{}
	if err := p.client.List(ctx, list, client.InNamespace(p.namespace)); err != nil {
		return nil, err
	}
	// The numeric suffixes match pods, and the children from before and after a failover.
	ours := regexp.MustCompile("^" + regexp.QuoteMeta(name) + `(-(taud|strategy)(-\d+)*)?$`)
	var text bytes.Buffer
	for i := range list.Items {
		if e := &list.Items[i]; ours.MatchString(e.InvolvedObject.Name) {
			at := e.LastTimestamp.Time
			if at.IsZero() {
				at = e.EventTime.Time
			}
			fmt.Fprintf(&text, "%s %s %s/%s %s: %s\n", at.UTC().Format(time.RFC3339), e.Type, e.InvolvedObject.Kind,
				e.InvolvedObject.Name, e.Reason, e.Message)
		}
	}
	return text.Bytes(), nil
}

// ask returns the daemon's response for a path on its status port.
func (p *plugin) ask(ctx context.Context, name, path string) (body []byte, err error) {
	ctx, stop := context.WithTimeout(ctx, 20*time.Second)
	defer stop()
	var problem error
	err = p.forward(ctx, name, 0, func(port uint16) {
		body, problem = get(ctx, fmt.Sprintf("http://127.0.0.1:%d%s", port, path))
		stop()
	})
	if body == nil {
		return nil, errors.Join(problem, err)
	}
	return body, nil
}

func get(ctx context.Context, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	// A daemon that is not ready still describes itself.
	if code := response.StatusCode; code != http.StatusOK && code != http.StatusServiceUnavailable {
		return nil, fmt.Errorf("the daemon answered %s", response.Status)
	}
	return io.ReadAll(io.LimitReader(response.Body, 16<<20))
}
