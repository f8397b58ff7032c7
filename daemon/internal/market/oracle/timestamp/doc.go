// Package timestamp parses the timestamp formats of price sources.
//
// [Parse] is its only function. It infers the unit of a number from its size, and rejects a time
// before 1970 or after the year 5138.
package timestamp
