package builder

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const definitionStart = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: carts.shop.example, annotations: {copy: '{"a": "b"}'}}
spec:
  group: shop.example
  names: {kind: Cart, plural: carts}
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        type: object
`

var schemaLines = []string{
	"description: |+\n  kept\n\n", "description: >-\n  folded\n  text\n", "description: \"one\n  two\"\n", "# a comment\n",
	"default: yes\n", "default: 'no'\n", "default: 2020-01-01\n", "default: 1.0\n", "default: null\n", "default: 010\n", "default: {}\n",
	"maximum: 9007199254740993\n", "minimum: -5\n", "nullable: True\n", "required: [y, on, a]\n", "enum:\n- a\n- 1_000\n",
	"properties:\n  y: {type: string}\n  5: {type: string}\n", "properties:\n  n: &a {type: string}\n  off: *a\n",
	"example:\n  containers: [{name: a, image: web}]\n  metadata: {namespace: a}\n", "title: \"\\ttab\"\n",
	"x-note: |\n  openAPIV3Schema:\n    type: object\n",
}

var schemaNeighbours = []string{
	"", "    served: true\n", "# a comment\n  - {name: v2}\n", "  - name: v2\n    schema:\n      openAPIV3Schema:\n        type: string\n",
	"---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: text}\ndata:\n  a: |\n    openAPIV3Schema:\n      type: object\n",
}

func patchDefinition(operation string) string {
	return "patches: [{target: {kind: CustomResourceDefinition}, patch: '[" + operation + "]'}]\n"
}

func replaceInDefinition(from, to string) string {
	return fmt.Sprintf("replacements: [{source: {kind: CustomResourceDefinition, fieldPath: %s}, "+
		"targets: [{select: {kind: CustomResourceDefinition}, fieldPaths: [%s], options: {create: true}}]}]\n", from, to)
}

var schemaInstructions = []string{
	"", "namespace: shop\nlabels: [{pairs: {a: b}}]\nimages: [{name: web, newTag: '2'}]\n",
	"patches: [{path: merge.yaml}]\n", "patches: [{path: inner.json, target: {kind: CustomResourceDefinition}}]\n",
	"transformers: [transformer.yaml]\n", "configurations: [fields.yaml]\ncommonAnnotations: {a: b}\n",
	"configMapGenerator: [{name: copy, files: [crd.yaml]}]\n", "secretGenerator: [{name: copy, files: [a=crd.yaml]}]\n",
	patchDefinition("{op: add, path: /spec/scope, value: Cluster}"),
	patchDefinition("{op: copy, from: /spec/versions/0, path: /spec/versions/-}"),
	patchDefinition("{op: move, from: /spec/versions/0/schema, path: /spec/validation}"),
	patchDefinition("{op: remove, path: /spec/versions/0/schema/openAPIV3Schema/type}"),
	replaceInDefinition("spec.group", "spec.versions.*.schema.openAPIV3Schema.title"),
	replaceInDefinition("spec.versions.0.schema", "spec.validation"),
	replaceInDefinition("spec.versions.0.schema", "metadata.annotations.copy.a"),
}

const schemaPatches = `
-- merge.yaml --
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: carts.shop.example}, spec: {conversion: {strategy: None}}}
-- inner.json --
[{"op": "replace", "path": "/spec/versions/0/schema/openAPIV3Schema/type", "value": "array"}]
-- transformer.yaml --
{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: inner.json, target: {kind: CustomResourceDefinition}}
-- fields.yaml --
commonAnnotations: [{path: spec/versions/schema/openAPIV3Schema/x-notes, create: true}]
`

func newRandomDefinition(random *rand.Rand) string {
	var text strings.Builder
	text.WriteString(definitionStart)
	for range 2 {
		for line := range strings.Lines(schemaLines[random.IntN(len(schemaLines))]) {
			text.WriteString("        " + line)
		}
	}
	text.WriteString(schemaNeighbours[random.IntN(len(schemaNeighbours))])
	if random.IntN(5) == 0 {
		return strings.ReplaceAll(text.String(), "\n", "\r\n")
	}
	return text.String()
}

func TestOpaqueSchemasChangeNoResult(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	m := kustomizeAt(files(t, schemaPatches))
	const rounds = 450
	built := 0
	for i := range rounds {
		definition := newRandomDefinition(random)
		kustomization := "resources: [crd.yaml]\n" + schemaInstructions[i%len(schemaInstructions)]
		require.NoError(t, os.WriteFile(filepath.Join(m.Path, "crd.yaml"), []byte(definition), 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(m.Path, "kustomization.yaml"), []byte(kustomization), 0o600))

		b := Builder{collected: &collected{}}
		wanted, wantedErr := b.runKustomization(t.Context(), m, survey(nil, m.Path, false))
		got, err := buildKustomize(t.Context(), b, m)
		require.Equal(t, fmt.Sprint(wantedErr), fmt.Sprint(err), "%s\n%s", kustomization, definition)
		require.Equal(t, describeObjects(wanted.Objects), describeObjects(got.Objects), "%s\n%s", kustomization, definition)
		require.Equal(t, wanted.Warnings, got.Warnings)
		if err == nil {
			built++
		}
	}
	assert.Greater(t, built, rounds/2)
}

func describeObjects(objects []object.Object) (all []any) {
	for _, o := range objects {
		all = append(all, o.Origin, o.Body)
	}
	return all
}

func TestKustomizeGetsNoSchemas(t *testing.T) {
	schemas := newOpaqueSchemas()
	text := string(schemas.cut("crd.yaml", []byte(definitionStart+"        required: [y]\n    served: true\n")))
	assert.Contains(t, text, "      openAPIV3Schema: "+schemas.prefix+"0\n\n\n    served: true\n")
	assert.Equal(t, map[string]any{schemas.prefix + "0": map[string]any{"type": "object", "required": []any{"y"}}}, schemas.values)
}
