package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"polyreme/node"
)

const describeText = `Print all commands and their flags: as the manual page, as Markdown, or as
completions for a shell.

Usage:
  polyreme describe man|markdown|bash|zsh|fish

Example:
  source <(polyreme describe bash)`

// help is what a command has said for --help. As the writer of that, it is told by newFlags and runAction.
type help struct {
	io.Writer
	name, summary, text string
	flags               *flag.FlagSet // nil for one with actions
	actions             []string
}

// helps returns those of all commands, each before its actions.
func helps(ctx context.Context) (all []*help) {
	ask := func(c command, action ...string) *help {
		h := &help{Writer: io.Discard, name: strings.Join(append([]string{c.name}, action...), " "), summary: c.summary}
		_ = c.run(ctx, append(action, "--help"), h) // flag.ErrHelp
		all = append(all, h)
		return h
	}
	for _, c := range commands() {
		for _, action := range ask(c).actions {
			ask(c, action)
		}
	}
	return all
}

func (h *help) takeActions(text string, all actions) {
	h.text, h.actions = text, slices.Sorted(maps.Keys(all))
}

// eachFlag gives the flags: as they are written, and what they do.
func (h *help) eachFlag(do func(name, written, usage string)) {
	if h.flags == nil {
		return
	}
	h.flags.VisitAll(func(f *flag.Flag) {
		value, usage := flag.UnquoteUsage(f)
		if !slices.Contains([]string{"", "0", "0s", "false"}, f.DefValue) {
			usage += " (default: " + f.DefValue + ")"
		}
		do(f.Name, strings.TrimSpace("--"+f.Name+" "+strings.ToUpper(value)), usage)
	})
}

func runDescribe(ctx context.Context, args []string, out io.Writer) error {
	words, err := parseWords(newFlags("describe", describeText, out), args)
	if err != nil {
		return err
	}
	write := map[string]func(io.Writer, []*help){
		"man": writeManual, "markdown": writeMarkdown, "bash": writeBash, "zsh": writeZsh, "fish": writeFish,
	}[strings.Join(words, " ")]
	if write == nil {
		return errors.New("give man, markdown, bash, zsh or fish: see polyreme describe --help")
	}
	var text strings.Builder
	write(&text, helps(ctx))
	_, err = io.WriteString(out, text.String())
	return err
}

func writeManual(out io.Writer, all []*help) {
	roff := strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "\n.", "\n\\&.", "…", "...").Replace
	fmt.Fprintf(out, ".TH POLYREME 1 \"\" \"polyreme %s\"\n.SH NAME\npolyreme \\- a replicated database that speaks the PostgreSQL protocol\n"+
		".SH SYNOPSIS\n.B polyreme\n.I command\n.RI [ flags ]\n.SH COMMANDS\n", node.Version)
	for _, h := range all {
		fmt.Fprintf(out, ".SS polyreme %s\n.nf\n%s\n.fi\n", roff(h.name), roff(h.text))
		h.eachFlag(func(_, written, usage string) { fmt.Fprintf(out, ".TP\n.B %s\n%s\n", roff(written), roff(usage)) })
	}
	fmt.Fprint(out, ".SH FILES\n.TP\n/etc/polyreme/polyreme.conf\nthe flags of the service's node\n.TP\n/usr/share/doc/polyreme\nthe manual\n.SH SEE ALSO\n.BR psql (1)\n")
}

func writeMarkdown(out io.Writer, all []*help) {
	for _, h := range all {
		fmt.Fprintf(out, "### polyreme %s\n\n```\n%s\n```\n\n", h.name, h.text)
		var rows string
		h.eachFlag(func(_, written, usage string) {
			rows += "| `" + written + "` | " + strings.ReplaceAll(usage, "|", `\|`) + " |\n"
		})
		if rows != "" {
			fmt.Fprintf(out, "| flag | meaning |\n|---|---|\n%s\n", rows)
		}
	}
}

// flagWords lists the flags of a command, with spaces between.
func (h *help) flagWords() string {
	words := "--help"
	h.eachFlag(func(name, _, _ string) { words += " --" + name })
	return words
}

// writeBash completes commands, actions and flags, and else the names of files.
func writeBash(out io.Writer, all []*help) {
	var names []string
	for _, c := range commands() {
		names = append(names, c.name)
	}
	fmt.Fprintf(out, "_polyreme() {\n  local words='' word=${COMP_WORDS[COMP_CWORD]}\n  case \"$COMP_CWORD ${COMP_WORDS[1]} ${COMP_WORDS[2]} \" in\n  '1 '*) words='%s' ;;\n", strings.Join(names, " "))
	for _, h := range all {
		if h.actions != nil {
			fmt.Fprintf(out, "  '2 %s '*) words='%s' ;;\n", h.name, strings.Join(h.actions, " "))
			continue
		}
		fmt.Fprintf(out, "  *[0-9]' %s '*) [[ $word == -* ]] && words='%s' ;;\n", h.name, h.flagWords())
	}
	fmt.Fprint(out, "  esac\n  COMPREPLY=($(compgen -W \"$words\" -- \"$word\"))\n}\ncomplete -o default -F _polyreme polyreme\n")
}

func writeZsh(out io.Writer, all []*help) {
	fmt.Fprint(out, "#compdef polyreme\nlocal -a choices\ncase \"$CURRENT $words[2] $words[3] \" in\n'2 '*) choices=(")
	for _, c := range commands() {
		fmt.Fprint(out, c.name, " ")
	}
	fmt.Fprint(out, ") ;;\n")
	for _, h := range all {
		if h.actions != nil {
			fmt.Fprintf(out, "'3 %s '*) choices=(%s) ;;\n", h.name, strings.Join(h.actions, " "))
			continue
		}
		fmt.Fprintf(out, "*[0-9]' %s '*) [[ $PREFIX == -* ]] && choices=(%s) ;;\n", h.name, h.flagWords())
	}
	fmt.Fprint(out, "esac\ncompadd -a choices || _files\n")
}

func writeFish(out io.Writer, all []*help) {
	quoted := func(text string) string { return "'" + strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace(text) + "'" }
	for _, h := range all {
		command, action, isAction := strings.Cut(h.name, " ")
		after := "__fish_seen_subcommand_from " + command
		if isAction {
			fmt.Fprintf(out, "complete -c polyreme -f -n %s -a %s\n", quoted(after), action)
			after += "; and __fish_seen_subcommand_from " + action
		} else {
			fmt.Fprintf(out, "complete -c polyreme -f -n __fish_use_subcommand -a %s -d %s\n", command, quoted(h.summary))
		}
		h.eachFlag(func(name, _, usage string) {
			fmt.Fprintf(out, "complete -c polyreme -n %s -l %s -d %s\n", quoted(after), name, quoted(usage))
		})
	}
}
