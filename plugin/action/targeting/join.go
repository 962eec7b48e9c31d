package targeting

import "strings"

// JoinCommands returns the command for several targets, with their names as NAME,NAME. Targets that need different
// flags get separate commands.
func JoinCommands(all []Target, verb string, arguments ...string) []string {
	var groups []Target
	positions := map[string]int{}
	for _, t := range all {
		unnamed := t
		unnamed.Manifest = ""
		unnamed.Name = strings.TrimPrefix(t.Name, t.Manifest)
		key := unnamed.Command(verb)
		i, found := positions[key]
		if !found {
			positions[key] = len(groups)
			groups = append(groups, t)
			continue
		}
		groups[i].Manifest += "," + t.Manifest
		groups[i].Name += "," + t.Name
	}

	var commands []string
	for _, group := range groups {
		commands = append(commands, group.Command(verb, arguments...))
	}
	return commands
}
