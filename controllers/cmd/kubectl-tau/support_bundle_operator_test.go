package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// filesOfBundle returns the files of a bundle by their path.
func filesOfBundle(t *testing.T, packed io.Reader) map[string]string {
	t.Helper()
	plain, err := gzip.NewReader(packed)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		content, _ := io.ReadAll(archive)
		files[header.Name] = string(content)
	}
}

func TestBundleHasTheOperatorAndSaysWhatItMayNotRead(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path != "/api/v1/namespaces/ops/pods/manager-1/log":
			http.NotFound(w, r)
		case r.URL.Query().Has("limitBytes"):
			io.WriteString(w, `{"level":"INFO","msg":"starting","version":"1.2.3","taudImage":"taud:1"}`)
		default:
			io.WriteString(w, `{"msg":"Reconciler error","namespace":"agents","name":"eth","err":"our own error"}
{"msg":"Reconciler error","namespace":"agents","name":"btc","err":"denied: TOKEN=secret-of-btc"}
{"msg":"Reconciler error","namespace":"tenant","name":"eth","err":"denied: TOKEN=secret-of-a-tenant"}
`)
			io.WriteString(w, "the last line, with secret-token and https://ada:secret@proxy.test")
		}
	}))
	defer server.Close()
	td := quarantined()
	td.Status.Operator = "ops"
	policy := &v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: "agents", Name: v1alpha1.RiskPolicyName}}
	operator := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "manager-1", Labels: operatorLabels},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: operatorContainer,
			Args: []string{"--require-policy", `--archive-roles={"a":{"url":"https://ada:secret@s3.test"}}`},
			Env:  []corev1.EnvVar{{Name: "TOKEN", Value: "secret-token"}, {Name: "PIN", Value: "secret"}},
		}}},
	}
	for name, c := range map[string]struct {
		agent     string
		forbidden bool
		want      map[string]string
	}{
		"without a name": {want: map[string]string{
			"taudaemon-support/riskpolicy.yaml":            "name: default",
			"taudaemon-support/agents.txt":                 "eth Live Quarantined",
			"taudaemon-support/operator/manager-1/pod.txt": "version: 1.2.3",
			"taudaemon-support/operator/manager-1/log.txt": "the last line",
		}},
		"with a name": {agent: "eth", want: map[string]string{
			"eth-support/taudaemon.yaml":             "name: eth",
			"eth-support/operator/manager-1/pod.txt": "argument: --require-policy",
			"eth-support/operator/manager-1/log.txt": "our own error",
		}},
		"as a tenant": {agent: "eth", forbidden: true, want: map[string]string{
			"eth-support/riskpolicy.yaml": "name: default",
			"eth-support/missing.txt":     "operator: pods is forbidden",
		}},
	} {
		list := func(ctx context.Context, cl client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
			if _, pods := l.(*corev1.PodList); pods && c.forbidden {
				return apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("no role"))
			}
			return cl.List(ctx, l, opts...)
		}
		p := &plugin{namespace: "agents", rest: &rest.Config{Host: server.URL}}
		p.client = fake.NewClientBuilder().WithScheme(envtest.Scheme(t)).WithObjects(td, policy, operator).
			WithInterceptorFuncs(interceptor.Funcs{List: list}).Build()
		var packed bytes.Buffer
		if _, err := p.supportBundle(t.Context(), c.agent, "", &packed, reportTime); err != nil {
			t.Fatal(err)
		}
		files := filesOfBundle(t, &packed)
		for file, want := range c.want {
			if !strings.Contains(files[file], want) {
				t.Errorf("%s: want %q in %s, got %q", name, want, file, files[file])
			}
		}
		for file, content := range files {
			if strings.Contains(content, "secret") {
				t.Errorf("%s: want no credential in %s, got %q", name, file, content)
			}
		}
	}
}
