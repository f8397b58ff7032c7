package daemontest

import (
	"bufio"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/mcp"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
)

// Status is what a daemon knows of one agent.
type Status = report.Status

// Figures are a screen's amounts by their heading.
type Figures = map[string]string

// StatusTable returns what taud status prints for the agents.
func StatusTable(t *testing.T, agents []Status) string {
	var table strings.Builder
	succeed(t, new(report.Summarize(agents)).Print(&table))
	return table.String()
}

// AgentPage returns what the dashboard of one agent shows.
func AgentPage(t *testing.T, s Status) Figures { return pageFigures(t, pageOf(s).Events()) }

// PortfolioPage returns what the dashboard shows as the sum of the agents.
func PortfolioPage(t *testing.T, agents []Status) Figures {
	var members []dashboard.Member
	for _, s := range agents {
		page := pageOf(s)
		members = append(members, dashboard.Member{Status: page.Status, Page: func() *dashboard.Page { return page }})
	}
	mux := http.NewServeMux()
	dashboard.HandlePortfolio(mux, members, func() []report.Other { return nil }, nil)
	return pageFigures(t, mux)
}

func pageOf(s Status) *dashboard.Page {
	return dashboard.New(dashboard.Options{Market: s.Market, Status: func() Status { return s }})
}

// pageFigures reads the first event of a dashboard.
func pageFigures(t *testing.T, events http.Handler) Figures {
	server := httptest.NewServer(events)
	defer server.Close()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"/events", nil)
	succeed(t, err)
	response, err := server.Client().Do(request)
	succeed(t, err)
	defer response.Body.Close()
	body := bufio.NewReader(response.Body)
	_, err = body.ReadString('{')
	succeed(t, err)
	succeed(t, body.UnreadByte())
	var page struct {
		Headline string
		Money    struct {
			Equity      string
			Facts, Bars []struct{ Name, Value, Text string }
		}
	}
	succeed(t, json.NewDecoder(body).Decode(&page))
	headings := Figures{
		"Today": "TODAY", "Since start": "PNL", "Invested": "HELD", "Daily loss limit": "DAILY LIMIT USED",
	}
	shown := Figures{"EQUITY": page.Money.Equity, "STATE": regexp.MustCompile(`\w+`).FindString(page.Headline)}
	for _, each := range slices.Concat(page.Money.Facts, page.Money.Bars) {
		shown[headings[each.Name]] = each.Value + strings.TrimSuffix(each.Text, " used")
	}
	return shown
}

// StatusTool calls get_status of MCP, and formats its exact amounts.
func StatusTool(t *testing.T, agents []Status) Figures {
	urls := map[string]string{}
	options := mcp.Options{Find: func(market string) (mcp.Link, error) {
		return &mcp.Remote{StatusURL: urls[market]}, nil
	}}
	for _, s := range agents {
		bodies := map[string]any{"/statusz": s, "/ticks": history.Response{Ticks: make([]history.Tick, 1)}}
		port := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_ = json.NewEncoder(w).Encode(bodies[r.URL.Path])
		}))
		t.Cleanup(port.Close)
		urls[s.Market] = port.URL
		urls[""] = port.URL
		options.Markets = append(options.Markets, s.Market)
	}
	near, far := sdk.NewInMemoryTransports()
	_, err := mcp.New(options).Connect(t.Context(), far, nil)
	succeed(t, err)
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), near, nil)
	succeed(t, err)
	defer session.Close()
	result, err := session.CallTool(t.Context(), &sdk.CallToolParams{Name: "get_status"})
	succeed(t, err)
	var got struct {
		Markets []struct{ Agent struct{ State string } }
		Total   status.Amounts
	}
	succeed(t, json.Unmarshal([]byte(result.Content[0].(*sdk.TextContent).Text), &got))
	shown := Figures{"STATE": got.Markets[0].Agent.State}
	for i, cell := range got.Total.Cells(explain.UnitsOf("ETH/USD")) {
		shown[status.Headings[i]] = cell
	}
	return shown
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
