package task_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

func faulty() { panic("boom") }

func TestPanicArrivesWithTheStackInWhichItBegan(t *testing.T) {
	for name, run := range map[string]func(task.Handler){
		"Go": func(h task.Handler) { task.Go(task.Supervisor(task.WithSupervisor(t.Context(), h)), faulty) },
		"Async": func(h task.Handler) {
			future := task.Async(func() int {
				faulty()
				return 1
			})
			h(task.Catch(func() { future.Wait() }))
		},
		"Group": func(h task.Handler) {
			var g task.Group
			g.Go(faulty)
			g.Go(func() {})
			h(task.Catch(g.Wait))
		},
		"Group.OnPanic": func(h task.Handler) { (&task.Group{OnPanic: h}).Go(faulty) },
		"no supervisor": func(h task.Handler) {
			h(task.Catch(func() { task.Supervisor(t.Context())(task.Catch(faulty)) }))
		},
	} {
		caught := make(chan *task.PanicError, 1)
		run(func(p *task.PanicError) { caught <- p })
		if p := <-caught; p == nil || p.Value != "boom" || !strings.Contains(p.Stack, "faulty") {
			t.Errorf("%s: want the panic of faulty, got %#v", name, p)
		}
	}
}
