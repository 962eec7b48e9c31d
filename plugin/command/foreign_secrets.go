package command

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

var (
	// assignment matches one KEY=VALUE of --set. A value may have escaped commas, and lists in braces.
	assignment = regexp.MustCompile(`(?s)(?:\\.|\{[^}]*\}|[^,])+`)
	// firstKey tells the variables of repeated flags apart.
	firstKey      = regexp.MustCompile(`^[\w.\[\]-]+=`)
	notInVariable = regexp.MustCompile(`[^A-Z0-9]+`)
)

// quoteWithoutSecrets quotes the value of a flag for a shell, with variables in place of its secrets. The shell
// refuses the command until they are set, so no placeholder is ever deployed.
func quoteWithoutSecrets(flag, value string) string {
	switch flag {
	case "token":
		return shell.TokenVariable
	case override.FlagSet, override.FlagSetString:
		return quoteAssignments(assignment.FindAllString(value, -1))
	case override.FlagSetLiteral, override.FlagVar:
		return quoteAssignments([]string{value})
	case override.FlagSetJSON:
		if mask.MayAssignSecret(value, value) { // its keys may be anywhere
			return requireVariable(strings.TrimRight(flag+"_"+firstKey.FindString(value), "_="))
		}
	}
	if strings.Contains(value, "://") && mask.BareURL(value) != value {
		return requireVariable(flag + "_URL")
	}
	return shell.Quote(value)
}

func quoteAssignments(all []string) string {
	var parts []string
	for _, text := range all {
		key, value, hasKey := strings.Cut(text, "=")
		switch {
		case !hasKey: // it may be the rest of a password with a comma
			parts = append(parts, requireVariable("VALUE"))
		case mask.MayAssignSecret(key, value):
			parts = append(parts, shell.Quote(key)+"="+requireVariable(key))
		default:
			parts = append(parts, shell.Quote(key)+"="+shell.Quote(value))
		}
	}
	return cmp.Or(strings.Join(parts, ","), shell.Quote(""))
}

func requireVariable(name string) string {
	name = notInVariable.ReplaceAllString(strings.ToUpper(name), "_")
	return `"${` + strings.TrimLeft(name, "_0123456789") + `:?}"`
}
