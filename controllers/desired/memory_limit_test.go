package desired_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestGoMemoryLimitFollowsTheContainersLimit(t *testing.T) {
	limit := func(memory string) v1alpha1.Resources {
		return v1alpha1.Resources{
			Limits: v1alpha1.ResourceList{corev1.ResourceMemory: v1alpha1.Quantity(memory)},
		}
	}
	for name, c := range map[string]struct {
		td        *v1alpha1.TauDaemon
		resources v1alpha1.Resources
		want      string
	}{
		"the default":                        {td: sample(), want: "64MiB"},
		"a higher limit":                     {sample(), limit("1Gi"), "512MiB"},
		"a lower limit":                      {sample(), limit("96Mi"), "48MiB"},
		"no limit":                           {sample(), limit("0"), ""},
		"the default with the binary":        {td: withBinary(), want: "64MiB"},
		"a higher limit with the binary":     {withBinary(), limit("2Gi"), "304MiB"},
		"less than the binary's usual share": {withBinary(), limit("1Gi"), "64MiB"},
	} {
		c.td.Spec.Pod.Resources = c.resources
		if got := variable(render(t, c.td), "GOMEMLIMIT"); got != c.want {
			t.Errorf("%s: expected GOMEMLIMIT %q, found %q", name, c.want, got)
		}
	}
}
