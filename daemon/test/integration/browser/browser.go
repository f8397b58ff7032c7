package browser

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// ErrNotInstalled means that no browser was found.
var ErrNotInstalled = errors.New("expected chromium or google-chrome, found neither: on Debian, " +
	"apt-get install chromium")

// Browser is a running Chromium with one tab, or a further window of it.
type Browser struct {
	// Ratio is the pixel ratio of the pages that Open loads from now on. Zero means 1.
	Ratio float64

	tab context.Context // chromedp identifies a tab by its context

	mu       sync.Mutex
	problems []string
}

// Start starts a Chromium, which runs until Close or until ctx is done.
func Start(ctx context.Context) (*Browser, error) {
	b := &Browser{}
	tab, cancel := chromedp.NewContext(ctx, chromedp.WithListener(b.record),
		chromedp.WithAllocatorOptions(chromedp.DisableGPU, chromedp.Flag("hide-scrollbars", true)))
	if err := chromedp.Do(tab); err != nil {
		cancel()
		if errors.Is(err, exec.ErrNotFound) {
			return nil, ErrNotInstalled
		}
		return nil, err
	}
	b.tab = tab
	return b, nil
}

// NewWindow opens another visible window, which shares the browser's connections and storage.
func (b *Browser) NewWindow() (*Browser, error) {
	w := &Browser{Ratio: b.Ratio}
	tab, cancel := chromedp.NewContext(b.tab, chromedp.WithListener(w.record), chromedp.WithNewWindow(true))
	if err := chromedp.Do(tab); err != nil {
		cancel()
		return nil, err
	}
	w.tab = tab
	return w, nil
}

// SetZone sets the time zone of the pages, such as Europe/Berlin.
func (b *Browser) SetZone(name string) error {
	_, err := chromedp.Call(b.tab, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: name})
	return err
}

// BeforeEachPage runs JavaScript in each page that Open loads from now on, before the page's own.
func (b *Browser) BeforeEachPage(script string) error {
	_, err := chromedp.Call(b.tab, page.AddScriptToEvaluateOnNewDocument,
		page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
	return err
}

// Close closes a further window, or stops the browser and removes its profile.
func (b *Browser) Close() error { return chromedp.Cancel(b.tab) }

func (b *Browser) record(event any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch e := event.(type) {
	case *log.EventEntryAdded:
		b.problems = append(b.problems, e.Entry.Text)
	case *runtime.EventExceptionThrown:
		b.problems = append(b.problems, (&chromedp.ExceptionError{ExceptionDetails: e.ExceptionDetails}).Error())
	}
}

// Problems returns the uncaught exceptions so far, and what the browser logged, such as violations
// of the content security policy.
func (b *Browser) Problems() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.problems)
}

// Open loads a URL in a viewport of that size, with a light or a dark color scheme.
func (b *Browser) Open(url string, width, height int64, dark bool) error {
	scheme := &emulation.MediaFeature{Name: "prefers-color-scheme", Value: "light"}
	if dark {
		scheme.Value = "dark"
	}
	media := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{scheme}}
	if _, err := chromedp.Call(b.tab, emulation.SetEmulatedMedia, media); err != nil {
		return err
	}
	viewport := chromedp.EmulateViewport(width, height, chromedp.EmulateScale(max(b.Ratio, 1)))
	return chromedp.Do(b.tab, viewport, chromedp.Navigate(url))
}

// Eval runs JavaScript in the page.
func (b *Browser) Eval(script string) error {
	return chromedp.Do(b.tab, chromedp.Evaluate[chromedp.Void](script))
}

// Await runs JavaScript that returns a promise of a string, and returns that.
func (b *Browser) Await(script string) (string, error) {
	keep := `window.awaited = null; void (` + script + `).then(String, String).then(v => window.awaited = [v])`
	if err := b.Eval(keep); err != nil {
		return "", err
	}
	if err := b.Until(`window.awaited`); err != nil {
		return "", err
	}
	return chromedp.Run(b.tab, chromedp.Evaluate[string](`window.awaited[0]`))
}

// Until waits until a JavaScript expression is truthy, or the context of Start is done.
func (b *Browser) Until(expression string) error {
	if err := chromedp.Do(b.tab, chromedp.Poll[chromedp.Void](expression, chromedp.WithPollingTimeout(0))); err != nil {
		return fmt.Errorf("wait for %s: %w; the browser logged %q", expression, err, b.Problems())
	}
	return nil
}

// Press presses keys, which are characters or constants of chromedp's package kb.
func (b *Browser) Press(keys string) error { return chromedp.Do(b.tab, chromedp.KeyEvent(keys)) }

// Drag drags the mouse across an element, between two shares of its width.
func (b *Browser) Drag(selector string, from, to float64) error {
	box, err := chromedp.Run(b.tab, chromedp.Evaluate[struct{ X, Y, Width, Height float64 }](
		fmt.Sprintf(`{ const e = document.querySelector(%q); e.scrollIntoView(); e.getBoundingClientRect().toJSON() }`,
			selector)))
	if err != nil {
		return err
	}
	x0 := box.X + from*box.Width
	x1 := box.X + to*box.Width
	y := box.Y + box.Height/2
	return chromedp.Do(b.tab,
		chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, x0, y),
		chromedp.MouseEvent(input.DispatchMouseEventTypeMousePressed, x0, y, chromedp.ButtonLeft),
		chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, x1, y, chromedp.ButtonLeft),
		chromedp.MouseEvent(input.DispatchMouseEventTypeMouseReleased, x1, y, chromedp.ButtonLeft))
}

// Screenshot writes the whole page to a file, in the format of its extension: png, or webp, which
// chromedp.FullScreenshot lacks.
func (b *Browser) Screenshot(file string) error { return b.capture(file, true) }

// ViewportScreenshot is Screenshot for the visible part of a page that is too long for a picture.
func (b *Browser) ViewportScreenshot(file string) error { return b.capture(file, false) }

func (b *Browser) capture(file string, whole bool) error {
	shot, err := chromedp.Call(b.tab, page.CaptureScreenshot, page.CaptureScreenshotParams{
		Format:  page.CaptureScreenshotFormat(strings.TrimPrefix(filepath.Ext(file), ".")),
		Quality: new(int64(80)), CaptureBeyondViewport: &whole,
	})
	if err != nil {
		return err
	}
	return os.WriteFile(file, shot.Data, 0o600)
}
