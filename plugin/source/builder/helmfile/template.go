package helmfile

import (
	"encoding/json"
	"maps"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// variables returns the top-level names for the template of a helmfile.
func variables(o Options) map[string]any {
	environment := o.Environment
	if environment == "" {
		environment = "default"
	}
	values := o.Vars.all
	if values == nil {
		values = map[string]any{}
	}
	return map[string]any{
		"Values": values, "StateValues": values,
		"Environment": map[string]any{"Name": environment, "KubeContext": ""},
		"Namespace":   "", // as in helmfile without --namespace
	}
}

// newTemplate returns a template with the functions of a helmfile: the functions of sprig,
// except those that read from the machine, and functions for YAML and JSON. A missing
// key has the zero value.
func newTemplate() *template.Template {
	functions := sprig.TxtFuncMap()
	for _, outside := range []string{"env", "expandenv", "getHostByName"} {
		delete(functions, outside)
	}
	maps.Copy(functions, chart.ReplacedFunctions())
	chart.LimitRandomTexts(functions)
	functions["toYaml"] = toYAML
	functions["fromYaml"] = func(text string) (out map[string]any, err error) {
		err = yamlio.Unmarshal([]byte(text), "", &out)
		return out, err
	}
	functions["toJson"] = func(value any) (string, error) {
		text, err := json.Marshal(value)
		return string(text), err
	}
	functions["fromJson"] = func(text string) (out map[string]any, err error) {
		err = json.Unmarshal([]byte(text), &out)
		return out, err
	}
	return template.New("").Funcs(functions).Option("missingkey=zero")
}

// toYAML returns YAML without a trailing newline, as Helm does.
func toYAML(value any) (string, error) {
	text, err := yaml.Marshal(value)
	n := len(text)
	if n > 0 {
		text = text[:n-1]
	}
	return string(text), err
}
