package logging

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"log/slog"
	"strings"
	"sync"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// NewText is New for a terminal. A message or value can neither control the terminal nor forge a
// line. A logger's value "agent" precedes the message:
//
//	2026-01-02 15:04:05Z eth: Started. No position.
//	2026-01-02 15:04:08Z WARN eth: slow  source=a took=1.5s
func NewText(w io.Writer, level slog.Leveler) logr.Logger {
	out := &textOutput{w: w}
	attrs := slog.NewTextHandler(&out.attrs, &slog.HandlerOptions{Level: level, ReplaceAttr: onlyAttrs})
	return logr.FromSlogHandler(textHandler{Handler: attrs, out: out})
}

// narratedKey is the attribute that marks a logger from Narrated. It is never printed.
const narratedKey = "narrated"

// Narrated returns a logger for events that notify.NewNarrating puts into its own words. A terminal
// shows its lines only at level debug, unless they are warnings or errors.
func Narrated(l logr.Logger) logr.Logger { return l.WithValues(narratedKey, true) }

// Sentence is a log value that restates the whole log line for a trader. Above level debug, a
// terminal shows it in place of the message and the other values.
type Sentence string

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
	out      *textOutput
	narrated bool
	prefix   string
}

// textOutput is shared by a handler and all that are derived from it.
type textOutput struct {
	mu    sync.Mutex
	attrs bytes.Buffer
	w     io.Writer
}

func (h textHandler) Handle(ctx context.Context, r slog.Record) error {
	attrs := slog.Record{Level: r.Level}
	var sentence Sentence
	r.Attrs(func(a slog.Attr) bool {
		if s, ok := a.Value.Any().(Sentence); ok && !h.Enabled(ctx, slog.LevelDebug) {
			sentence = s
		}
		attrs.AddAttrs(a)
		return true
	})
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	h.out.attrs.Reset()
	if err := h.Handler.Handle(ctx, attrs); err != nil {
		return err
	}
	head := r.Time.UTC().Format("2006-01-02 15:04:05Z ")
	text := strings.TrimSpace(r.Message + "  " + h.out.attrs.String())
	if r.Level != slog.LevelInfo {
		head += levelName(r.Level) + " "
	} else if h.narrated && !h.Enabled(ctx, slog.LevelDebug) {
		return nil
	}
	_, err := io.WriteString(h.out.w, terminal.Line(head+h.prefix+cmp.Or(string(sentence), text))+"\n")
	return err
}

func (h textHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	for _, a := range attrs {
		switch a.Key {
		case "agent":
			h.prefix = a.Value.String() + ": "
		case narratedKey:
			h.narrated = true
		default:
			h.Handler = h.Handler.WithAttrs([]slog.Attr{a})
		}
	}
	return h
}

func (h textHandler) WithGroup(name string) slog.Handler {
	h.Handler = h.Handler.WithGroup(name)
	return h
}
