// Package daemontest shows the daemon to tests and tools that may not import its packages: its
// screens, its endpoints and its client of an exchange, each with the daemon's own code.
//
// Begin reading at [Status] for a screen, or at [NewKrakenClient] for the client.
package daemontest
