// Package stored gives the JSON objects that outlive a process a format number. A missing number
// means 1. A release raises a file's number only if earlier releases would misread the file, and
// those then refuse it. To add a member that is safe to ignore needs no new number.
//
// Begin reading at [Unmarshal].
package stored
