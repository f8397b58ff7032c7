package host_test

import (
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// sudo stands in for that program, which a minimal system lacks.
const sudo = `export PATH=/usr/local/bin:/usr/bin:/usr/sbin
sudo() { if [ "$1" = -u ]; then setpriv --reuid "$2" --regid "$(id -g "$2")" --clear-groups "${@:3}"; else "$@"; fi; }
`

// bootSystemd starts this machine's systemd in a container that has only the machine's /usr, and returns a
// shell in it. That shell begins in a folder with bin/taud and config/host.
func bootSystemd(t *testing.T) shell {
	outside := newShell(t)
	outside.run(`mkdir config && cp -r "$ROOT/config/host" config`)
	log, err := os.Create(os.Getenv("WORK") + "/boot.log")
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	boot := exec.Command(tier.Program(t, "systemd-nspawn"), "--quiet", "--directory=/", "--volatile=yes",
		"--machine=taudaemon-test-"+strconv.Itoa(os.Getpid()), "--register=no", "--keep-unit", "--private-network",
		"--console=pipe", "--tmpfs=/usr/local/bin", "--bind-ro="+os.Getenv("WORK")+":/repository",
		"--system-call-filter=seccomp landlock_create_ruleset landlock_add_rule landlock_restrict_self",
		"--boot", "--", "systemd.unit=basic.target", "systemd.firstboot=off",
		"systemd.mask=systemd-networkd-wait-online.service")
	boot.Stdout = log
	boot.Stderr = log
	boot.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := boot.Start(); err != nil {
		t.Fatal(err)
	}
	findInit := "pgrep --exact systemd --parent " + strconv.Itoa(boot.Process.Pid)
	t.Cleanup(func() {
		outside.try("kill -KILL $(" + findInit + ")")
		defer time.AfterFunc(30*time.Second, func() { boot.Process.Kill() }).Stop()
		boot.Wait()
	})
	outside.await(findInit+" || cat boot.log", `^\d+$`)
	inside := shell{
		t: t, enter: []string{"nsenter", "--all", "--target", outside.run(findInit)}, prelude: sudo + "cd /repository",
	}
	inside.await("systemctl is-active basic.target", `^active$`)
	return inside
}

func TestUnitUnderSystemd(t *testing.T) {
	s := bootSystemd(t)
	s.run(`mkdir -p /srv && cp -r agent /srv/taud`)
	s.run(printed(t, "systemctl enable"))
	s.prelude += "\ncd /srv/taud"
	const status = "sudo -u taud taud status"
	const show = "systemctl show taud@agent --value --property "
	s.await(status+" || journalctl --unit taud@agent", holds)
	s.run(printed(t, "journalctl"))
	first := s.run(show + "MainPID")

	// The machine's cgroups may not let a container limit memory, so the test sends the kernel's signal itself.
	s.run(`pkill -KILL --full always_long.p[y] --uid taud`)
	s.await("journalctl --unit taud@agent", "ran out of memory")
	s.await(show+"OOMPolicy", "^continue$")

	// systemd has had two signs of life from the first process.
	s.await(show+"WatchdogTimestampMonotonic", `^[1-9]`)
	s.await("test $("+show+"WatchdogTimestampMonotonic) -gt "+s.run(show+"WatchdogTimestampMonotonic")+" && echo later",
		"later")
	if now := s.run(show + "MainPID"); now != first {
		t.Fatalf("want the process %s to go on, got %s", first, now)
	}
	s.run("kill -STOP " + first)
	s.await("journalctl --unit taud@agent", "(?s)Watchdog timeout.*Scheduled restart")
	s.await(status, holds)

	s.run("systemctl stop taud@agent")
	if out, err := s.try("timeout 20 taud run"); err == nil || !strings.Contains(out, "with sudo -u taud") {
		t.Errorf("want root to be refused, got %v and %s", err, out)
	}
	if owned := s.run("find data -user root"); owned != "" {
		t.Errorf("want no files of root, got %s", owned)
	}

	// An older release let root do this. The message has the command that repairs it.
	s.run("chown -R root data/eth && chmod 700 data/eth")
	out, _ := s.try("sudo -u taud timeout 20 taud run")
	_, remedy, found := strings.Cut(out, "or run: ")
	if !found {
		t.Fatalf("want a remedy, got %s", out)
	}
	s.run(remedy + "\nsystemctl start taud@agent")
	s.await(status, holds)
	if trades := s.run("sudo -u taud taud trades"); strings.Contains(strings.ToLower(trades), "sell") {
		t.Errorf("want no sale, got\n%s", trades)
	}
}
