// Package plain checks that a text for a trader is in plain words.
//
// It finds chains of colons, the project's inner words, and money with unusual decimals or without
// its currency. It cannot judge whether a sentence reads well, so keep the texts in a golden file
// too.
//
// Begin reading at [Check].
package plain
