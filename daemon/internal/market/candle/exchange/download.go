package exchange

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

const (
	header = "time,open,high,low,close,volume\n"
	// maxAttempts is how many requests in a row may fail before a download gives up.
	maxAttempts = 6
)

// ErrUnreachable means that an exchange has not responded to the first request of a download.
var ErrUnreachable = errors.New("check the network")

// Download is a request for past candles.
type Download struct {
	// Dir is the folder of the file, which is named after the exchange, market and interval. So a
	// resumed download cannot mix them.
	Dir string
	// From and To bound the candles. To must not be in the future.
	From, To time.Time
	// Progress receives the share that is done, from 0 to 1, after each page.
	Progress func(done float64)
	// Waiting is called before a failed request is repeated.
	Waiting func(pause time.Duration, cause error)
}

// File describes a downloaded file.
type File struct {
	Path string
	// Count is the number of its candles, and Added of those that this download wrote.
	Count, Added int
	// First and Last are the open times of the oldest and the newest, in Unix milliseconds.
	First, Last int64
	// Notes report what the file lacks.
	Notes []string
}

// FileName returns the name of the file that Download writes, such as kraken-ETH-USD-5m.csv.
func (c *Client) FileName() string {
	return fmt.Sprintf("%s-%s-%s.csv",
		strings.ToLower(c.source.Exchange), strings.ReplaceAll(c.source.Market, "/", "-"), intervalName(c.step))
}

// Download writes closed candles to a CSV file, a page at a time. If the file exists, it continues
// after the last complete line. The result is valid with an error too.
func (c *Client) Download(ctx context.Context, d *Download) (file File, err error) {
	s := &c.source
	file.Path = filepath.Join(d.Dir, c.FileName())
	out, err := os.OpenFile(file.Path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return file, err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	if errors.Is(unix.Flock(int(out.Fd()), unix.LOCK_EX|unix.LOCK_NB), unix.EWOULDBLOCK) {
		return file, fmt.Errorf("%s: another download is writing it", file.Path)
	}
	if err := file.resume(out); err != nil {
		return file, err
	}
	defer func() {
		if file.Count == 0 {
			err = errors.Join(err, os.Remove(file.Path))
		}
	}()
	from := d.From.UnixMilli()
	resumed := file.Count > 0
	if resumed {
		if file.First >= from+c.step && !c.api.onlyLatest {
			file.Notes = append(file.Notes, "the file begins at "+timestamp(file.First)+
				", and a download only appends; for earlier candles, move it away")
		}
		from = file.Last + 1
	}
	first, err := c.copy(ctx, d, from, out, &file)
	switch {
	case err != nil:
		return file, fmt.Errorf("%s, %s: %w", s.Exchange, s.Symbol, err)
	case c.api.onlyLatest && (first >= from+c.step || file.Count == 0):
		file.Notes = append(file.Notes, fmt.Sprintf("%s serves only its latest %d candles, and none from %s; "+
			"for more, use another exchange or %[1]s's OHLCVT files", s.Exchange, c.api.page, timestamp(from)))
	case first >= from+c.step && !resumed:
		file.Notes = append(file.Notes, fmt.Sprintf("%s has no candles from %s until %s",
			s.Exchange, timestamp(from), timestamp(first)))
	}
	if file.Count == 0 {
		return file, fmt.Errorf("%s has no closed candles of %s from %s to %s",
			s.Exchange, s.Symbol, timestamp(from), timestamp(d.To.UnixMilli()))
	}
	return file, nil
}

// copy appends the candles from a time on to out, and repeats requests that may succeed later. It
// returns the open time of the first candle that it wrote, or 0.
func (c *Client) copy(ctx context.Context, d *Download, from int64, out io.Writer, file *File) (first int64, _ error) {
	begin := from
	to := d.To.UnixMilli()
	responded := false
	for attempt := 1; ; attempt++ {
		err := c.read(ctx, from, to, func(closed []candle.Candle, next int64) error {
			responded = true
			var lines []byte
			for i := range closed {
				lines = closed[i].AppendCSV(lines)
			}
			if _, err := out.Write(lines); err != nil {
				return err
			}
			for _, one := range closed {
				if file.Added++; file.Added == 1 {
					first = one.MS
				}
				file.count(one.MS)
			}
			if next > from {
				from = next
				attempt = 1
			}
			d.Progress(float64(from-begin) / float64(to+1-begin))
			return nil
		})
		failure := new(remote.Failure)
		if err != nil && ctx.Err() != nil {
			return first, ctx.Err()
		}
		// Without a first response the network is probably down, and the user should not wait for that.
		if errors.As(err, &failure) && !responded &&
			(failure.Code == remote.Connect || failure.Code == remote.Deadline) {
			return first, fmt.Errorf("%w; %w", err, ErrUnreachable)
		}
		responded = true
		if !errors.As(err, &failure) || attempt == maxAttempts ||
			!failure.Passing && failure.Code != remote.RateLimit && failure.Code != remote.Deadline {
			return first, err
		}
		pause := max(failure.After, time.Second<<(attempt-1))
		d.Waiting(pause, failure)
		if err := c.Sleep(ctx, pause); err != nil {
			return first, err
		}
	}
}

func (f *File) count(ms int64) {
	if f.Count++; f.Count == 1 {
		f.First = ms
	}
	f.Last = ms
}

// resume counts the candles in out, and removes a line that an interruption has left incomplete. It
// writes the header of an empty file, and changes no file that a download did not write.
func (f *File) resume(out *os.File) error {
	text, err := io.ReadAll(out)
	if err != nil {
		return err
	}
	if len(text) <= len(header) && strings.HasPrefix(header, string(text)) {
		_, err := out.WriteString(header[len(text):])
		return err
	}
	lines, ours := bytes.CutPrefix(text[:bytes.LastIndexByte(text, '\n')+1], []byte(header))
	for line := range bytes.Lines(lines) {
		field, _, _ := bytes.Cut(line, []byte(","))
		ms, err := strconv.ParseInt(string(field), 10, 64)
		ours = ours && err == nil && ms > f.Last
		f.count(ms)
	}
	if !ours {
		f.Count = 0
		return fmt.Errorf("%s: expected a file of an earlier download, found other content; move it away", f.Path)
	}
	return out.Truncate(int64(len(header) + len(lines)))
}
