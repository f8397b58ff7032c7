package usage

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// AliasOf is the key of a flag annotation that names the flag for which this one stands.
const AliasOf = "alias-of"

// checkRepeats refuses two different values for a flag that holds one, because pflag would drop the
// first: flatten --agent btc --agent eth would sell only eth. The same value may be repeated, as by
// a shell alias, since nothing is lost.
func checkRepeats(root *cobra.Command, args []string) (repeated error) {
	c, rest, _ := root.Find(args) // it fails only for a command without Args
	if c == root {
		return nil // help, shell completion or an unknown command
	}
	c.InitDefaultHelpFlag()
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.AddFlagSet(c.LocalFlags())
	flags.AddFlagSet(c.InheritedFlags())
	values := map[string]string{}
	// ParseAll sets no flag. Cobra meets any error in the syntax again, and reports it.
	_ = flags.ParseAll(rest, func(f *pflag.Flag, value string) error {
		if _, isList := f.Value.(pflag.SliceValue); isList {
			return nil
		}
		name := f.Name
		if alias := f.Annotations[AliasOf]; len(alias) > 0 {
			name = alias[0]
		}
		if first, seen := values[name]; seen && first != value {
			// The values stay out of the message, because one may be a token.
			repeated = fmt.Errorf("--%s takes one value, but was given different ones; "+
				"keep one, or run the command once for each", name)
		}
		values[name] = value
		return repeated
	})
	return repeated
}
