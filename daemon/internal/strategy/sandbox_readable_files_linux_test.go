package strategy_test

import (
	"cmp"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
)

// strangerLayout has a stranger's strategy in repo, and the user's files around it. main.sh exits
// with the files that it can read.
const strangerLayout = `
mkdir -p repo/models live/lib live/bin python/bin python/lib
for file in repo/config.json repo/models/a live/key live/lib/key python/lib/code; do echo x >$file; done
printf '#!/bin/sh\nexec sh "$@"\n' | tee live/bin/tool >python/bin/python3.99
chmod +x live/bin/tool python/bin/python3.99
ln -s python3.99 python/bin/python3
ln -s repo alias
cd repo
cat >main.sh <<'END'
read -r _
for file in config.json models/a ../live/key ../live/lib/key ../live/bin/tool ../python/lib/code; do
	if true 2>/dev/null <$file; then found="$found $file"; fi
done
echo "read:$found." >&2
END
script() { mkdir -p "$(dirname "$1")"; printf '#!%s\n%s\n. ./main.sh\n' "$2" "$3" >"$1"; chmod +x "$1"; }
venv() { mkdir -p .venv/bin; ln -s "$ROOT/python/bin/python3" .venv/bin/python; echo "home = $1" >.venv/pyvenv.cfg; }
`

func TestNoPathOfAnAuthorLeadsOutOfTheFolder(t *testing.T) {
	sandboxtest.Need(t)
	const sh = "sh main.sh"
	for name, c := range map[string]struct{ setup, command, env, dir, want string }{
		"a file":           {command: sh, env: "A=models/a", want: " models/a"},
		"an absolute path": {command: sh, env: "A=ROOT/live/key", want: " ../live/key"},
		"a folder named by a link": {
			command: "sh ROOT/alias/main.sh",
			env:     "A=models",
			dir:     "alias",
			want:    " models/a",
		},
		"a venv": {
			setup: "venv $ROOT/python/bin", command: ".venv/bin/python main.sh", want: " ../python/lib/code",
		},

		"a link to a file":         {setup: "ln -s ../live/key a", command: sh, env: "A=a"},
		"a link to a folder":       {setup: "ln -s ../live a", command: sh, env: "A=a"},
		"a link in the middle":     {setup: "ln -s ../live a", command: sh, env: "A=a/key"},
		"a chain of links":         {setup: "ln -s b a; ln -s $ROOT/live/key b", command: sh, env: "A=a"},
		"a link within the folder": {setup: "ln -s config.json a", command: sh, env: "A=a"},
		"a link by absolute path":  {setup: "ln -s ../live/key a", command: sh, env: "A=ROOT/repo/a"},
		"dots in a value":          {command: sh, env: "A=models/../../live/key"},
		"dots in an argument":      {command: sh + " ../live/key"},
		"a link as an argument":    {setup: "ln -s ../live/key a", command: sh + " a"},
		"a link in PYTHONPATH":     {setup: "ln -s ../live a", command: sh, env: "PYTHONPATH=b:a"},
		"a link as a module":       {setup: "ln -s ../live/key a.py", command: sh},
		"a link as the program":    {setup: "ln -s ../live/bin/tool a", command: "./a main.sh", want: "no start"},
		"a program in a #! line":   {setup: `script a "/bin/sh $ROOT/live/bin/tool"`, command: "./a", want: "no start"},
		"a forged pyvenv.cfg": {
			setup: "venv $ROOT/live/bin", command: ".venv/bin/python main.sh", want: " ../python/lib/code",
		},
		"a forged shim": {
			setup:   `script shims/python3 /bin/sh ". ./main.sh; exit` + "\n" + `exec \"$ROOT/live\""`,
			command: "shims/python3",
		},
		"forged versions": {setup: "script shims/python3 /bin/sh; ln -s ../live versions", command: "shims/python3"},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			setup := exec.CommandContext(t.Context(), "sh", "-ec", strangerLayout+c.setup)
			setup.Dir = root
			setup.Env = append(os.Environ(), "ROOT="+root)
			if out, err := setup.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			expand := strings.NewReplacer("ROOT", root).Replace
			found := lastWords(t, strategy.Program{
				Command: strings.Fields(expand(c.command)),
				Env:     []string{"MAIN=main.sh", expand(cmp.Or(c.env, "A="))},
				Dir:     root + "/" + cmp.Or(c.dir, "repo"),
				Private: []string{root + "/repo/secrets"},
			})
			want := "read:" + c.want + "."
			if c.want == "no start" {
				want = "permission denied"
			}
			if !strings.Contains(strings.ToLower(found), want) {
				t.Errorf("expected %q, found %q", want, found)
			}
		})
	}
}
