package terminal

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
)

const (
	// progressDelay is how long a command must have been silent before a bar appears.
	progressDelay = time.Second
	redrawPause   = 200 * time.Millisecond
	barWidth      = 30
)

// progressLine is the terminal's last line, which shows how far a command is. A [Writer] erases it
// before any other output, so there is one for the whole process.
var progressLine struct {
	sync.Mutex
	out io.Writer // nil unless the standard error is a terminal
	// drawAt is the earliest time of the next bar.
	drawAt time.Time
	drawn  bool
	// midLine is true if the last output did not end its line, as a question does not.
	midLine bool
}

type progressKey struct{}

// StartProgress returns a context in which [Progress] and [Doing] draw on stderr, if that is a terminal.
// stop erases what they have drawn.
func StartProgress(ctx context.Context, stderr io.Writer) (_ context.Context, stop func()) {
	file, ok := stderr.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return ctx, func() {}
	}
	progressLine.Lock()
	defer progressLine.Unlock()
	progressLine.out = file
	progressLine.drawAt = time.Now().Add(progressDelay)
	return context.WithValue(ctx, progressKey{}, true), func() { eraseProgress("\n") }
}

// WithoutProgress returns a context in which nothing is drawn, for work in the background or for a part
// of a larger job.
func WithoutProgress(ctx context.Context) context.Context {
	return context.WithValue(ctx, progressKey{}, false)
}

// ShowsProgress reports whether [Progress] and [Doing] draw in ctx.
func ShowsProgress(ctx context.Context) bool { return ctx.Value(progressKey{}) == true }

// Progress draws a bar that is filled by done of total, and then the note. It draws at most five times a
// second, and nothing for a quick command. Without a total, it draws only the note.
func Progress(ctx context.Context, done, total int64, note string) {
	if !ShowsProgress(ctx) {
		return
	}
	progressLine.Lock()
	defer progressLine.Unlock()
	now := time.Now()
	if now.Before(progressLine.drawAt) {
		return
	}
	progressLine.drawAt = now.Add(redrawPause)
	if total > 0 {
		done = min(max(done, 0), total)
		bar := strings.Repeat("=", int(barWidth*done/total))
		note = fmt.Sprintf("[%-*s] %3d %% %s", barWidth, bar, 100*done/total, note)
	}
	drawProgress(note)
}

// Doing shows at once the name of a step that may be long and can't measure its progress.
func Doing(ctx context.Context, step string) {
	if ShowsProgress(ctx) {
		progressLine.Lock()
		defer progressLine.Unlock()
		drawProgress(step + "...")
	}
}

// drawProgress replaces the line. The caller holds its lock.
func drawProgress(text string) {
	if !progressLine.midLine {
		progressLine.drawn = true
		fmt.Fprint(progressLine.out, "\r\x1b[K", fitted(Line(text), columns(progressLine.out)))
	}
}

// columns returns the present width of a terminal, or 0 if it is unknown.
func columns(out io.Writer) int {
	file, ok := out.(*os.File)
	if !ok {
		return 0
	}
	width, _, err := term.GetSize(int(file.Fd()))
	if err != nil {
		return 0
	}
	return width
}

// fitted cuts a text so that it leaves the last column free. A line that wraps could not be erased.
func fitted(text string, width int) string {
	if letters := []rune(text); width > 0 && len(letters) >= width {
		return string(letters[:width-1])
	}
	return text
}

// eraseProgress makes room for text, which is about to be printed.
func eraseProgress(text string) {
	progressLine.Lock()
	defer progressLine.Unlock()
	if progressLine.out == nil || text == "" {
		return
	}
	if progressLine.drawn {
		fmt.Fprint(progressLine.out, "\r\x1b[K")
	}
	progressLine.drawn = false
	progressLine.drawAt = time.Now().Add(progressDelay)
	progressLine.midLine = !strings.HasSuffix(text, "\n")
}

// isRegularFile reports whether out is a file on a disk, whose content never meets the progress line.
func isRegularFile(out io.Writer) bool {
	file, ok := out.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode().IsRegular()
}
