// Command exchange is the outside world of `make demo`, in one pod.
//
//	exchange                   serves both addresses below
//	exchange METHOD PATH       sends one request to that server, for kubectl exec
//	exchange certificate DIR   writes tls.crt and tls.key for the host "exchange"
//
// HTTPS_ADDRESS has the certificate in TLS_DIR. It simulates an exchange with Kraken's protocol and
// one account of play money, and an object store for the ledgers' archive. Every coin costs
// 100 USD, as /coin/SOURCE reports on both addresses.
//
// HTTP_ADDRESS plays recorded closes of the S&P 500. It stays on one day until the demo moves it,
// so no step of the demo races with the recording.
//
//	GET  /spx/SOURCE    the day's close with the present time; the sources are a, b and c
//	POST /day/DATE      moves to a day, such as 2008-09-19, and responds with the date and the close
//	POST /next          does the same for the next trading day
//	POST /fail          makes the sources a and b fail
//	POST /recover       ends that
//	POST /fail-source   makes one more source of /coin fail
//	POST /crash         lowers the price of /coin by a tenth
//	POST /repair        undoes both
//	GET  /balance       the ETH in the simulated account
//
// Begin reading at main.
package main
