// Package s3server starts a real S3 server, SeaweedFS or MinIO, for tests of the ledger's archive.
// The server speaks plain HTTP on loopback, requires signed requests, and has one empty bucket.
//
// Begin reading at [SeaweedFS].
package s3server
