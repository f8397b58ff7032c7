package archivetest

import (
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Bucket is the name of the store's bucket.
const Bucket = "ledgers"

const ledgerKey = "9f27c4e1b0d8365a7e42c9f1a6038bd5"

// pageSize is small, so that tests list more than one page.
const pageSize = 50

// Fault is a way in which the store misbehaves.
type Fault int

// The faults.
const (
	None Fault = iota
	// Down responds with 503.
	Down
	// Hangs never responds.
	Hangs
	// Slow responds after 3 s.
	Slow
	// LosesResponses applies a write, and responds with 500.
	LosesResponses
	// IgnoresConditions overwrites an object despite If-None-Match.
	IgnoresConditions
	// EmptyLists responds to a list with a page of HTML, as a proxy may.
	EmptyLists
	// RejectsBases responds with 413 to an upload under base/, as a proxy that limits sizes may.
	RejectsBases
)

// Store is an http.Handler. The zero value is empty and works.
type Store struct {
	mu       sync.Mutex
	objects  map[string][]byte
	fault    Fault
	requests map[string]int
}

// WriteSecret writes the files of an archive's Secret to dir. address is the store's, without a
// path. It fails if dir or a file can't be written.
func WriteSecret(dir, address string) error {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	for name, value := range map[string]string{
		"url": address + "/" + Bucket + "/prod", "access-key-id": "test-key-id", "secret-access-key": "test-secret-key",
		"ledger-key": ledgerKey,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(value+"\n"), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// Fail sets the fault of all later requests.
func (s *Store) Fail(f Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault = f
}

// Edit calls edit with the objects by their names, which it may change.
func (s *Store) Edit(edit func(objects map[string][]byte)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.objects == nil {
		s.objects = map[string][]byte{}
		s.requests = map[string]int{}
	}
	edit(s.objects)
}

// Names returns, in order, the names that contain part.
func (s *Store) Names(part string) (names []string) {
	s.Edit(func(objects map[string][]byte) { names = slices.Sorted(maps.Keys(objects)) })
	return slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(name, part) })
}

// Requests returns the number of requests so far with that HTTP method.
func (s *Store) Requests(method string) (n int) {
	s.Edit(func(map[string][]byte) { n = s.requests[method] })
	return n
}

// ServeHTTP implements http.Handler.
func (s *Store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	var fault Fault
	s.Edit(func(map[string][]byte) {
		fault = s.fault
		s.requests[r.Method]++
	})
	if fault == Hangs {
		<-r.Context().Done()
		return
	}
	if fault == Slow {
		time.Sleep(3 * time.Second)
	}
	bucket, name, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	switch {
	case fault == Down:
		fail(w, http.StatusServiceUnavailable, "ServiceUnavailable")
	case bucket != Bucket:
		fail(w, http.StatusNotFound, "NoSuchBucket")
	case r.Method == http.MethodPut && fault == RejectsBases && strings.Contains(name, "/base/"):
		fail(w, http.StatusRequestEntityTooLarge, "EntityTooLarge")
	case r.Method == http.MethodPut:
		s.put(w, name, body, r.Header.Get("If-None-Match") == "*" && fault != IgnoresConditions, fault)
	case name != "":
		s.get(w, name)
	case fault == EmptyLists:
		_, _ = io.WriteString(w, "<html></html>")
	default:
		s.list(w, r)
	}
}

func (s *Store) put(w http.ResponseWriter, name string, body []byte, conditional bool, fault Fault) {
	taken := false
	s.Edit(func(objects map[string][]byte) {
		_, taken = objects[name]
		if !taken || !conditional {
			objects[name] = body
		}
	})
	switch {
	case taken && conditional:
		fail(w, http.StatusPreconditionFailed, "PreconditionFailed")
	case fault == LosesResponses:
		fail(w, http.StatusInternalServerError, "InternalError")
	}
}

func (s *Store) get(w http.ResponseWriter, name string) {
	var body []byte
	found := false
	s.Edit(func(objects map[string][]byte) { body, found = objects[name] })
	if !found {
		fail(w, http.StatusNotFound, "NoSuchKey")
		return
	}
	w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	_, _ = w.Write(body) // The client may have gone.
}

func (s *Store) list(w http.ResponseWriter, r *http.Request) {
	type item struct{ Key string }
	var page struct {
		XMLName               xml.Name `xml:"ListBucketResult"`
		IsTruncated           bool
		NextContinuationToken string
		Contents              []item
	}
	query := r.URL.Query()
	// Unlike Amazon S3, it repeats the name to start after, as SeaweedFS does in a versioned bucket.
	after := max(query.Get("start-after"), query.Get("continuation-token"))
	for _, name := range s.Names("") {
		if !strings.HasPrefix(name, query.Get("prefix")) || name < after {
			continue
		}
		if len(page.Contents) == pageSize {
			page.IsTruncated = true
			page.NextContinuationToken = page.Contents[pageSize-1].Key
			break
		}
		page.Contents = append(page.Contents, item{name})
	}
	_ = xml.NewEncoder(w).Encode(page) // The client may have gone.
}

func fail(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	_, _ = io.WriteString(w, "<Error><Code>"+code+"</Code></Error>") // The client may have gone.
}
