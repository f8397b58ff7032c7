package programs

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// download is a program, or a gzipped tar archive of programs, and the file with its checksum.
// That is a SHA-512 if the file's name ends in .sha512, and otherwise a SHA-256.
type download struct{ url, checksums string }

// build is how to build a set. packages has the main package of each program, in the same order.
type build struct {
	module          string // the folder of its go.mod
	packages, flags []string
	cgo             bool
	minutes         int // roughly, on two cores
}

// sources returns the set's sources in the order in which they are tried.
func (s *Set) sources() (all []source, err error) {
	if s.conda != nil {
		all = append(all, source{"conda-forge", s.conda, s.fromConda})
	}
	if s.downloads != nil {
		all = append(all, source{"its download", s.downloads, s.fromDownloads})
	}
	if s.build.module == "" {
		return all, nil
	}
	root, err := Root()
	if err != nil {
		return nil, err
	}
	module := filepath.Join(root, s.build.module)
	pinned, err := os.ReadFile(filepath.Join(module, "go.mod"))
	return append(all, source{"its Go module", fmt.Sprint(s.build, string(pinned)),
		func(ctx context.Context, dir string) error {
			return s.fromModule(ctx, module, dir)
		}}), err
}

// client gives up after a few seconds without a connection, so that an offline machine soon tries
// the next source.
var client = &http.Client{Timeout: 10 * time.Minute, Transport: &http.Transport{
	Proxy:                 http.ProxyFromEnvironment,
	DialContext:           (&net.Dialer{Timeout: 5 * time.Second}).DialContext,
	TLSHandshakeTimeout:   5 * time.Second,
	ResponseHeaderTimeout: 15 * time.Second,
}}

func get(ctx context.Context, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s", url, response.Status)
	}
	return io.ReadAll(response.Body)
}

func (s *Set) fromDownloads(ctx context.Context, dir string) error {
	bin := filepath.Join(dir, "bin")
	if err := os.MkdirAll(bin, 0o755); err != nil {
		return err
	}
	for _, d := range s.downloads {
		checksums, err := get(ctx, d.checksums)
		if err != nil {
			return err
		}
		content, err := get(ctx, d.url)
		if err != nil {
			return err
		}
		sum := fmt.Sprintf("%x", sha256.Sum256(content))
		if strings.HasSuffix(d.checksums, ".sha512") {
			sum = fmt.Sprintf("%x", sha512.Sum512(content))
		}
		if !bytes.Contains(checksums, []byte(sum)) {
			return fmt.Errorf("%s has the checksum %s, which %s does not list", d.url, sum, d.checksums)
		}
		if strings.HasSuffix(d.url, "gz") {
			err = s.unpack(content, bin)
		} else {
			program, _, _ := strings.Cut(path.Base(d.url), ".") // such as runc.amd64
			program = strings.TrimSuffix(program, "-"+platform) // such as cosign-linux-amd64
			err = os.WriteFile(filepath.Join(bin, program), content, 0o755)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// unpack copies the set's programs from a gzipped tar archive, wherever they are in it.
func (s *Set) unpack(archive []byte, bin string) error {
	unzipped, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		return err
	}
	for files := tar.NewReader(unzipped); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if name := path.Base(header.Name); header.Typeflag == tar.TypeReg && slices.Contains(s.programs, name) {
			content, err := io.ReadAll(files)
			if err = errors.Join(err, os.WriteFile(filepath.Join(bin, name), content, 0o755)); err != nil {
				return err
			}
		}
	}
}

func (s *Set) fromConda(ctx context.Context, dir string) error {
	packages := filepath.Join(filepath.Dir(dir), "conda") // shared by all sets
	// Parallel tests may fetch two sets at once, and two micromambas should not share a package cache.
	unlock, err := lock(packages + ".lock")
	if err != nil {
		return err
	}
	defer unlock()
	return run(exec.CommandContext(ctx, "micromamba", append([]string{"create", "--yes", "--quiet", "--no-rc",
		"--root-prefix", packages, "--prefix", dir, "--override-channels", "--channel", "conda-forge"}, s.conda...)...))
}

func (s *Set) fromModule(ctx context.Context, module, dir string) error {
	s.log("found no download of %v, so it is built from source, which takes about %d min on two cores",
		s.programs, s.build.minutes)
	if s.conda != nil {
		s.log("to avoid that wait, stop now and install micromamba: https://mamba.readthedocs.io")
	}
	cgo := "CGO_ENABLED=0"
	if s.build.cgo {
		cgo = "CGO_ENABLED=1"
	}
	for i, pkg := range s.build.packages {
		cmd := exec.CommandContext(ctx, "go",
			slices.Concat([]string{"build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w"},
				quickFlags(), s.build.flags, []string{"-o", filepath.Join(dir, "bin", s.programs[i]), pkg})...)
		cmd.Dir = module
		cmd.Env = append(os.Environ(), "GOWORK=off", cgo)
		if err := run(cmd); err != nil {
			return err
		}
	}
	return nil
}

// run runs a command. Its error has the end of the command's output.
func run(cmd *exec.Cmd) error {
	out, err := cmd.CombinedOutput()
	if err != nil && len(out) > 0 {
		return fmt.Errorf("%s: %w: %s", cmd.Args[0], err, bytes.TrimSpace(out[max(0, len(out)-2000):]))
	}
	return err
}
