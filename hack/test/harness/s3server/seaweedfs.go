package s3server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The store's bucket, and its administrator's credentials.
const (
	Bucket          = "ledgers"
	AccessKeyID     = "test-access-key"
	SecretAccessKey = "test-secret-key"
)

// A second user of SeaweedFS, who has only the rights that a bucket's policy gives to OwnerARN.
const (
	OwnerKeyID     = "test-owner-key"
	OwnerSecretKey = "test-owner-secret"
	OwnerARN       = "arn:aws:iam::000000000000:user/owner"
)

const users = `{"identities": [
  {"name": "admin", "actions": ["Admin"],
   "credentials": [{"accessKey": "` + AccessKeyID + `", "secretKey": "` + SecretAccessKey + `"}]},
  {"name": "owner", "credentials": [{"accessKey": "` + OwnerKeyID + `", "secretKey": "` + OwnerSecretKey + `"}]}
]}`

// Store is a running server.
type Store struct {
	// URL is the S3 endpoint, as http://127.0.0.1:PORT. The bucket is at URL/Bucket.
	URL string

	process *exec.Cmd
}

// SeaweedFS starts a server that stops with the test. That takes 20 s, so it is for long tests.
func SeaweedFS(t testing.TB) *Store {
	t.Helper()
	if _, err := programs.SeaweedFS.Find(t.Context()); err != nil {
		tier.Missing(t, "SeaweedFS: %v", err)
	}
	s, err := LaunchSeaweedFS(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Stop)
	return s
}

// LaunchSeaweedFS is SeaweedFS for a program that is not a test. It keeps the data and the log in dir,
// and returns once the bucket accepts objects. The server runs until Stop, or until ctx ends.
func LaunchSeaweedFS(ctx context.Context, dir string) (*Store, error) {
	found, err := programs.SeaweedFS.Find(ctx)
	if err != nil {
		return nil, err
	}
	args := []string{
		"server", "-dir=.", "-ip=127.0.0.1", "-filer", "-s3", "-s3.port.iceberg=0", "-master.volumeSizeLimitMB=256",
		"-volume.max=32", "-volume.minFreeSpace=0", "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock",
		"-s3.config=users.json",
	}
	if err := os.WriteFile(filepath.Join(dir, "users.json"), []byte(users), 0o600); err != nil {
		return nil, err
	}
	urls := map[string]string{}
	for _, part := range []string{"master", "volume", "filer", "s3"} {
		for _, flag := range []string{part + ".port", part + ".port.grpc"} {
			address, err := port.Find(ctx)
			if err != nil {
				return nil, err
			}
			urls[flag] = "http://" + address
			args = append(args, "-"+flag+"="+strings.TrimPrefix(address, "127.0.0.1:"))
		}
	}
	log, err := os.Create(filepath.Join(dir, "weed.log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	s := &Store{URL: urls["s3.port"], process: exec.CommandContext(ctx, filepath.Join(found.Dir, "weed"), args...)}
	s.process.Dir = dir
	s.process.Stdout = log
	s.process.Stderr = log
	if err := s.process.Start(); err != nil {
		return nil, err
	}
	if err := s.createBucket(ctx, urls["master.port"], urls["filer.port"]); err != nil {
		s.Stop()
		text, _ := os.ReadFile(log.Name()) // it only adds to the error
		return nil, fmt.Errorf("start SeaweedFS: %w; its log ends with:\n%s", err, text[max(0, len(text)-2000):])
	}
	return s, nil
}

// createBucket writes an object through the filer, which needs no signature, and deletes it again.
// Once it has a volume, the master accepts no write until it has led for 15 s. That is waited for
// here, so that a test's first write is not slow.
func (s *Store) createBucket(ctx context.Context, master, filer string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	object := filer + "/buckets/" + Bucket + "/first"
	return errors.Join(
		await(ctx, http.MethodPut, object, http.StatusCreated),
		await(ctx, http.MethodGet, master+"/dir/assign?collection="+Bucket, http.StatusOK),
		await(ctx, http.MethodDelete, object, http.StatusNoContent),
		await(ctx, http.MethodGet, s.URL+"/"+Bucket, http.StatusForbidden),
	)
}

// await repeats a request until its response has that status.
func await(ctx context.Context, method, url string, status int) error {
	for {
		request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader("x"))
		if err != nil {
			return err
		}
		response, err := http.DefaultClient.Do(request)
		if err == nil {
			_ = response.Body.Close()
			if response.StatusCode == status {
				return nil
			}
			err = errors.New(response.Status)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s %s: expected status %d, found %w", method, url, status, err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// Stop kills the server. It may be called more than once.
func (s *Store) Stop() {
	_ = s.process.Process.Kill()
	_ = s.process.Wait()
}
