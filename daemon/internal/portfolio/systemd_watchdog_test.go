package portfolio

import (
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestWatchdogIsSilentWhileAnyAgentHangs(t *testing.T) {
	dir, err := os.MkdirTemp("", "sd") // The path of a socket must be short.
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	socket, err := net.ListenPacket("unixgram", filepath.Join(dir, "notify"))
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	t.Setenv("NOTIFY_SOCKET", socket.LocalAddr().String())
	t.Setenv("WATCHDOG_USEC", "40000")
	t.Setenv("WATCHDOG_PID", "")
	receive := func(within time.Duration) string {
		buffer := make([]byte, 64)
		socket.SetReadDeadline(time.Now().Add(within))
		n, _, _ := socket.ReadFrom(buffer)
		return string(buffer[:n])
	}

	var w watchdog
	w.note(false, true)
	w.note(false, true)
	w.note(true, true)
	w.note(true, false)
	defer w.start()()
	if got := receive(100 * time.Millisecond); got != "" {
		t.Errorf("want no message while an agent hangs, got %q", got)
	}
	w.note(true, false)
	if got := receive(30 * time.Second); got != "WATCHDOG=1" {
		t.Errorf("want WATCHDOG=1 once no agent hangs, got %q", got)
	}
}
