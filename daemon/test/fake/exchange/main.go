package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/series"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const coinPrice = 100 * fixed.One

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) == 0:
		err = serve()
	case len(args) == 2 && args[0] == "certificate":
		err = writeCertificate(args[1])
	case len(args) == 2:
		err = request(args[0], args[1])
	default:
		err = fmt.Errorf("expected no arguments, METHOD PATH, or certificate DIR, found %q", args)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func writeCertificate(dir string) error {
	certificate, key, err := cert.GenerateSelfSignedCertKey("exchange", nil, nil)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(dir, "tls.crt"), certificate, 0o600),
		os.WriteFile(filepath.Join(dir, "tls.key"), key, 0o600))
}

// request prints the response of the server in the same pod.
func request(method, path string) error {
	_, port, err := net.SplitHostPort(os.Getenv("HTTP_ADDRESS"))
	if err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(context.Background(), method, "http://127.0.0.1:"+port+path, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s", method, path, response.Status)
	}
	_, err = io.Copy(os.Stdout, response.Body)
	return err
}

func serve() error {
	recording, err := series.Get(series.Sp500Daily)
	if err != nil {
		return err
	}
	exchange := krakentest.New(krakentest.Options{
		Key:          "simulated",
		Secret:       "c2VjcmV0",
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       80,
		Balances:     map[string]fixed.Value{"ZUSD": 50_000 * fixed.One},
	})
	level := []krakentest.Level{{Price: coinPrice, Qty: 1_000_000 * fixed.One}}
	exchange.SetBook(level, level)

	var coin coinMarket
	secure := http.NewServeMux()
	secure.Handle("/0/", exchange)
	secure.Handle("/", &archivetest.Store{})
	secure.HandleFunc("GET /coin/{source}", coin.quote)
	go func() {
		server := &http.Server{Addr: os.Getenv("HTTPS_ADDRESS"), Handler: secure, ReadHeaderTimeout: 10 * time.Second}
		dir := os.Getenv("TLS_DIR")
		log.Fatal(server.ListenAndServeTLS(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")))
	}()

	plain := player(recording.Rows)
	plain.HandleFunc("GET /coin/{source}", coin.quote)
	coin.addControls(plain)
	plain.HandleFunc("GET /balance", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, exchange.Balance("XETH"))
	})
	server := &http.Server{Addr: os.Getenv("HTTP_ADDRESS"), Handler: plain, ReadHeaderTimeout: 10 * time.Second}
	return server.ListenAndServe()
}

// coinMarket holds the faults that a user of the kept demo has caused.
type coinMarket struct {
	failed  atomic.Int64 // the number of sources that fail, from a on
	crashed atomic.Bool
}

const coinSources = "abc"

func (m *coinMarket) failing() string {
	return coinSources[:min(int(m.failed.Load()), len(coinSources))]
}

func (m *coinMarket) price() fixed.Value {
	if m.crashed.Load() {
		return coinPrice - coinPrice/10
	}
	return coinPrice
}

func (m *coinMarket) quote(w http.ResponseWriter, r *http.Request) {
	if strings.Contains(m.failing(), r.PathValue("source")) {
		http.Error(w, "a simulated outage", http.StatusServiceUnavailable)
		return
	}
	quote(w, m.price())
}

func (m *coinMarket) addControls(routes *http.ServeMux) {
	control := func(path string, change func()) {
		routes.HandleFunc("POST "+path, func(w http.ResponseWriter, _ *http.Request) {
			change()
			fmt.Fprintf(w, "The price is %s USD, and %d of %d sources fail.\n",
				m.price(), len(m.failing()), len(coinSources))
		})
	}
	control("/fail-source", func() { m.failed.Add(1) })
	control("/crash", func() { m.crashed.Store(true) })
	control("/repair", func() {
		m.failed.Store(0)
		m.crashed.Store(false)
	})
}

func quote(w http.ResponseWriter, price fixed.Value) {
	fmt.Fprintf(w, `{"simulated":true,"price":%s,"time":%d}`, price, time.Now().UnixMilli())
}

// player returns the routes that serve and move the recording.
func player(days []series.Row) *http.ServeMux {
	var today atomic.Int64 // an index of days
	var failing atomic.Bool
	move := func(w http.ResponseWriter, day int) {
		if day < 0 || day >= len(days) {
			http.Error(w, "the recording has no such day", http.StatusNotFound)
			return
		}
		today.Store(int64(day))
		fmt.Fprintln(w, days[day].Date(), days[day].Price)
	}

	routes := http.NewServeMux()
	routes.HandleFunc("GET /spx/{source}", func(w http.ResponseWriter, r *http.Request) {
		if failing.Load() && r.PathValue("source") != "c" {
			http.Error(w, "a simulated outage", http.StatusServiceUnavailable)
			return
		}
		quote(w, days[today.Load()].Price)
	})
	routes.HandleFunc("POST /day/{date}", func(w http.ResponseWriter, r *http.Request) {
		move(w, slices.IndexFunc(days, func(day series.Row) bool { return day.Date() == r.PathValue("date") }))
	})
	routes.HandleFunc("POST /next", func(w http.ResponseWriter, _ *http.Request) { move(w, int(today.Load())+1) })
	routes.HandleFunc("POST /fail", func(http.ResponseWriter, *http.Request) { failing.Store(true) })
	routes.HandleFunc("POST /recover", func(http.ResponseWriter, *http.Request) { failing.Store(false) })
	return routes
}
