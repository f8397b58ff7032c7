package remote

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/coder/websocket"
)

// handshakeTimeout limits the opening of a WebSocket.
const handshakeTimeout = 10 * time.Second

// Socket is a WebSocket connection. It responds to pings while it is read. Its failures quote neither
// the URL nor the server. One goroutine may read while another writes.
type Socket struct {
	conn    *websocket.Conn
	limit   int64
	message bytes.Buffer
}

// Dial opens a WebSocket with client's proxy, root certificates and redirect policy. A message may
// have at most limit bytes.
func Dial(ctx context.Context, client *http.Client, address string, limit int64) (*Socket, *Failure) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	options := &websocket.DialOptions{HTTPClient: client, HTTPHeader: http.Header{"User-Agent": {"taud"}}}
	conn, response, err := websocket.Dial(ctx, address, options) //nolint:bodyclose // the library closes it
	switch {
	case err == nil:
		conn.SetReadLimit(limit)
		return &Socket{conn: conn, limit: limit}, nil
	case response == nil:
		return nil, Worded(err)
	}
	f := StatusFailure(response)
	f.Detail = "expected a WebSocket handshake, found status " + statusText(response.StatusCode)
	return nil, f
}

// Read returns the next message, which is valid until the next call. Close unblocks it. It takes no
// context, because watching one for each message costs an idle agent measurable CPU time.
func (s *Socket) Read() ([]byte, *Failure) {
	if s.message.Cap() > MaxDocumentBytes {
		s.message = bytes.Buffer{} // frees a book's snapshot
	}
	s.message.Reset()
	_, reader, err := s.conn.Reader(context.Background())
	if err == nil {
		_, err = s.message.ReadFrom(reader)
	}
	switch {
	case err == nil:
		return s.message.Bytes(), nil
	case errors.Is(err, websocket.ErrMessageTooBig):
		return nil, &Failure{Code: Size, Detail: fmt.Sprintf("a message exceeds %d bytes", s.limit)}
	}
	return nil, &Failure{Code: Connect, Detail: "the connection ended", Passing: true}
}

// Write sends text messages. A failure closes the connection, which Read then reports.
func (s *Socket) Write(ctx context.Context, messages ...string) {
	for _, m := range messages {
		if s.conn.Write(ctx, websocket.MessageText, []byte(m)) != nil {
			s.Close()
			return
		}
	}
}

// Close closes the connection without waiting for the server.
func (s *Socket) Close() { _ = s.conn.CloseNow() }
