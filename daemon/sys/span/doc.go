// Package span parses the durations that users write in limits, rules, signals and flags. The
// notation is Go's, with the units d, h, m, s and ms. A day is always 24 hours.
//
// Begin reading at [Parse]. It refuses any other text, and a duration that would overflow.
package span
