package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const commandsIntro = `[taud](#taud) runs and inspects an agent on a host. [kubectl tau](#kubectl-tau) inspects and
controls the agents of a cluster. A flag with a variable can also be set in the environment, and the
flag wins. Both programs also have the commands help and completion. A flag that several commands
share links to its description. The connection flags of kubectl tau are those of kubectl.
Only a flag that takes a list may be repeated with different values. For examples, run a command of
taud with --help.
`

// The lines of cobra's help.
var (
	sectionTitle = regexp.MustCompile(`(?m)^([A-Z][A-Za-z ]*):\n`)
	commandLine  = regexp.MustCompile(`^  ([a-z][a-z-]*) +.+$`)
	flagLine     = regexp.MustCompile(`^ +((?:-\w, )?(--\S+)(?: \S+)?)  +(.+)$`)
	variable     = regexp.MustCompile(` \[\$(\w+)\]`)
	indentedLine = regexp.MustCompile(`\n  .*`)
)

// descriptions maps each text to the first command or field that has it. Later ones link there.
type descriptions map[string]string

// first returns the first command or field with a text, which is name if the text is new.
func (d descriptions) first(text, name string) string {
	if d[text] == "" {
		d[text] = name
	}
	return d[text]
}

// commandsPage returns the help of all commands. It asks the programs in a folder, because a main
// package can't be imported.
func commandsPage(folder string) (string, error) {
	var taud strings.Builder
	seen := descriptions{}
	for _, name := range []string{"taud", "taud schema"} { // taud --help omits schema
		section, err := seen.command(filepath.Join(folder, "taud"), name, strings.Fields(name)[1:]...)
		if err != nil {
			return "", err
		}
		taud.WriteString(section)
	}
	plugin, err := seen.command(filepath.Join(folder, "kubectl-tau"), "kubectl tau")
	return head("Commands", "the programs' own help") + commandsIntro + taud.String() + plugin, err
}

// command returns the section of a command, followed by those of its subcommands. name is what a
// user types, and args are the words of it that follow the program.
func (d descriptions) command(program, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(context.Background(), program, append(args, "--help")...)
	cmd.Env = []string{} // a variable must not show as a flag's default
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s --help: %w", name, err)
	}
	help, _, _ := strings.Cut(string(out), "\nUse \""+name)
	about, rest, _ := strings.Cut(help, "\nUsage:\n")
	rest = "Usage:\n" + rest

	level := "###"
	if len(args) == 0 {
		level = "##"
	}
	var page, subcommands strings.Builder
	fmt.Fprintf(&page, "\n%s %s\n%s", level, name, d.paragraphs(name, about))
	bodies := sectionTitle.Split(rest, -1)[1:]
	for i, match := range sectionTitle.FindAllStringSubmatch(rest, -1) {
		title := match[1]
		lines := strings.Split(strings.TrimRight(bodies[i], "\n"), "\n")
		switch title {
		case "Global Flags": // listed with the command that declares them
		case "Usage":
			if !strings.Contains(bodies[i], "[command]") && strings.TrimSpace(bodies[i]) != name+" [flags]" {
				page.WriteString(code(lines))
			}
		case "Examples": // left to --help and the guides
		case "Aliases":
			page.WriteString("\nAliases:" + code(lines))
		case "Flags":
			table, err := d.flags(name, lines, len(args) == 0)
			if err != nil {
				return "", fmt.Errorf("%s --help: %w", name, err)
			}
			page.WriteString(table)
		default:
			var links []string
			for _, line := range lines {
				listed := commandLine.FindStringSubmatch(line)
				if listed == nil {
					return "", fmt.Errorf("%s --help: expected a command below %q, found %q", name, title, line)
				}
				word := listed[1]
				if word == "help" || word == "completion" {
					continue
				}
				section, err := d.command(program, name+" "+word, append(args, word)...)
				if err != nil {
					return "", err
				}
				links = append(links, link(word, name+" "+word))
				subcommands.WriteString(section)
			}
			fmt.Fprintf(&page, "\n**%s:** %s.\n", strings.TrimPrefix(title, "Available "), strings.Join(links, ", "))
		}
	}
	return page.String() + subcommands.String(), nil
}

// paragraphs returns a command's description. A paragraph with indented lines keeps its layout.
// Paragraphs of several lines that an earlier command has too, apart from the indented lines, become
// one link.
func (d descriptions) paragraphs(name, text string) string {
	var out []string
	for paragraph := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		first := d.first(indentedLine.ReplaceAllString(paragraph, ""), name)
		isRepeated := first != name && strings.Contains(paragraph, "\n")
		isIndented := strings.Contains("\n"+paragraph, "\n  ")
		switch {
		case isRepeated && isIndented:
			out = append(out, "\nThe notes on "+link(first, first)+" apply too.\n")
		case isRepeated:
			out = append(out, "\nThis command has the same effect as "+link(first, first)+".\n")
		case isIndented:
			out = append(out, "\n```text\n"+paragraph+"\n```\n")
		default:
			out = append(out, "\n"+escape(strings.TrimSuffix(paragraph, "."))+".\n")
		}
	}
	return strings.Join(slices.Compact(out), "")
}

// code returns each line of the help as a paragraph of code, without its [flags].
func code(lines []string) string {
	var out strings.Builder
	for _, line := range lines {
		out.WriteString("\n`" + strings.TrimSuffix(strings.TrimSpace(line), " [flags]") + "`\n")
	}
	return out.String()
}

// flags returns a table of a command's new flags other than --help, and links to the others. It only
// names the flags of a program itself, which come from cobra and kubectl.
func (d descriptions) flags(name string, lines []string, isProgram bool) (string, error) {
	var rows strings.Builder
	var shared []string
	for _, line := range lines {
		flag := flagLine.FindStringSubmatch(line)
		if flag == nil {
			return "", fmt.Errorf("expected a flag and its meaning, found %q", line)
		}
		long := "`" + flag[2] + "`"
		meaning := escape(variable.ReplaceAllString(strings.TrimSuffix(flag[3], " (default [])"), ""))
		if env := variable.FindStringSubmatch(flag[3]); env != nil {
			meaning += "; variable `" + env[1] + "`"
		}
		row := fmt.Sprintf("| `%s` | %s |\n", flag[1], meaning)
		switch first := d.first(row, name); {
		case flag[2] == "--help":
		case isProgram:
			shared = append(shared, long)
		case first != name:
			shared = append(shared, link(long, first))
		default:
			rows.WriteString(row)
		}
	}
	text := ""
	if rows.Len() > 0 {
		text = "\n| flag | meaning |\n| --- | --- |\n" + rows.String()
	}
	if len(shared) > 0 {
		text += "\nCommon flags: " + strings.Join(shared, ", ") + ".\n"
	}
	return text, nil
}
