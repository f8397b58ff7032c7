package command

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestFullDiskStillTakesRequestsLong(t *testing.T) {
	tier.Long(t)
	for name, options := range map[string]string{"no inode": "nr_inodes=20", "no block": "size=64k"} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := unix.Mount("tmpfs", dir, "tmpfs", 0, options); err != nil {
				tier.Missing(t, "the right to mount a tmpfs: %v", err)
			}
			t.Cleanup(func() {
				if err := unix.Unmount(dir, 0); err != nil {
					t.Error(err)
				}
			})
			i := open(t, dir)
			for n := 0; os.WriteFile(filepath.Join(dir, fmt.Sprint(n)), []byte("x"), 0o600) == nil; {
				n++
			}
			for range 2 * spares {
				g := give(t, dir, Request{Control: controlcmd.Flatten})
				requests := pending(t, i)
				if len(requests) != 1 || requests[0].Control != controlcmd.Flatten {
					t.Fatalf("expected the flatten, found %+v", requests)
				}
				want := Response{Done: true, Text: "sold"}
				if err := i.Done(requests[0], want); err != nil {
					t.Fatal(err)
				}
				if got, err := g.Wait(t.Context()); err != nil || got != want {
					t.Fatalf("expected %+v, found %+v, %v", want, got, err)
				}
			}
		})
	}
}
