// Package listing finds out which exchanges do not list an agent's market, and words the edit that
// makes the agent work. It only reads public data. No decision depends on it, so an agent never
// drops a source, lowers its quorum or changes its candles because of what it finds.
//
// An exchange lists a market if it has a price for it. It does not list the market if it denies it
// twice, and has a price for bitcoin between those two requests. A proxy or a maintenance page
// denies bitcoin too. In every other case the listing is unknown, and no list of sources is
// advised.
//
// Start reading at [Diagnose].
package listing
