package interrupt_test

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
)

const (
	envCommand = "INTERRUPT_TEST_COMMAND"
	exitCode   = 7
)

func TestMain(m *testing.M) {
	if name := os.Getenv(envCommand); name != "" {
		runCommand(name)
		return
	}
	os.Exit(m.Run())
}

// runCommand is the child process. It prints a line when it is ready for the signal.
func runCommand(name string) {
	ctx, stop := interrupt.Context(exitCode)
	defer stop()
	interrupt.Remove("complete")()
	defer interrupt.Remove("partial")()
	done := func() {}
	finishes := strings.HasPrefix(name, "finishes")
	if finishes {
		done = interrupt.Postpone()
	}
	fmt.Println("ready")
	if name == "writes" {
		<-ctx.Done()
		for i := 0; ; i++ {
			_ = os.WriteFile(fmt.Sprint("partial/", i%500), nil, 0o600) // It fails once the folder is gone.
		}
	}
	if finishes {
		<-ctx.Done()
		time.Sleep(time.Second) // twice the grace period
		fmt.Println("finished")
	}
	if name == "finishes" {
		return
	}
	done()
	time.Sleep(time.Hour)
}

func TestSignalEndsACommand(t *testing.T) {
	type result struct {
		Code   int
		Output string
		Files  []string
	}
	for _, c := range []struct {
		name   string
		signal syscall.Signal
		want   result
	}{
		{"hangs", syscall.SIGINT, result{exitCode, "", []string{"complete"}}},
		{"hangs", syscall.SIGTERM, result{exitCode, "", []string{"complete"}}},
		{"writes", syscall.SIGINT, result{exitCode, "", []string{"complete"}}},
		{"finishes", syscall.SIGTERM, result{0, "finished\n", []string{"complete", "partial"}}},
		{"finishes, then hangs", syscall.SIGINT, result{exitCode, "finished\n", []string{"complete"}}},
	} {
		t.Run(c.name+" "+c.signal.String(), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			must(t, os.Mkdir(filepath.Join(dir, "complete"), 0o700))
			must(t, os.MkdirAll(filepath.Join(dir, "partial", "inner"), 0o700))
			self, err := os.Executable()
			must(t, err)
			child := exec.CommandContext(t.Context(), self)
			child.Dir = dir
			child.Env = append(os.Environ(), envCommand+"="+c.name)
			pipe, err := child.StdoutPipe()
			must(t, err)
			must(t, child.Start())
			out := bufio.NewReader(pipe)
			_, err = out.ReadString('\n')
			must(t, err)

			must(t, child.Process.Signal(c.signal))
			rest, err := io.ReadAll(out)
			must(t, err)
			_ = child.Wait() // The exit code is compared below.

			got := result{Code: child.ProcessState.ExitCode(), Output: string(rest)}
			entries, err := os.ReadDir(dir)
			must(t, err)
			for _, e := range entries {
				got.Files = append(got.Files, e.Name())
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
