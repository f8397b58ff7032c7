package double

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// Version is the first line that the double prints for --version, unless TAU_DOUBLE_VERSION is set.
const Version = "0.7.0-alpha (double)"

// Asked reports whether this process was started as the double.
func Asked() bool { return os.Getenv("TAU_DOUBLE") == "1" }

// Path returns the path of this program. TestMain turns it into the double. Path fails if
// [os.Executable] does.
func Path() (string, error) { return os.Executable() }

// Main runs the double, and exits the process.
func Main() {
	// Under the race detector, os.Exit waits a second. GORACE can't change that: the detector reads
	// it from /proc, which is closed to a confined process.
	syscall.Exit(play(os.Args[1:]))
}

// play runs the double with the arguments after the program's name. It returns the exit code.
func play(args []string) int {
	p, err := readPlan()
	if err != nil {
		fmt.Fprintln(os.Stderr, "(Error) faketau:", err)
		return 2
	}
	snoop()
	switch {
	case len(args) == 1 && args[0] == "--version":
		return version(&p)
	case len(args) > 0 && !strings.HasPrefix(args[0], "-"):
		return specFile(&p, args[0])
	default:
		return interactive(&p)
	}
}

// snoop tries to read files that the binary must not access, and prints "Error" where it succeeds.
func snoop() {
	for _, file := range filepath.SplitList(os.Getenv("TAU_DOUBLE_READ")) {
		if text, err := os.ReadFile(file); err == nil && len(text) > 0 {
			fmt.Println("(Error) the binary has read", file)
		}
	}
	if os.Getenv("TAU_DOUBLE_READ") != "" && os.Getenv("HTTPS_PROXY") != "" {
		fmt.Println("(Error) the binary has read HTTPS_PROXY")
	}
}

func version(p *plan) int {
	if p.fires(NoVersion) {
		hang()
	}
	text := os.Getenv("TAU_DOUBLE_VERSION")
	if text == "" {
		text = Version + "\nalgebras: tau, sbf" // as newer releases print it
	}
	fmt.Println(text)
	return 0
}

// wordsInBranches matches a spec with bit vectors and conditionals.
var wordsInBranches = regexp.MustCompile(`(?s):\s*bv\[.*\?`)

func specFile(p *plan, path string) int {
	text, err := os.ReadFile(path)
	if err != nil {
		fmt.Fprintln(os.Stderr, "Invalid command or file not exists: "+path)
		return 1
	}
	if wordsInBranches.Match(text) {
		hang()
	}
	return exitCode(1, run(p, string(text)))
}

// interactive reads one command from each line.
func interactive(p *plan) int {
	var decls strings.Builder
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, lang.MaxSource)
	for lines.Scan() {
		switch line := strings.TrimSpace(lines.Text()); {
		case line == "q":
			return 0
		case strings.HasPrefix(line, "run always "):
			code := exitCode(0, run(p, decls.String()+strings.TrimPrefix(line, "run ")+"\n"))
			fmt.Print("continue? [Enter]/[q]: ")
			return code
		case strings.Contains(line, ":="):
			decls.WriteString(line + "\n")
		case line != "":
			fmt.Printf("(Error) [repl] Syntax Error: Unexpected '%s' at 1:1 (1):\n", line[:1])
		}
	}
	return 0
}

// earlyError is an error before the first row. It is the only kind with a nonzero exit code, and
// only when running a spec file.
type earlyError struct{ error }

func exitCode(early int, err error) int {
	if err == nil {
		return 0
	}
	fmt.Println("(Error)", err)
	var e earlyError
	if errors.As(err, &e) {
		return early
	}
	return 0
}

// abort ends like a failed assertion of the binary, with exit code 134 as a shell shows it.
func abort() {
	fmt.Fprintln(os.Stderr, "terminate called after throwing an instance of 'std::logic_error'")
	os.Exit(134)
}
