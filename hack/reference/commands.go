package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

const commandsIntro = `[taud](#taud) runs and inspects an agent on a host. [kubectl tau](#kubectl-tau) inspects and
controls the agents of a cluster. A flag with a variable can also be set in the environment, and the
flag wins. Both programs also have the commands help and completion.
`

// The lines of cobra's help.
var (
	sectionTitle = regexp.MustCompile(`(?m)^([A-Z][A-Za-z ]*):\n`)
	commandLine  = regexp.MustCompile(`^  ([a-z][a-z-]*) +(.+)$`)
	flagLine     = regexp.MustCompile(`^ +((?:-\w, )?--\S+(?: \S+)?)  +(.+)$`)
	variable     = regexp.MustCompile(` \[\$(\w+)\]`)
)

// commandsPage returns the help of all commands. It asks the programs in a folder, because a main
// package can't be imported.
func commandsPage(folder string) (string, error) {
	taud, err := command(filepath.Join(folder, "taud"), "taud")
	if err != nil {
		return "", err
	}
	plugin, err := command(filepath.Join(folder, "kubectl-tau"), "kubectl tau")
	return head("Commands", "the programs' own help") + commandsIntro + taud + plugin, err
}

// command returns the section of a command, followed by those of its subcommands. name is what a
// user types, and args are the words of it that follow the program.
func command(program, name string, args ...string) (string, error) {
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
	fmt.Fprintf(&page, "\n%s %s\n%s", level, name, paragraphs(about))
	bodies := sectionTitle.Split(rest, -1)[1:]
	for i, match := range sectionTitle.FindAllStringSubmatch(rest, -1) {
		title := match[1]
		lines := strings.Split(strings.TrimRight(bodies[i], "\n"), "\n")
		switch title {
		case "Global Flags": // listed with the command that declares them
		case "Usage":
			if !strings.Contains(bodies[i], "[command]") {
				page.WriteString(block(lines))
			}
		case "Examples", "Aliases":
			page.WriteString("\n" + title + ":\n" + block(lines))
		case "Flags":
			table, err := flags(lines)
			if err != nil {
				return "", fmt.Errorf("%s --help: %w", name, err)
			}
			page.WriteString(table)
		default:
			fmt.Fprintf(&page, "\n**%s**\n\n", strings.TrimPrefix(title, "Available "))
			for _, line := range lines {
				listed := commandLine.FindStringSubmatch(line)
				if listed == nil {
					return "", fmt.Errorf("%s --help: expected a command below %q, found %q", name, title, line)
				}
				word := listed[1]
				if word == "help" || word == "completion" {
					continue
				}
				section, err := command(program, name+" "+word, append(args, word)...)
				if err != nil {
					return "", err
				}
				fmt.Fprintf(&page, "- %s: %s\n", link(word, name+" "+word), escape(listed[2]))
				subcommands.WriteString(section)
			}
		}
	}
	return page.String() + subcommands.String(), nil
}

// paragraphs returns a command's description. A paragraph with indented lines keeps its layout.
func paragraphs(text string) string {
	var out strings.Builder
	for paragraph := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		if strings.Contains("\n"+paragraph, "\n  ") {
			out.WriteString("\n```text\n" + paragraph + "\n```\n")
		} else {
			out.WriteString("\n" + escape(strings.TrimSuffix(paragraph, ".")) + ".\n")
		}
	}
	return out.String()
}

// block returns indented lines of the help as a code block.
func block(lines []string) string {
	return "\n```text" + strings.ReplaceAll("\n"+strings.Join(lines, "\n"), "\n  ", "\n") + "\n```\n"
}

// flags returns a table of the flags other than --help, or "" if there are none.
func flags(lines []string) (string, error) {
	var rows strings.Builder
	for _, line := range lines {
		flag := flagLine.FindStringSubmatch(line)
		if flag == nil {
			return "", fmt.Errorf("expected a flag and its meaning, found %q", line)
		}
		if flag[1] == "-h, --help" {
			continue
		}
		meaning := escape(variable.ReplaceAllString(strings.TrimSuffix(flag[2], " (default [])"), ""))
		if name := variable.FindStringSubmatch(flag[2]); name != nil {
			meaning += "; variable `" + name[1] + "`"
		}
		fmt.Fprintf(&rows, "| `%s` | %s |\n", flag[1], meaning)
	}
	if rows.Len() == 0 {
		return "", nil
	}
	return "\n| flag | meaning |\n| --- | --- |\n" + rows.String(), nil
}
