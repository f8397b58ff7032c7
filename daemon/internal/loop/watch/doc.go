// Package watch decides from the readings between two ticks when an exit begins, and when to read
// next. It is pure: the loop reads the prices and the clocks, and passes them in.
//
// One wrong price must not sell a position, so a breach begins an exit only if it is corroborated,
// or lasts. The package also times an outage of the prices, a tie between the sources and the
// venue, and coins that stay missing or can't be sold.
//
// Start reading at [Watch], which decides when prices are read between ticks. [EditedSources]
// decides when edited price sources are used.
package watch
