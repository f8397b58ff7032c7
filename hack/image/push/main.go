package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/taudaemon/taudaemon/hack/image/oci"
)

// request is a parsed command line.
type request struct {
	check      bool
	repository name.Repository
	tag        string
	about      oci.Metadata
	files      map[string][]oci.File // by architecture
}

func parse(args []string) (request, error) {
	r := request{about: oci.Metadata{Labels: map[string]string{}}, files: map[string][]oci.File{}}
	flags := flag.NewFlagSet("push", flag.ContinueOnError)
	flags.BoolVar(&r.check, "check", false, "only check that the user may push")
	flags.StringVar(&r.tag, "tag", "", "the image's tag; by default the beginning of its digest")
	flags.TextVar(&r.about.Created, "created", time.Time{}, "the image's time, in the format of RFC 3339")
	own := flags.String("license", "", "the `file` with the project's licence")
	others := flags.String("licenses", "", "the `file` that hack/licenses has written")
	flags.Func("label", "a label and annotation, as `KEY=VALUE`; repeat the flag for more", func(label string) error {
		key, value, ok := strings.Cut(label, "=")
		if !ok {
			return errors.New("expected KEY=VALUE")
		}
		r.about.Labels[key] = value
		return nil
	})
	if err := flags.Parse(args); err != nil {
		return r, err
	}
	// Without strict validation, a name that lacks a host would mean a public registry.
	repository, err := name.NewRepository(flags.Arg(0), name.StrictValidation)
	if err != nil || strings.Contains(flags.Arg(0), "//") {
		return r, fmt.Errorf("expected a repository in lower case, with a host and without https://, "+
			"such as registry.example/team/taud, found %q", flags.Arg(0))
	}
	r.repository = repository
	if !r.check && (*own == "" || *others == "" || flags.NArg() < 2) {
		return r, errors.New("expected -license, -licenses and at least one ARCHITECTURE=PROGRAM")
	}
	for _, arg := range flags.Args()[1:] {
		architecture, program, ok := strings.Cut(arg, "=")
		if !ok || r.files[architecture] != nil {
			return r, fmt.Errorf("expected one ARCHITECTURE=PROGRAM for each architecture, found %q", arg)
		}
		r.files[architecture] = []oci.File{
			{From: program, To: "/" + filepath.Base(program)},
			{From: *own, To: "/LICENSE"},
			{From: *others, To: "/THIRD_PARTY_LICENSES"},
		}
	}
	return r, nil
}

func run(args []string, out io.Writer) error {
	r, err := parse(args)
	if err != nil {
		return err
	}
	logins, err := findLogin(r.repository)
	if err != nil || r.check {
		return err
	}
	index, err := oci.Index(r.about, r.files)
	if err != nil {
		return err
	}
	digest, err := index.Digest()
	if err != nil {
		return err
	}
	if r.tag == "" {
		// A registry may delete an image that has no tag, although an agent still runs that image.
		r.tag = digest.Hex[:12]
	}
	if err := remote.WriteIndex(r.repository.Tag(r.tag), index, remote.WithAuthFromKeychain(logins)); err != nil {
		return err
	}
	_, err = fmt.Fprintln(out, digest)
	return err
}

// loginRefused reports whether the registry wants a login, or another one.
func loginRefused(err error) bool {
	response, ok := errors.AsType[*transport.Error](err)
	return ok && (response.StatusCode == http.StatusUnauthorized || response.StatusCode == http.StatusForbidden)
}

func main() {
	err := run(os.Args[1:], os.Stdout)
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "push:", err)
	if loginRefused(err) {
		os.Exit(3)
	}
	os.Exit(2)
}
