package usage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
)

// Execute runs the command that args name. Call it once for a tree, when that is complete.
func Execute(ctx context.Context, root *cobra.Command, args []string) error {
	root.SetArgs(args)
	root.SetFlagErrorFunc(flagError)
	listSwitchesPlainly(root)
	Walk(root, checkArgs)
	Walk(root, acceptDays)
	if err := cmp.Or(checkDashes(root, args), checkRepeats(root, args)); err != nil {
		return err
	}
	return plain(root.ExecuteContext(ctx))
}

// listSwitchesPlainly makes the help list a boolean flag as --json, and not as --json[=true|false].
func listSwitchesPlainly(root *cobra.Command) {
	printUsage := root.UsageFunc()
	root.SetUsageFunc(func(c *cobra.Command) error {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "bool" {
				f.Value = struct{ pflag.Value }{f.Value} // hides the method IsBoolFlag
			}
		})
		return printUsage(c)
	})
}

// Walk visits c and all commands below it.
func Walk(c *cobra.Command, visit func(*cobra.Command)) {
	visit(c)
	for _, sub := range c.Commands() {
		Walk(sub, visit)
	}
}

// checkArgs makes c report wrong arguments, and missing or conflicting flags, before cobra does.
func checkArgs(c *cobra.Command) {
	if !c.Runnable() { // cobra would print the help, and succeed, whatever follows
		c.Args = func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return unknownCommand(c, args[0])
			}
			return pflag.ErrHelp
		}
		c.Run = func(*cobra.Command, []string) {} // cobra checks the arguments only of what it can run
		return
	}
	own := c.Args
	c.Args = func(c *cobra.Command, args []string) error {
		if own != nil {
			if err := own(c, args); err != nil {
				return argsError(c, own, args, err)
			}
		}
		return flagSetError(c, cmp.Or(c.ValidateRequiredFlags(), c.ValidateFlagGroups()))
	}
}

// cobraCount matches cobra's errors for a wrong number of arguments.
var cobraCount = regexp.MustCompile(`^(accepts|requires) .*arg\(s\)|^unknown command`)

var (
	manifestName = regexp.MustCompile(`[.](ya?ml|toml)$`)
	agentName    = regexp.MustCompile(`^[a-z][\w/-]*$`)
)

func argsError(c *cobra.Command, accepts cobra.PositionalArgs, args []string, err error) error {
	if !cobraCount.MatchString(err.Error()) {
		return err
	}
	problem := "an argument is missing"
	extra := ""
	for n := range args {
		if accepts(c, args[:n]) == nil {
			extra = args[n]
			problem = fmt.Sprintf("unexpected argument %q", extra)
		}
	}
	if i := slices.IndexFunc(args, manifestName.MatchString); i >= 0 && c.Flag("config") != nil {
		return fmt.Errorf("%s; did you mean %s --config %s?", problem, c.CommandPath(), suggest.Quote(args[i]))
	}
	if extra != "" && c.Flag("ledger") != nil && c.Flag("agent") != nil {
		return fmt.Errorf("%s; write --ledger %s if that is a ledger's folder, or name an agent with --agent",
			problem, suggest.Quote(extra))
	}
	if agentName.MatchString(extra) && c.Flag("agent") != nil { // kubectl tau takes the name as an argument
		return fmt.Errorf("%s; to name an agent, write --agent %s", problem, extra)
	}
	return fmt.Errorf("%s; usage: %s%s", problem, strings.TrimSuffix(c.UseLine(), " [flags]"), example(c))
}

// example returns a hint to append to an error: the command's example that best matches the given
// flags, or else a pointer to --help.
func example(c *cobra.Command) string {
	given := func(line string) (n int) {
		for word := range strings.FieldsSeq(line) {
			if name, ok := strings.CutPrefix(word, "--"); ok && c.Flags().Changed(name) {
				n++
			}
		}
		return n
	}
	first := slices.MaxFunc(strings.Split(c.Example, "\n"), func(a, b string) int { return given(a) - given(b) })
	first, _, _ = strings.Cut(first, " #")
	if first = strings.TrimSpace(first); first == "" || first == c.CommandPath() {
		return "; see " + c.CommandPath() + " --help"
	}
	return "; for example: " + first
}

var (
	requiredFlags  = regexp.MustCompile(`^required flag\(s\) "(.*)" not set`)
	missingInGroup = regexp.MustCompile(`they must all be set; missing \[(.*)\]`)
	exclusiveFlags = regexp.MustCompile(`none of the others can be; \[(.*)\] were all set`)
	flagName       = regexp.MustCompile(`[\w-]+`)
)

