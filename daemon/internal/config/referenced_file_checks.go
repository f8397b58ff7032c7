package config

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
)

// CheckFiles checks the files that the configuration names: the user's specs, program and
// credentials must exist. Other users must not be able to read a credential, and its owner must
// allow its use. The error joins one *agentspec.Error for each problem. The notifications are left
// to CheckNotifications.
func (c *Config) CheckFiles() error {
	var p agentspec.Problems
	if c.Paths.KernelSpec != "" {
		needFile(&p, "--kernel", c.Paths.KernelSpec)
	}
	if dir := c.Paths.SpecsRoot; dir != "" {
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			p.Add("--specs-dir", "expected a folder at %s, found %s", dir, found(info, err))
		}
	}
	needProgram(&p, &c.Strategy)
	for _, each := range c.Credentials() {
		if !each.Webhook {
			c.needCredential(&p, each)
		}
	}
	return p.Err(c.origin)
}

// CheckFilesForExit is like CheckFiles, but checks only what a sell needs: the venue's credential must be
// readable, and its owner must allow that use. The credential may be open to other users, because not to
// sell would not make it secret again. A position needs no spec files, because its ledger has the specs.
func (c *Config) CheckFilesForExit() error {
	var p agentspec.Problems
	for _, each := range c.venueCredentials() {
		if each.CheckExit != nil {
			each.Check = each.CheckExit
		}
		c.needUsable(&p, each)
	}
	return p.Err(c.origin)
}

// CheckNotifications is like CheckFiles, but checks only the URLs of the notifications. Its problems
// fail the trial of edited notifications, but are only warnings at a start, because an agent must
// guard its position even without notifications.
func (c *Config) CheckNotifications() error {
	var p agentspec.Problems
	for _, each := range c.Notify.credentials() {
		c.needCredential(&p, each)
	}
	return p.Err(c.origin)
}

// CheckCredentials checks that the selected credentials can be read, and that their owners allow
// their use.
func (c *Config) CheckCredentials(selected func(Credential) bool) error {
	var p agentspec.Problems
	for _, each := range c.Credentials() {
		if selected(each) {
			c.needUsable(&p, each)
		}
	}
	return p.Err(c.origin)
}

// CheckProgram is like CheckFiles, but checks only the strategy's program.
func (c *Config) CheckProgram() error {
	var p agentspec.Problems
	needProgram(&p, &c.Strategy)
	return p.Err(c.origin)
}

// scriptTypes are the extensions by which the first argument of an interpreter is known to be a file.
var scriptTypes = []string{".py", ".js", ".mjs", ".ts", ".rb", ".pl", ".lua", ".jl", ".R", ".sh", ".jar"}

// needProgram checks that the strategy's program and its script exist. Other arguments need not be files.
func needProgram(p *agentspec.Problems, s *Strategy) {
	if len(s.Exec) == 0 {
		return
	}
	const key = "spec.strategy.program.command"
	inDir := func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(s.Dir, path)
	}
	program := s.Exec[0]
	if strings.Contains(program, "/") {
		program = inDir(program)
	}
	if _, err := exec.LookPath(program); err != nil {
		p.Add(key, "expected a program and then its arguments, such as [python3, ema.py] or [./strategy]: %v", err)
	}
	for _, arg := range s.Exec[1:] {
		if strings.HasPrefix(arg, "-") {
			continue
		}
		if slices.Contains(scriptTypes, filepath.Ext(arg)) {
			needFile(p, key, inDir(arg))
		}
		return
	}
}

// needCredential checks a credential's file, its permissions and its owner's limits.
func (c *Config) needCredential(p *agentspec.Problems, cred Credential) {
	info, err := os.Stat(string(cred.File))
	if err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o007 != 0 {
		p.Add(cred.Key,
			"expected a file that others cannot read or write, found mode %04o of %s: run chmod o= %s",
			info.Mode().Perm(), cred.File, suggest.Quote(string(cred.File)))
		return
	}
	c.needUsable(p, cred)
}

// needUsable checks that a credential can be read, and that its owner allows its use.
func (c *Config) needUsable(p *agentspec.Problems, cred Credential) {
	if _, err := os.Stat(string(cred.File)); os.IsNotExist(err) {
		c.missingCredential(p, cred)
		return
	}
	if !needFile(p, cred.Key, string(cred.File)) {
		return
	}
	if err := cred.Check(); err != nil {
		p.Add(cred.Key, "the credential may not be used as configured: %v", err)
	}
}

// missingCredential reports a credential that has no file.
func (c *Config) missingCredential(p *agentspec.Problems, cred Credential) {
	path := string(cred.File)
	misnamed := cred.File.Misnamed()
	switch secret := filepath.Dir(path); {
	case cred.Optional:
	case misnamed != "":
		p.Add(cred.Key, "the Secret %q lacks the key %q, but has %q: rename that file to %s",
			filepath.Base(secret), filepath.Base(path), misnamed, path)
	case c.inPod:
		p.Add(cred.Key, "%s", c.describeMissingKeys(cred))
	case cred.Inbound:
		p.Add(cred.Key, "expected a file with a token at %s, found none; create one: (umask 077; mkdir -p %s; "+
			"openssl rand -hex 20 > %s)", path, suggest.Quote(secret), suggest.Quote(path))
	default:
		p.Add(cred.Key, "the Secret %q is missing, or lacks the key %q: there is no file %s",
			filepath.Base(secret), filepath.Base(path), path)
	}
}

// describeMissingKeys names the Secret of a credential, and all keys that the same field misses in
// that Secret. Each of those keys thus gets the same text, which Problems.Err lists once.
func (c *Config) describeMissingKeys(cred Credential) string {
	secret := filepath.Dir(string(cred.File))
	var keys []string
	for _, each := range c.Credentials() {
		dir, key := filepath.Split(string(each.File))
		required := each.Key == cred.Key && filepath.Clean(dir) == secret && !each.Optional
		if _, err := os.Stat(string(each.File)); required && os.IsNotExist(err) {
			keys = append(keys, strconv.Quote(key))
		}
	}
	lacks := "lacks the key "
	if len(keys) > 1 {
		lacks = "lacks the keys "
	}
	// The kubelet creates no folder for a Secret that has none of the keys that it should mount.
	if _, err := os.Stat(secret); err != nil {
		lacks = "is missing, or " + lacks
	}
	return fmt.Sprintf("the Secret %q %s%s", filepath.Base(secret), lacks, strings.Join(keys, " and "))
}

// needFile reports whether there is a file to read.
func needFile(p *agentspec.Problems, key, path string) bool {
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() {
		file, openErr := os.Open(path)
		if openErr == nil {
			_ = file.Close() // Nothing was written, so there is nothing to lose.
			return true
		}
		err = openErr
	}
	p.Add(key, "expected a readable file at %s, found %s", path, found(info, err))
	return false
}

// found describes what is at a path.
func found(info fs.FileInfo, err error) string {
	switch {
	case os.IsNotExist(err):
		return "none"
	case os.IsPermission(err):
		return "one without permission to read it"
	case err != nil:
		return "an error (" + err.Error() + ")"
	case info.IsDir():
		return "a folder"
	case info.Mode().IsRegular():
		return "a file"
	}
	return "a special file"
}
