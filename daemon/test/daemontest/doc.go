// Package daemontest shows the daemon to tests and tools that may not import its packages: its
// screens, its endpoints and its client of an exchange, each with the daemon's own code.
package daemontest
