// Command feed plays a recorded price series over HTTP, for tests. Every answer says that
// it is a recording.
//
// The row depends only on the time: it is (unix_ms / step_ms) modulo the series' length. So several
// feeds with the same series and step agree, also after a restart. The time in an answer is the
// start of the step, as the publish time of the row.
//
//	GET /price    {"recording":"sp500-daily","symbol":"SPX","price":"1455.22",
//	               "time":1234567890000,"row":0,"date":"2000-01-03"}
//	GET /healthz  ok
//
// Begin reading at newHandler.
package main
