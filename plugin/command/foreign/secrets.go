package foreign

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

var (
	// assignment matches one KEY=VALUE of --set. A value may have escaped commas, and lists in braces.
	assignment = regexp.MustCompile(`(?s)(?:\\.|\{[^}]*\}|[^,])+`)
	// firstKey names the variable of a --set-json.
	firstKey      = regexp.MustCompile(`^[\w.\[\]-]+=`)
	notInVariable = regexp.MustCompile(`[^A-Z0-9]+`)
)

// secretVariables has the names of the shell variables that are taken.
type secretVariables map[string]bool

// newSecretVariables reserves the variable of --token, and those that a shell sets itself.
func newSecretVariables() secretVariables {
	return secretVariables{"TOKEN": true, "PWD": true, "OLDPWD": true, "PATH": true, "HOME": true, "USER": true}
}

// quoteWithoutSecrets quotes the value of a flag for a shell, with variables in place of its secrets. The shell
// refuses the command until they are set, so no placeholder is ever deployed.
func (v secretVariables) quoteWithoutSecrets(flag, value string) string {
	switch flag {
	case "token":
		return shell.TokenVariable
	case override.FlagSet, override.FlagSetString:
		return v.quoteAssignments(assignment.FindAllString(value, -1))
	case override.FlagSetLiteral, override.FlagVar:
		return v.quoteAssignments([]string{value})
	case override.FlagSetJSON:
		if mayHaveSecretInJSON(value) {
			return v.require(strings.TrimRight(flag+"_"+firstKey.FindString(value), "_="))
		}
	}
	if strings.Contains(value, "://") && mask.BareURL(value) != value {
		return v.require(flag + "_URL")
	}
	return shell.Quote(value)
}

// mayHaveSecretInJSON is true for a value of --set-json that isn't one KEY=JSON or one object.
func mayHaveSecretInJSON(text string) bool {
	key := firstKey.FindString(text)
	var value any
	return json.Unmarshal([]byte(text[len(key):]), &value) != nil || mayHaveSecret(strings.TrimSuffix(key, "="), value)
}

func mayHaveSecret(key string, value any) bool {
	switch value := value.(type) {
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Keys(value)), func(name string) bool { return mayHaveSecret(key+"."+name, value[name]) })
	case []any:
		return slices.ContainsFunc(value, func(item any) bool { return mayHaveSecret(key+"[0]", item) })
	}
	return value != nil && mask.MayAssignSecret(key, fmt.Sprint(value))
}

func (v secretVariables) quoteAssignments(all []string) string {
	var parts []string
	for _, text := range all {
		key, value, hasKey := strings.Cut(text, "=")
		switch {
		case !hasKey: // it may be the rest of a password with a comma
			parts = append(parts, v.require("VALUE"))
		case mask.MayAssignSecret(key, value):
			parts = append(parts, shell.Quote(key)+"="+v.require(key))
		default:
			parts = append(parts, shell.Quote(key)+"="+shell.Quote(value))
		}
	}
	return cmp.Or(strings.Join(parts, ","), shell.Quote(""))
}

// require returns a variable that no other secret of the line has.
func (v secretVariables) require(name string) string {
	name = notInVariable.ReplaceAllString(strings.ToUpper(name), "_")
	name = cmp.Or(strings.TrimLeft(name, "_0123456789"), "VALUE")
	unique := name
	for n := 2; v[unique]; n++ {
		unique = fmt.Sprintf("%s_%d", name, n)
	}
	v[unique] = true
	return `"${` + unique + `:?}"`
}
