// Package httpx hardens the daemon's HTTP clients and servers.
//
// A client from [NewClient] never follows a redirect that would disclose a credential, and [Cause]
// turns its errors into ones without the URL or the server's text. [NewServer] bounds a server's
// memory under a connection flood. [SetRoots] provides root certificates in an empty image.
//
// [Once] sends the exchanges' requests, and reports whether one may have arrived. It limits the
// size of a response and the duration of a request. Callers of NewClient must do that themselves.
//
// Begin reading at [NewClient].
package httpx
