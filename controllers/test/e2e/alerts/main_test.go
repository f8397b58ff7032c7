//go:build linux

package alerts

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// ownMounts is the environment variable that says that this program has mounts of its own.
const ownMounts = "TAUDAEMON_TEST_OWN_MOUNTS"

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	flag.Parse()
	err := flag.Set("test.parallel", "32") // the tests mostly wait
	if tier.LongWanted() && os.Getenv(ownMounts) == "" {
		err = errors.Join(err, again())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "alerts:", err)
		os.Exit(1)
	}
	os.Exit(envtest.Run(m))
}

// again starts this program again, with mounts that nobody else sees and that end with it. A disk
// that the test fills is such a mount. again returns without an error if that is not allowed here.
func again() error {
	if allowed := exec.Command("unshare", "--mount", "true").Run() == nil; !allowed {
		return nil
	}
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	return syscall.Exec(unshare, append([]string{"unshare", "--mount", self}, os.Args[1:]...),
		append(os.Environ(), ownMounts+"=yes"))
}