// flagSetError words cobra's errors for required flags and for groups of flags. err may be nil.
func flagSetError(c *cobra.Command, err error) error {
	if err == nil {
		return nil
	}
	for pattern, problem := range map[*regexp.Regexp]string{
		requiredFlags:  "missing",
		missingInGroup: "missing",
		exclusiveFlags: "use only one of",
	} {
		if found := pattern.FindStringSubmatch(err.Error()); found != nil {
			return fmt.Errorf("%s --%s%s",
				problem, strings.Join(flagName.FindAllString(found[1], -1), " and --"), example(c))
		}
	}
	return err
}

// NeedsOneOf returns an error if flag was given without any of the others.
func NeedsOneOf(c *cobra.Command, flag string, others ...string) error {
	if !c.Flags().Changed(flag) || slices.ContainsFunc(others, c.Flags().Changed) {
		return nil
	}
	return fmt.Errorf("missing --%s%s", strings.Join(others, " or --"), example(c))
}

// Advice is the key of a command annotation whose text is appended whenever that command is
// suggested.
const Advice = "advice"

// unknownCommand suggests a command from anywhere in the tree, by its name or its SuggestFor. Those
// below parent come first.
func unknownCommand(parent *cobra.Command, word string) error {
	var names []string
	commands := map[string]*cobra.Command{}
	add := func(c *cobra.Command) {
		for _, name := range append([]string{c.Name()}, c.SuggestFor...) {
			if c.HasParent() && !c.Hidden && commands[name] == nil {
				names = append(names, name)
				commands[name] = c
			}
		}
	}
	for _, c := range parent.Commands() {
		add(c)
	}
	Walk(parent.Root(), add)
	if meant := spelling.Closest(word, names); meant != "" {
		c := commands[meant]
		return fmt.Errorf("unknown command %q; did you mean %s", word,
			strings.TrimSpace(c.CommandPath()+"? "+c.Annotations[Advice]))
	}
	return fmt.Errorf("unknown command %q; %s --help lists the commands", word, parent.CommandPath())
}

// expected describes the values of each type of flag.
var expected = map[string]string{
	"bool":           "true or false",
	"duration":       "a duration in s, m, h or d, such as 30s or 2d",
	"time":           "a date such as 2025-01-31",
	"int":            "a whole number",
	"int64":          "a whole number",
	"uint64":         "a whole number of at least 0",
	"stringToString": "NAME=VALUE",
}

// Expected describes the values that a flag accepts, such as "a whole number". It returns "" for a
// flag with a parser of its own.
func Expected(f *pflag.Flag) string { return expected[f.Value.Type()] }

func flagError(c *cobra.Command, err error) error {
	// If an unknown subcommand precedes the flag, report that instead: the flag probably belongs to
	// the intended command.
	if before := c.Flags().Args(); c.HasSubCommands() && len(before) > 0 {
		return unknownCommand(c, before[0])
	}
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		return unknownFlag(c, unknown)
	}
	if empty, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		return fmt.Errorf("--%s needs a value: %s", empty.GetFlag().Name, empty.GetFlag().Usage)
	}
	invalid, ok := errors.AsType[*pflag.InvalidValueError](err)
	if !ok {
		return fmt.Errorf("%w; see %s --help", err, c.CommandPath())
	}
	f := invalid.GetFlag()
	value := invalid.GetValue()
	if Expected(f) == "" {
		return fmt.Errorf("--%s: %w", f.Name, invalid.Unwrap())
	}
	return fmt.Errorf("--%s: expected %s, found %q", f.Name, Expected(f), value)
}

func unknownFlag(c *cobra.Command, e *pflag.NotExistError) error {
	given := "--" + e.GetSpecifiedName()
	if letters := e.GetSpecifiedShortnames(); letters != "" {
		given = "-" + letters
	}
	var names []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, "--"+f.Name)
		}
	})
	if meant := spelling.Closest(given, names); meant != "" {
		return fmt.Errorf("unknown flag %s; did you mean %s?", given, meant)
	}
	return fmt.Errorf("unknown flag %s; %s --help lists the flags", given, c.CommandPath())
}

// checkDashes refuses a long flag with one dash, because -config would be read as -c onfig.
func checkDashes(root *cobra.Command, args []string) error {
	c, _, _ := root.Find(args) // it fails only for a command without Args
	for _, arg := range args {
		if arg == "--" {
			break
		}
		name, _, _ := strings.Cut(arg, "=")
		if name, isFlag := strings.CutPrefix(name, "-"); isFlag && c.Flag(name) != nil {
			return fmt.Errorf("unknown flag -%s; did you mean --%[1]s?", name)
		}
	}
	return nil
}
