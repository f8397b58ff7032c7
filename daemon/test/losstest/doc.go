// Package losstest judges an agent's losses against risk.maxLossPerDay and risk.maxTotalLoss, from
// what an exchange executed. It uses floating point, true time, and no code of the daemon.
//
// Whenever a result is realized, the loss of every period of up to 24 hours that ends then, and the
// loss in all, must be within the amounts that applied at the trade's buy. Only these are excused,
// only by their own size, and only in their own trade:
//
//   - the distance of a fill below the floor
//   - a remainder below the venue's minimum order, which counts as a fill at a price of 0
//   - the gas of more than three transactions
//
// Without a stop the floor is 0, so the first two excuse nothing.
//
// A remainder joins the next position at no cost. Its proceeds count, and its fall excuses nothing.
//
// Begin reading at [Books].
package losstest
