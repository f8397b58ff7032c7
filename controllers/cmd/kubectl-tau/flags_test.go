package main

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/test/usagetest"
)

func TestFlagsNeverDropARepeatedValue(t *testing.T) {
	usagetest.RepeatFlags(t, func() *cobra.Command { return newRoot(&plugin{}) })
}
