package mcp

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// This file inspects the body of a request before the SDK parses it.

// maxDepth bounds the nesting of a message. The SDK parses recursively, so that a small body of
// brackets would cost far more time and stack than any real message.
const maxDepth = 32

// readMessage returns a request's body, or an *http.MaxBytesError if that exceeds maxMessage.
func readMessage(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	if r.ContentLength > maxMessage {
		return nil, &http.MaxBytesError{Limit: maxMessage}
	}
	return io.ReadAll(http.MaxBytesReader(w, r.Body, maxMessage))
}

// proposesFlat reports whether a message seems to propose flat. It only chooses a quota, so a false
// claim gains no more than a true one.
func proposesFlat(body []byte) bool {
	var message struct {
		Params struct {
			Name      string
			Arguments json.RawMessage
		}
	}
	// This runs before the rate limit, so most of a flood should not be parsed.
	lower := bytes.ToLower(body)
	mayBeExit := bytes.Contains(lower, []byte("flat")) || bytes.Contains(lower, []byte("sell"))
	if !mayBeExit || json.Unmarshal(body, &message) != nil {
		return false
	}
	return message.Params.Name == "propose" && strategy.WantIn(message.Params.Arguments) == core.Flat
}

// isOneMessage reports whether body is one JSON object of at most maxDepth levels. A batch is not,
// and would get many calls past the rate limit.
func isOneMessage(body []byte) bool {
	tokens := json.NewDecoder(bytes.NewReader(body))
	if first, _ := tokens.Token(); first != json.Delim('{') {
		return false
	}
	for depth := 1; depth > 0; {
		token, err := tokens.Token()
		if err != nil || depth > maxDepth {
			return false
		}
		switch token {
		case json.Delim('{'), json.Delim('['):
			depth++
		case json.Delim('}'), json.Delim(']'):
			depth--
		}
	}
	return json.Valid(body)
}
