# A patch for the cluster's DNS. It leads the servers that config/samples names to this machine, where
# samples_test.go has their doubles.
data:
  samples.server: |
    api.kraken.com:1053 api.exchange.coinbase.com:1053 www.bitstamp.net:1053 proxy.corp.example:1053 {
        template IN A {
            answer "{{ .Name }} 5 IN A 10.240.0.1"
        }
        template IN AAAA {
            rcode NOERROR
        }
    }
