# A patch for the cluster's DNS. It leads the servers that config/samples names to this machine, where
# samples_test.go has their doubles. The streams have none, so the agents poll.
data:
  samples.server: |
    ws.kraken.com:1053 ws-feed.exchange.coinbase.com:1053 ws.bitstamp.net:1053 api.kraken.com:1053 api.exchange.coinbase.com:1053 www.bitstamp.net:1053 proxy.corp.example:1053 model.quant.svc:1053 {
        template IN A {
            answer "{{ .Name }} 5 IN A 10.240.0.1"
        }
        template IN AAAA {
            rcode NOERROR
        }
    }
