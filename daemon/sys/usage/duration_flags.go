package usage

import (
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/taudaemon/taudaemon/daemon/sys/span"
)

// acceptDays lets each duration flag of c take days, as a manifest does.
func acceptDays(c *cobra.Command) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() != "duration" {
			return
		}
		f.Value = withDays{f.Value}
		if f.DefValue == "0s" {
			f.DefValue = "0" // The help omits only this zero for a type that pflag does not know.
		}
	})
}

type withDays struct{ pflag.Value }

func (d withDays) Set(text string) error {
	if ms, ok := span.Parse(text); ok {
		text = strconv.FormatInt(ms, 10) + "ms"
	}
	return d.Value.Set(text)
}
