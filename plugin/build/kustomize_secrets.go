package build

import (
	"errors"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// keep records the body of a Secret and ignores other objects.
func (r *reading) keep(body map[string]any) {
	if body["kind"] == "Secret" {
		r.secrets = append(r.secrets, body)
	}
}

// keepSecrets records the Secret in a document, or the Secrets in a List.
func (r *reading) keepSecrets(root *yaml.Node) {
	var body map[string]any
	if root.Decode(&body) != nil {
		return
	}
	r.keep(body)
	items, _ := body["items"].([]any)
	for _, item := range items {
		if body, ok := item.(map[string]any); ok {
			r.keep(body)
		}
	}
}

// patchSecrets records the Secrets in an inline patch. It refuses a patch that is too large
// for kustomize.
func (k kustomization) patchSecrets(patch *yaml.Node) {
	roots, err := documentRoots([]byte(patch.Value))
	var size *sizeError
	if errors.As(err, &size) {
		k.refuse(patch, size.problem)
	}
	for _, root := range roots { // kustomize reports other errors
		k.keepSecrets(root)
	}
}

// secret records the values of a secretGenerator.
func (k kustomization) secret(n *yaml.Node) {
	entries(n, func(key, value *yaml.Node) {
		read := func(c *yaml.Node) {
			switch folded(key.Value) {
			case "literals":
				k.keep(mask.AsSecret(withValue(c.Value)))
			case "env", "envs", "files":
				k.secretFile(c.Value)
			}
		}
		read(value)
		each(value, read)
	})
}

// secretFile adds the content of a generator's file. It also adds every single line,
// because an error about an env file quotes the line.
func (k kustomization) secretFile(entry string) {
	if _, path, keyed := strings.Cut(entry, "="); keyed {
		entry = path
	}
	data, err := readInput(k.join(entry))
	if entry == "" || err != nil {
		return
	}
	values := []string{string(data)}
	for line := range strings.Lines(string(yamlio.Text(data))) {
		values = append(values, withValue(strings.TrimSpace(line))...)
	}
	k.keep(mask.AsSecret(values))
}

// withValue returns KEY=VALUE and also VALUE alone, because messages may quote either.
func withValue(pair string) []string {
	_, value, _ := strings.Cut(pair, "=")
	return []string{pair, value}
}
