package main

import (
	"bytes"
	"os"
	"strings"
	"syscall"
	"testing"
)

func TestSignalEndsACommandThatWaitsForInput(t *testing.T) {
	for _, signal := range []os.Signal{os.Interrupt, syscall.SIGTERM} {
		t.Run(signal.String(), func(t *testing.T) {
			t.Parallel()
			var stderr strings.Builder
			c := taud(t, "ledger", "verify", "../../internal/loop/testdata/rules-25", "--checkpoint", "-")
			c.Stderr = &stderr
			in, err := c.StdinPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := c.Start(); err != nil {
				t.Fatal(err)
			}
			// More than a pipe holds, so the write returns only once the command is reading.
			if _, err := in.Write(bytes.Repeat([]byte("\n"), 100_000)); err != nil {
				t.Fatal(err, stderr.String())
			}
			if err := c.Process.Signal(signal); err != nil {
				t.Fatal(err)
			}
			_ = c.Wait() // The exit code is compared below.
			code := c.ProcessState.ExitCode()
			if code != exitUnsaid || !strings.Contains(stderr.String(), "interrupted, without a result") {
				t.Errorf("want exit code 2 and the word interrupted, got %d and %q", code, stderr.String())
			}
		})
	}
}
