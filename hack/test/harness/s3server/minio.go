package s3server

import (
	"bytes"
	"context"
	"net/http"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// MinIO starts a server that stops with the test. Its bucket keeps versions.
func MinIO(t testing.TB) *Store {
	t.Helper()
	found, err := programs.MinIO.Find(t.Context())
	if err != nil {
		tier.Missing(t, "MinIO: %v", err)
	}
	address, err := port.Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	process := exec.CommandContext(t.Context(), filepath.Join(found.Dir, "minio"),
		"server", "--address", address, t.TempDir())
	process.Env = []string{
		"HOME=" + t.TempDir(), "MINIO_ROOT_USER=" + AccessKeyID, "MINIO_ROOT_PASSWORD=" + SecretAccessKey,
		"MINIO_BROWSER=off", "MINIO_UPDATE=off",
		"MINIO_CI_CD=on", // Otherwise it reserves much memory for buffers.
	}
	var log bytes.Buffer
	process.Stdout = &log
	process.Stderr = &log
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	s := &Store{URL: "http://" + address, process: process}
	t.Cleanup(s.Stop)
	if err := createVersionedBucket(t.Context(), address); err != nil {
		s.Stop()
		t.Fatalf("start MinIO: %v; its log is:\n%s", err, &log)
	}
	return s
}

func createVersionedBucket(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if err := await(ctx, http.MethodGet, "http://"+address+"/minio/health/cluster", http.StatusOK); err != nil {
		return err
	}
	client, err := minio.New(address, &minio.Options{Creds: credentials.NewStaticV4(AccessKeyID, SecretAccessKey, "")})
	if err != nil {
		return err
	}
	if err := client.MakeBucket(ctx, Bucket, minio.MakeBucketOptions{}); err != nil {
		return err
	}
	return client.EnableVersioning(ctx, Bucket)
}
