package agent

import (
	"bufio"
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

func TestPageOfAPodShowsThatItsConfigurationIsWrong(t *testing.T) {
	d := alone(&daemon{load: loader(t.TempDir()), bootID: "boot", platform: inPod{uid: "pod"}})
	if err := listenOnAnyPort(t, d); err != nil {
		t.Fatal(err)
	}
	defer d.stopBackground()
	const why = "tick.interval: expected a duration"
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- d.end(ctx, nil, &loop.HaltError{Reason: fault.HaltInvalidConfig, Err: errors.New(why)})
	}()
	defer func() { stop(); <-ended }()
	waitFor(t, "the halt", func() bool { return d.server.Status().Report != nil })

	for path, expected := range map[string]string{
		"/": "<!DOCTYPE html>", "/events": `a setting or a Secret is wrong","text":"` + why,
	} {
		response, err := http.Get("http://" + d.server.Addr().String() + path)
		if err != nil {
			t.Fatal(err)
		}
		line, err := bufio.NewReader(response.Body).ReadString('\n')
		response.Body.Close()
		if err != nil || !strings.Contains(line, expected) {
			t.Errorf("%s: expected %q, found %s, %q, %v", path, expected, response.Status, line, err)
		}
	}

	response, err := http.Post("http://"+d.server.Addr().String()+"/control", "application/json", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	line, err := bufio.NewReader(response.Body).ReadString('\n')
	if want := "page is read-only"; err != nil || !strings.Contains(line, want) {
		t.Errorf("/control: want %q, got %s, %q, %v", want, response.Status, line, err)
	}
}
