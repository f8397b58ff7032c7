package desired_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

const (
	webIdentity = `trading: {url: "https://s3.test:9000/ledgers", roleARN: "arn:a", stsURL: "https://sts.test:9001"}`
	podIdentity = `trading: {url: "s3://ledgers"}`
)

func granted(t *testing.T, roles string) (s desired.Settings, n desired.Network) {
	t.Helper()
	s = settings
	if err := s.ArchiveRoles.Add(roles, &n.Extra); err != nil {
		t.Fatal(err)
	}
	return s, n
}

// signsOfARole returns what the objects have of a role, or of the way to its servers.
func signsOfARole(t *testing.T, objects ...any) (found []string) {
	t.Helper()
	text, err := json.Marshal(objects)
	if err != nil {
		t.Fatal(err)
	}
	for _, sign := range []string{
		"serviceAccountName", "TAUD_ARCHIVE_ROLE_URL", "AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE",
		`"audience":"sts.amazonaws.com"`, `"port":9000`, `"port":9001`, "169.254.170.23/32",
	} {
		if strings.Contains(string(text), sign) {
			found = append(found, sign)
		}
	}
	return found
}

func TestRoleReachesOnlyTheDaemonOfAGrantedArchive(t *testing.T) {
	for name, test := range map[string]struct {
		roles, archive string
		want           []string
	}{
		"web identity": {webIdentity, "s3", []string{
			"serviceAccountName", "TAUD_ARCHIVE_ROLE_URL", "AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE",
			`"audience":"sts.amazonaws.com"`, `"port":9000`, `"port":9001`,
		}},
		"Pod Identity": {
			podIdentity, "s3", []string{"serviceAccountName", "TAUD_ARCHIVE_ROLE_URL", "169.254.170.23/32"},
		},
		"no archive":        {webIdentity, "", []string{"serviceAccountName"}},
		"another namespace": {"other-" + webIdentity, "s3", []string{"serviceAccountName"}},
	} {
		s, network := granted(t, test.roles)
		td := liveModel(t)
		td.Spec.Ledger.Archive.SecretRef.Name = test.archive
		agent, err := desired.Render(td, s, tauSpecs, "")
		if err != nil {
			t.Fatal(err)
		}
		policy := desired.BuildNetworkPolicy(td, agent.Addresses(), network, nil)
		if diff := cmp.Diff(test.want, signsOfARole(t, agent.Template.Apply, policy)); diff != "" {
			t.Errorf("%s: the daemon (-want +got):\n%s", name, diff)
		}
		if found := signsOfARole(t, agent.Strategy, desired.BuildProofJob(td, &s, &proof.Request{})); found != nil {
			t.Errorf("%s: expected no role in the strategy's pod and the proof Job, found %q", name, found)
		}
	}
}

func TestOnlyPodIdentityRestrictsAPodWithoutSecrets(t *testing.T) {
	td := configtest.Resource(`
metadata: {name: eth, namespace: trading}
spec: {economics: {tradeQuantity: "1"}, engine: {type: Both, tau: {image: "mine:1"}}}
`)
	s, _ := granted(t, webIdentity)
	if err := new(desired.Allowed).Check(td, &s); err != nil {
		t.Errorf("expected no restriction of a pod that gets no token, found %v", err)
	}
	s, _ = granted(t, podIdentity)
	if err := new(desired.Allowed).Check(td, &s); !strings.Contains(fmt.Sprint(err), "allowed-tau-images") {
		t.Errorf("expected an editor's Tau binary to be refused, found %v", err)
	}
	td.Spec.Pod.Env = []v1alpha1.EnvVar{{Name: "AWS_REGION", Value: "evil.test/"}}
	_, err := desired.Render(td, s, tauSpecs, "")
	if !strings.Contains(fmt.Sprint(err), "spec.pod.env: expected none") {
		t.Errorf("expected an editor's variable to be refused, found %v", err)
	}
}

func TestArchiveRolesRefuseAMalformedGrant(t *testing.T) {
	for text, want := range map[string]string{
		`a: {roleARN: x}`:                                            "a.url: expected s3://",
		`a: {url: "http://minio:9000/ledgers"}`:                      "a.url: expected s3://",
		`a: {url: "https://user@host/ledgers"}`:                      "a.url: expected s3://",
		`a: {url: "s3://"}`:                                          "a.url: expected s3://",
		`a: {url: "s3://ledgers", role: x}`:                          `unknown field "role"`,
		`"*": {url: "s3://ledgers"}`:                                 "expected the name of a namespace",
		`a: {url: "s3://ledgers", stsURL: "https://sts"}`:            "a.stsURL: expected",
		`a: {url: "s3://ledgers", stsURL: "http://sts", roleARN: x}`: "a.stsURL: expected",
	} {
		err := new(desired.ArchiveRoles).Add(text, &desired.ExtraRules{})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: expected an error with %q, found %v", text, want, err)
		}
	}
}
