package e2e

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// defineRelease creates the custom kind of undeclared.
func (w *masking) defineRelease(t *testing.T) {
	t.Helper()
	name := "releases." + w.releaseGroup()
	w.kubectl(t, "create", "-f", w.file(t, "definition.json", encode(m{
		"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": m{"name": name},
		"spec": m{
			"group": w.releaseGroup(), "scope": "Namespaced", "names": m{"kind": "Release", "plural": "releases"},
			"versions": list(m{
				"name": "v1", "served": true, "storage": true,
				"schema": m{"openAPIV3Schema": m{"type": "object", "x-kubernetes-preserve-unknown-fields": true}},
			}),
		},
	})))
	w.deleteAtEnd(t, schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}, name)
	w.kubectl(t, "wait", "--for", "condition=Established", "crd/"+name)
}

func (w *masking) releaseGroup() string { return w.namespace + ".example.test" }

// undeclared returns objects with passwords that only their names and syntaxes show.
func (w *masking) undeclared() []any {
	fill := func(text string) string {
		for range strings.Count(text, "#") {
			text = strings.Replace(text, "#", w.keep(w.word(10)), 1)
		}
		return text
	}
	meta := m{"name": "undeclared", "namespace": w.namespace}
	return list(
		m{"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": m{
			"yaml":   fill("database:\n  password: #\n"),
			"xml":    fill("<server>\n  <password>#</password>\n</server>\n"),
			"redis":  fill("port 6379\nrequirepass #\nmasterauth #\n"),
			"netrc":  fill("machine git\nlogin ann\nPassword #\n"),
			"script": fill("set -e\ncurl -u ann:# http://shop\n"),
			"source": fill("ann:#@tcp(db:3306)/shop"),
			"env":    fill("MODE=fast\nAPP_KEY=base64:#4a#=\n"),
		}},
		m{"apiVersion": w.releaseGroup() + "/v1", "kind": "Release", "metadata": meta, "spec": m{
			"password": fill("#"),
			"values":   m{"adminPassword": fill("#"), "oauth": m{"client_secret": fill("#")}},
		}},
	)
}
