package e2e

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	"sigs.k8s.io/yaml"
)

// cmdK9s runs a plugin as k9s does: it replaces the variables in each argument.
func cmdK9s(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 5 {
		ts.Fatalf("usage: k9s KEY RESOURCE GROUP NAMESPACE NAME")
	}
	data, err := os.ReadFile(filepath.Join("..", "..", "docs", "k9s", "plugins.yaml"))
	ts.Check(err)
	var file struct {
		Plugins map[string]struct {
			ShortCut, Description, Command string
			Scopes, Args                   []string
		}
	}
	ts.Check(yaml.UnmarshalStrict(data, &file))
	variables := strings.NewReplacer("$KUBECONFIG", ts.Getenv("KUBECONFIG"), "$CONTEXT", ts.Getenv("CONTEXT"),
		"$RESOURCE_NAME", args[1], "$RESOURCE_GROUP", args[2], "$NAMESPACE", args[3], "$NAME", args[4])
	for _, plugin := range file.Plugins {
		if plugin.ShortCut == args[0] {
			for i, arg := range plugin.Args {
				plugin.Args[i] = variables.Replace(arg)
			}
			ts.Check(ts.Exec(plugin.Command, plugin.Args...))
			return
		}
	}
	ts.Fatalf("no plugin has the key %s", args[0])
}
