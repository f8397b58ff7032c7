package usagetest

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/taudaemon/taudaemon/daemon/sys/usage"
)

// RepeatFlags gives each flag of each command two values. The flag must keep both or refuse them.
// No command runs.
func RepeatFlags(t *testing.T, newRoot func() *cobra.Command) {
	t.Helper()
	usage.Walk(newRoot(), func(c *cobra.Command) {
		if !c.HasParent() {
			return
		}
		path := strings.Fields(strings.TrimPrefix(c.CommandPath(), c.Root().CommandPath()))
		repeat := func(f *pflag.Flag) {
			if err := repeatFlag(t, newRoot(), path, f); err != nil {
				t.Errorf("%s --%s: %v", c.CommandPath(), f.Name, err)
			}
		}
		c.LocalFlags().VisitAll(repeat)
		c.InheritedFlags().VisitAll(repeat)
	})
}

func repeatFlag(t *testing.T, root *cobra.Command, path []string, f *pflag.Flag) error {
	t.Helper()
	c, _, err := root.Find(path)
	if err != nil {
		return err
	}
	c.Args = func(*cobra.Command, []string) error { return io.EOF } // ends the command after the flags
	root.SetOut(io.Discard)
	second := "--" + f.Name
	if f.Shorthand != "" {
		second = "-" + f.Shorthand
	}
	err = usage.Execute(t.Context(), root, slices.Concat(path, []string{"--" + f.Name + "=0", second + "=1"}))
	if list, ok := c.Flag(f.Name).Value.(pflag.SliceValue); ok {
		if got := list.GetSlice(); !slices.Equal(got, []string{"0", "1"}) {
			return fmt.Errorf("want the values 0 and 1, got %q", got)
		}
		return nil
	}
	if got := fmt.Sprint(err); !strings.Contains(got, "takes one value") {
		return fmt.Errorf("want the second value refused, got %s", got)
	}
	return nil
}
