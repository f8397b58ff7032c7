package logging

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// NewText is New for a terminal. A message or value can neither control the terminal nor forge a
// line. A line looks like this:
//
//	2026-01-02 15:04:05Z WARN  quarantined  reason=MaxDrawdown tick=12
func NewText(w io.Writer, level slog.Leveler) logr.Logger {
	out := &textOutput{w: w}
	return logr.FromSlogHandler(textHandler{slog.NewTextHandler(&out.attrs, &slog.HandlerOptions{
		Level:       level,
		ReplaceAttr: onlyAttrs,
	}), out})
}

// onlyAttrs drops what textHandler writes itself.
func onlyAttrs(_ []string, a slog.Attr) slog.Attr {
	_, isLevel := a.Value.Any().(slog.Level)
	isMessage := a.Key == slog.MessageKey && a.Value.String() == ""
	if isLevel || isMessage {
		return slog.Attr{}
	}
	return readableDuration(a)
}

// textHandler writes the time, the level and the message. The embedded handler formats the rest.
type textHandler struct {
	slog.Handler
	out *textOutput
}

// textOutput is shared by a handler and all that are derived from it.
type textOutput struct {
	mu    sync.Mutex
	attrs bytes.Buffer
	w     io.Writer
}

func (h textHandler) Handle(ctx context.Context, r slog.Record) error {
	head := fmt.Sprintf("%s %-5s %s", r.Time.UTC().Format("2006-01-02 15:04:05Z"), levelName(r.Level), r.Message)
	attrs := slog.Record{Level: r.Level}
	r.Attrs(func(a slog.Attr) bool {
		attrs.AddAttrs(a)
		return true
	})
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	h.out.attrs.Reset()
	if err := h.Handler.Handle(ctx, attrs); err != nil {
		return err
	}
	_, err := io.WriteString(h.out.w, terminal.Line(strings.TrimSpace(head+"  "+h.out.attrs.String()))+"\n")
	return err
}

func (h textHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return textHandler{h.Handler.WithAttrs(attrs), h.out}
}

func (h textHandler) WithGroup(name string) slog.Handler {
	return textHandler{h.Handler.WithGroup(name), h.out}
}
