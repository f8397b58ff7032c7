// Command exchange is the simulated exchange of `make demo`. It speaks Kraken's protocol, and has one
// account with play money. ETH always costs 100 USD. It also serves that price at /price/SOURCE, and
// at /strategy a strategy that always wants a position.
//
//	exchange ADDRESS CERTIFICATE KEY
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue/kraken/krakentest"
)

const price = 100

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: exchange ADDRESS CERTIFICATE KEY")
	}
	exchange := krakentest.New(krakentest.Options{
		Key: "simulated", Secret: "c2VjcmV0", Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD", LotDecimals: 8, PairDecimals: 2, FeeBps: 80,
		Balances: map[string]fixed.Value{"ZUSD": 50_000 * fixed.One},
	})
	level := []krakentest.Level{{Price: price * fixed.One, Qty: 1_000_000 * fixed.One}}
	exchange.SetBook(level, level)
	routes := http.NewServeMux()
	routes.Handle("/0/", exchange)
	routes.HandleFunc("GET /price/{source}", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"simulated":true,"price":%d,"time":%d}`, price, time.Now().UnixMilli())
	})
	routes.HandleFunc("POST /strategy", func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		fmt.Fprintf(w, `{"tick":%d,"want":"long"}`, request.Tick)
	})
	server := &http.Server{Addr: os.Args[1], Handler: routes, ReadHeaderTimeout: 10 * time.Second}
	log.Fatal(server.ListenAndServeTLS(os.Args[2], os.Args[3]))
}
