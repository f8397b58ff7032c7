// Package clip shortens messages. It has the one rule for where a text may end, which every status,
// Event, response and record follows:
//
//  1. at the end of a sentence or clause, if that is close to the limit;
//  2. otherwise at the end of a word;
//  3. between two characters only within a run of more than 64 bytes, or if no whole word fits.
//
// [Sentences] is stricter. A shortened text has an ellipsis where it was cut.
//
// Begin reading at [At], which finds the place to cut.
package clip
