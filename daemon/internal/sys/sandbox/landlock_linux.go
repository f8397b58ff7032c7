//go:build amd64 || arm64

package sandbox

import (
	"fmt"
	"math"
	"os"

	"github.com/landlock-lsm/go-landlock/landlock"
	ll "github.com/landlock-lsm/go-landlock/landlock/syscall"
	"golang.org/x/sys/unix"
)

const (
	reads = ll.AccessFSExecute | ll.AccessFSReadFile | ll.AccessFSReadDir
	// ofFiles are the rights that a rule on a single file may have.
	ofFiles = ll.AccessFSExecute | ll.AccessFSReadFile | ll.AccessFSWriteFile | ll.AccessFSTruncate
)

// versions holds what each version of Landlock restricts, from version 1 on. Never use BestEffort,
// which succeeds on a kernel that restricts nothing.
var versions = []landlock.Config{landlock.V1, landlock.V2, landlock.V3, landlock.V4, landlock.V5, landlock.V6}

// landlockVersion returns the kernel's Landlock ABI, or 0 without one.
func landlockVersion() int {
	version, err := ll.LandlockGetABIVersion()
	if err != nil {
		return 0
	}
	// The library refuses to scope signals on early Linux 6.12 to 6.14, which have a bug there. The
	// seccomp filter then restricts them, as on older kernels.
	const signalsFixed = 1 << 1
	if errata, err := ll.LandlockGetErrata(); err != nil || errata&signalsFixed == 0 {
		return min(version, sinceSignals-1)
	}
	return version
}

// confine sandboxes the calling thread, and the program that it executes. Only the child process of
// Start may call it, never the daemon.
func confine(r Rules, version int) error {
	if err := restrictThread(r, version); err != nil {
		return err
	}
	if err := dropCapabilities(); err != nil {
		return fmt.Errorf("dropping capabilities: %w", err)
	}
	if err := filterCalls(r, version); err != nil {
		return fmt.Errorf("applying the seccomp filter: %w", err)
	}
	return nil
}

// restrictThread applies Landlock to the calling thread, which is the only one that survives exec.
// Config.Restrict would also reach the other threads. On older kernels it signals them for that, and
// with cgo it adds a rule for /proc, so tests on a new kernel would not cover what users run.
func restrictThread(r Rules, version int) error {
	config := versions[min(version, len(versions))-1]
	rules := fileRules(r, config.HandledAccessFS)
	if r.Network && config.HandledAccessNet != 0 {
		rules = append(rules, permitPorts(r.ExceptPort))
	}
	fd, flags, err := config.NewRulesetFD(rules...)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(fd) }()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("setting no_new_privs: %w", err)
	}
	if err := ll.LandlockRestrictSelf(fd, flags); err != nil {
		return fmt.Errorf("applying the ruleset: %w", err)
	}
	return nil
}

// fileRules returns the rules for the paths in r. all holds the rights that Landlock restricts.
func fileRules(r Rules, all landlock.AccessFSSet) []landlock.Rule {
	rules := []landlock.Rule{permit("/dev/null", reads|ll.AccessFSWriteFile)}
	for _, path := range r.Read {
		rules = append(rules, permit(path, reads))
	}
	for _, path := range r.Write {
		const denied = ll.AccessFSMakeSym | ll.AccessFSMakeChar | ll.AccessFSMakeBlock
		rules = append(rules, permit(path, all&^denied))
	}
	return rules
}

// metadataPort is where the clouds' metadata services give out the credentials of the machine's role.
const metadataPort = 80

// permitPorts grants access to every TCP port but metadataPort and except, which may be 0 for none.
// Landlock has neither ranges nor deny rules.
func permitPorts(except uint16) landlock.Rule {
	rules := make([]landlock.Rule, 0, 2*math.MaxUint16)
	for number := range math.MaxUint16 + 1 {
		if port := uint16(number); port == 0 || port != except && port != metadataPort {
			rules = append(rules, landlock.BindTCP(port), landlock.ConnectTCP(port))
		}
	}
	return landlock.CompositeRule(rules...)
}

// permit grants access to a file, or to a directory tree.
func permit(path string, access landlock.AccessFSSet) landlock.Rule {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		access &= ofFiles
	}
	return landlock.PathAccess(access, path).IgnoreIfMissing()
}

// dropCapabilities drops all capabilities except CAP_DAC_OVERRIDE, whose file access Landlock still
// limits. Under no_new_privs, exec can't regain them.
func dropCapabilities() error {
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var sets [2]unix.CapUserData
	if err := unix.Capget(&header, &sets[0]); err != nil {
		return err
	}
	kept := sets[0].Effective & (1 << unix.CAP_DAC_OVERRIDE)
	sets = [2]unix.CapUserData{{Effective: kept, Permitted: kept}}
	return unix.Capset(&header, &sets[0])
}
