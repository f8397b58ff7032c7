// Package archivetest is an S3-compatible store in memory, for tests. It has one bucket, and only
// the three requests that a daemon makes. It checks no signature. [Object] forges objects for any
// store.
//
// Begin reading at [Store].
package archivetest
