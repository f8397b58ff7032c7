// Package hermestest is a fake server that implements the Hermes API, for the two paths that the
// pyth source uses. It validates requests as Hermes does. It responds with one price update, or
// streams updates as server-sent events.
//
// It was written from Hermes' documentation. It is not Hermes.
//
// Begin reading at [Server].
package hermestest
