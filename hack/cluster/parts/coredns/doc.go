// Command coredns is CoreDNS with only the plugins that the local cluster needs, because the full
// one links the clients of three clouds. It is built where no ready CoreDNS is to be had.
//
// Begin reading at main.
package main
