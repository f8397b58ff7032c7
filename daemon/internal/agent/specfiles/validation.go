package specfiles

import (
	"errors"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/specs"
)

// Read reads the nine specs, and refuses what [contract.ID.CheckConfigured] refuses.
func (f *Set) Read() ([contract.Count]core.Spec, error) {
	set, err := f.readTexts()
	if err == nil {
		_, err = checkConfigured(set)
	}
	return set, err
}

// unreadOutputs returns a warning for each spec that has outputs without an effect.
func (f *Set) unreadOutputs() []string {
	set, _ := f.readTexts() // Read reports both errors.
	warnings, _ := checkConfigured(set)
	return warnings
}

func checkConfigured(set [contract.Count]core.Spec) (warnings []string, err error) {
	bundled := specs.Bundled()
	for id, spec := range set {
		if spec.Text == bundled[spec.Name] {
			continue
		}
		warning, refusal := contract.ID(id).CheckConfigured(spec.Name, spec.Text)
		if warning != "" {
			warnings = append(warnings, warning)
		}
		err = errors.Join(err, refusal)
	}
	return warnings, err
}
