// Package network is a network that tests can break. It gives this process's servers names,
// certificates and a Shopify toxiproxy. Setup makes the process use this network.
//
// The package's own tests put it between the daemon's loop and fakes of Kraken, Hermes and an HTTP
// price feed. The loop runs on the real clock and over TLS. Whatever the network does, no order is
// sent twice and no fill is lost. The quarantine has the right reason, and the agent trades again
// when the network recovers.
//
// Begin reading at [Setup], and then at [Link].
package network
