package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// NoProgram wraps the argument validator accept, and rejects a strategy program given on the
// command line. The error shows the YAML to put in the manifest instead.
func NoProgram(accept cobra.PositionalArgs) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		var program []string
		script := slices.IndexFunc(args, func(arg string) bool { return strings.HasSuffix(arg, ".py") })
		switch dash := c.ArgsLenAtDash(); {
		case dash >= 0:
			program = args[dash:]
		case script >= 0:
			program = append([]string{"python3"}, args[script:]...)
		}
		if len(program) == 0 {
			return accept(c, args)
		}
		list, _ := json.Marshal(program) // strings never fail
		return fmt.Errorf("expected the strategy in the manifest, found a program on the command line; "+
			"write this in place of any other strategy, with paths that start at the manifest's folder:\n"+
			"spec:\n  strategy:\n    program:\n      command: %s", list)
	}
}
