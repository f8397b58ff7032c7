package desired_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

func TestRequiredAntiAffinityMaySelectOnlyItsOwnNamespace(t *testing.T) {
	const (
		required  = "podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{}, {%s}]}"
		preferred = "podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{podAffinityTerm: {%s}}]}"
		attracted = "podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{%s}]}"
		named     = "namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}"
		matching  = "namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, %s}]}"
	)
	for _, c := range []struct {
		affinity, term string
		allowed        bool
	}{
		{required, "", true},
		{required, "namespaces: [trading]", true},
		{required, fmt.Sprintf(named, "trading"), true},
		{required, fmt.Sprintf(matching, "operator: In, values: [trading]"), true},
		{preferred, "namespaceSelector: {}", true},
		{attracted, "namespaceSelector: {}", true},

		{required, "namespaces: [trading, other]", false},
		{required, "namespaceSelector: {}", false},
		{required, "namespaces: [trading], namespaceSelector: {}", false},
		{required, "namespaces: [other], " + fmt.Sprintf(named, "trading"), false},
		{required, "namespaceSelector: {matchLabels: {team: trading}}", false},
		{required, fmt.Sprintf(named, "other"), false},
		{required, fmt.Sprintf(matching, "operator: In, values: [trading, other]"), false},
		{required, fmt.Sprintf(matching, "operator: NotIn, values: [trading]"), false},
		{required, fmt.Sprintf(matching, "operator: Unknown"), false},
	} {
		td := sample()
		affinity := fmt.Sprintf(c.affinity, c.term)
		if err := yaml.UnmarshalStrict([]byte(affinity), &td.Spec.Pod.Affinity); err != nil {
			t.Fatal(err)
		}
		err := new(desired.Allowed).Check(td, &settings)
		refused := strings.Contains(fmt.Sprint(err), "IgnoredDuringExecution[1] is not allowed")
		if refused == c.allowed {
			t.Errorf("%s: expected it to be allowed: %t, found the error %v", affinity, c.allowed, err)
		}
	}
}
