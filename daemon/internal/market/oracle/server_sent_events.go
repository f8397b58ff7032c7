package oracle

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

// events reads server-sent events (the event stream of the HTML standard) and calls each with the
// data of every event. It returns why it ended: the stream's end, an event of more than
// MaxDocumentBytes, or what each returned.
//
// Following the standard, it skips comments and the fields event, id and retry. It joins several
// data lines of an event by line feeds. It drops an event that is incomplete at the end of the
// stream.
func events(r io.Reader, each func(data []byte) *remote.Failure) *remote.Failure {
	lines := bufio.NewScanner(r)
	lines.Buffer(make([]byte, 0, 4096), remote.MaxDocumentBytes)
	lines.Split(scanLines)
	var data []byte
	some := false
	for lines.Scan() {
		line := lines.Bytes()
		if len(line) == 0 {
			if some {
				if failure := each(data); failure != nil {
					return failure
				}
			}
			data = data[:0]
			some = false
			continue
		}
		name, value, _ := bytes.Cut(line, []byte{':'})
		if string(name) != "data" {
			continue
		}
		if some {
			data = append(data, '\n')
		}
		data = append(data, bytes.TrimPrefix(value, []byte{' '})...)
		some = true
		if len(data) > remote.MaxDocumentBytes {
			return tooLong()
		}
	}
	switch err := lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return tooLong()
	case err != nil:
		return remote.Worded(err)
	}
	return &remote.Failure{Code: remote.Connect, Detail: "the server ended the stream", Passing: true}
}

func tooLong() *remote.Failure {
	return &remote.Failure{Code: remote.Size, Detail: fmt.Sprintf("an event exceeds %d bytes", remote.MaxDocumentBytes)}
}

// scanLines splits at CR LF, LF and CR, which all may end a line of an event stream. It waits for
// the byte after a CR, because a LF there belongs to the same line's end.
func scanLines(data []byte, atEOF bool) (advance int, token []byte, err error) {
	i := bytes.IndexAny(data, "\r\n")
	switch {
	case i < 0 && atEOF && len(data) > 0:
		return len(data), data, nil
	case i < 0:
		return 0, nil, nil
	case data[i] == '\n':
		return i + 1, data[:i], nil
	case i+1 < len(data) && data[i+1] == '\n':
		return i + 2, data[:i], nil
	case i+1 == len(data) && !atEOF:
		return 0, nil, nil // a LF may follow
	}
	return i + 1, data[:i], nil
}
