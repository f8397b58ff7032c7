package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// send sends a request to the site's daemon, and copies the response to out. Of a stream of events, it
// copies the first. It fails unless the status is a success.
func send(ctx context.Context, out io.Writer, method, url, token, body string) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
		request.Header.Set("Taud-Nonce", rand.Text())
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Accept", "application/json, text/event-stream")
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		text, _ := io.ReadAll(response.Body) // The status is the failure.
		return fmt.Errorf("%s %s: %s: %.300s", method, url, response.Status, text)
	}
	if response.Header.Get("Content-Type") == "text/event-stream" {
		event, err := bufio.NewReader(response.Body).ReadString('\n')
		fmt.Fprint(out, event)
		return err
	}
	_, err = io.Copy(out, response.Body)
	return err
}

func (s *site) get(ctx context.Context, out io.Writer, path string) error {
	return send(ctx, out, http.MethodGet, "http://"+s.record.Listen+path, s.token, "")
}

// postToInbox posts JSON to a path of the port for webhooks.
func (s *site) postToInbox(ctx context.Context, out io.Writer, path, body string) error {
	return send(ctx, out, http.MethodPost, "http://"+s.record.InboxListen+path, inboxToken, body)
}

// propose sends the signal long to an agent's webhook.
func (s *site) propose(ctx context.Context, agent string) error {
	if err := s.startDaemon(ctx); err != nil {
		return err
	}
	return s.postToInbox(ctx, io.Discard, "/"+agent, `{"want":"long"}`)
}

// pressPause presses the button Pause on an agent's dashboard.
func pressPause(ctx context.Context, s *site) (cost, error) {
	if err := s.startDaemon(ctx); err != nil {
		return cost{}, err
	}
	url := "http://" + s.record.Listen + "/m6/control"
	return s.withDaemon(ctx, func() (cost, error) {
		return cost{}, send(ctx, io.Discard, http.MethodPost, url, s.token, `{"action":"pause"}`)
	})
}

// callOverHTTP calls get_status at the daemon's own MCP endpoint.
func callOverHTTP(ctx context.Context, s *site) (cost, error) {
	const call = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"get_status","arguments":{}}}`
	return s.withDaemon(ctx, func() (cost, error) {
		var reply strings.Builder
		err := s.postToInbox(ctx, &reply, "/m0/mcp", call)
		if err == nil && !strings.Contains(reply.String(), `"equity"`) {
			err = fmt.Errorf("expected a status, found %.300s", &reply)
		}
		return cost{}, err
	})
}

// callTool starts taud mcp, calls one tool with arguments in JSON, and returns the cost of that process.
func (s *site) callTool(ctx context.Context, name, arguments string) (cost, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	cmd := s.command(ctx, "mcp")
	client := sdk.NewClient(&sdk.Implementation{Name: "benchmark"}, nil)
	session, err := client.Connect(ctx, &sdk.CommandTransport{Command: cmd}, nil)
	if err != nil {
		return cost{}, err
	}
	reply, err := session.CallTool(ctx, &sdk.CallToolParams{Name: name, Arguments: json.RawMessage(arguments)})
	if err == nil && reply.IsError {
		text, _ := json.Marshal(reply.Content) // It was decoded from JSON.
		err = fmt.Errorf("the tool failed: %.300s", text)
	}
	if err := errors.Join(err, session.Close()); err != nil {
		return cost{}, err
	}
	return costOf(cmd), nil
}
