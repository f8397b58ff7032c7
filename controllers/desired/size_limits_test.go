package desired_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/specs"
)

func TestSourceMayReferenceAtMost32KeysOfItsSecret(t *testing.T) {
	render := func(inURL int) error {
		td := sample() // Its first source has one reference in a header.
		td.Spec.Oracle.Sources[0].HTTP.URL += "?" + strings.Repeat("$(token)", inURL)
		_, err := desired.Render(td, settings, specs.Bundled(), "")
		return err
	}
	if err := render(31); err != nil {
		t.Errorf("32 references: expected no error, found %v", err)
	}
	const want = "spec.oracle.sources[kraken]: may have at most 32 references of the form $(KEY), and has 33"
	if err := render(32); fmt.Sprint(err) != want {
		t.Errorf("33 references: expected the error %q, found %v", want, err)
	}
}

func TestConfigMapOfSpecsWithManyKeysGetsOneShortError(t *testing.T) {
	for keys, want := range map[int]string{
		64: "ConfigMap my-specs: key 0: expected kernel.tau",
		65: "ConfigMap my-specs: expected at most 64 keys, found 65",
	} {
		cm := own(map[string]string{})
		cm.BinaryData = map[string][]byte{"binary": nil}
		for i := range keys - 1 {
			cm.Data[fmt.Sprint(i)] = ""
		}
		if _, err := desired.ReplaceSpecs(specs.Bundled(), cm); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%d keys: expected an error with %q, found %.200v", keys, want, err)
		}
	}
}
