package logging

import (
	"cmp"
	"fmt"
	"io"
	"log"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
)

// New returns a logger that writes messages at or above level to w, with one Write per line.
func New(w io.Writer, level slog.Leveler) logr.Logger {
	replace := func(groups []string, a slog.Attr) slog.Attr {
		if a.Key == narratedKey {
			return slog.Attr{}
		}
		if len(groups) == 0 && a.Key == slog.TimeKey && a.Value.Kind() == slog.KindTime {
			a.Value = slog.StringValue(a.Value.Time().UTC().Format("2006-01-02T15:04:05.000Z"))
		}
		if l, isLevel := a.Value.Any().(slog.Level); isLevel {
			a.Value = slog.StringValue(levelName(l))
		}
		return readableDuration(a)
	}
	return logr.FromSlogHandler(slog.NewJSONHandler(w, &slog.HandlerOptions{Level: level, ReplaceAttr: replace}))
}

// levelName names all of logr's verbose levels DEBUG. slog would print V(1) as DEBUG+3, which no log
// collector knows.
func levelName(l slog.Level) string {
	if l < slog.LevelInfo {
		l = slog.LevelDebug
	}
	return l.String()
}

// readableDuration rounds a duration and gives it a unit. slog's JSON would print nanoseconds.
func readableDuration(a slog.Attr) slog.Attr {
	if a.Value.Kind() == slog.KindDuration {
		a.Value = slog.StringValue(a.Value.Duration().Round(time.Microsecond).String())
	}
	return a
}

// Warn logs a warning. logr itself knows only information and errors.
func Warn(l logr.Logger, message string, keysAndValues ...any) {
	slog.New(logr.ToSlogHandler(l)).Warn(message, keysAndValues...)
}

// shareLog sets klog's logger only once. That logger is global, and must not change while client-go
// uses it.
var shareLog sync.Once

// SetDefault sends to l what libraries log through slog's default logger and through klog
// (client-go). For klog only the first call counts. SetDefault is global, so only main calls it.
func SetDefault(l logr.Logger) {
	slog.SetDefault(slog.New(logr.ToSlogHandler(l)))
	// Discard package log's output. net/http logs unsolicited server responses there, which may
	// echo a credential.
	log.SetOutput(io.Discard)
	shareLog.Do(func() { klog.SetLogger(l.WithName("kubernetes")) })
}

// ParseLevel returns the level of that name, in upper or lower case. The empty name is info.
func ParseLevel(name string) (slog.Level, error) {
	level, ok := levels[strings.ToLower(cmp.Or(name, "info"))]
	if !ok {
		return 0, fmt.Errorf("expected debug, info, warn or error, found %q", name)
	}
	return level, nil
}

var levels = map[string]slog.Level{
	"debug": slog.LevelDebug,
	"info":  slog.LevelInfo,
	"warn":  slog.LevelWarn,
	"error": slog.LevelError,
}
