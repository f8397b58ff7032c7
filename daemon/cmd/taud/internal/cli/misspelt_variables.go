package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
)

// variablePrefix begins the name of each flag's environment variable.
const variablePrefix = "TAUD_"

// misspeltVariables returns a warning for each variable in environ that is a typo of a known one. It
// is no error, because a variable must not keep an agent from guarding or selling its position.
func misspeltVariables(environ, known []string) (warnings []string) {
	// A longer or shorter name, such as TAUD_LISTEN_PORT of a Kubernetes Service, is no typo.
	const lengthTolerance = 2
	var flags []string
	for _, name := range known {
		flags = append(flags, strings.TrimPrefix(name, variablePrefix))
	}
	for _, entry := range environ {
		name, _, _ := strings.Cut(entry, "=")
		word, ours := strings.CutPrefix(strings.ToUpper(name), variablePrefix)
		if !ours || slices.Contains(known, name) {
			continue
		}
		meant := spelling.Closest(word, flags)
		if meant != "" && max(len(meant)-len(word), len(word)-len(meant)) <= lengthTolerance {
			warnings = append(warnings,
				fmt.Sprintf("the variable %s has no effect; did you mean %s%s?", name, variablePrefix, meant))
		}
	}
	return warnings
}
