package yamlio_test

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func ExampleLoad() {
	const stream = `apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: ConfigMap
  metadata: {name: settings, namespace: default}
  data: {debug: off}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: default}
`
	set, err := yamlio.Load(strings.NewReader(stream), "app.yaml")
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, o := range set.Objects {
		fmt.Println(o.Ref(), "from", o.Origin)
	}
	for _, w := range set.Warnings {
		fmt.Println("warning:", w)
	}
	// Output:
	// ConfigMap default/settings from app.yaml: document 1, line 4
	// Deployment.apps default/web from app.yaml: document 2, line 9
	// warning: app.yaml: document 1, line 7: ConfigMap default/settings: items[0].data.debug: a plain y, n, yes, no, on or off is read as a boolean; quote it if it is a string
}

func ExampleLoad_fault() {
	_, err := yamlio.Load(strings.NewReader("kind: ConfigMap\nmetadata:\n  name: a\n  name: b\n"), "app.yaml")
	fmt.Println(err)
	// Output:
	// app.yaml:4: metadata: key "name" is defined twice, first on line 3
}
