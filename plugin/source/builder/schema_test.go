package builder

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// everything contains every field of a tazuna.yaml.
const everything = `apiVersion: tazuna.pepabo.com/v1
kind: Tazuna
spec:
  minimumSupportedTazunaVersion: v1.0.0
  project: shop
  recordNamespace: shop
  removeAdded: true
  restartStale: true
  secretHistory: false
  keepImages: true
  failOn: [added]
  context_matches: [^dev-]
  context_match_mode: and
  serverMatches: ['https://.*']
  clusterUID: 5f0c
  environments: {qa: {contextMatches: [qa], contextMatchMode: or, serverMatches: ['https://qa'], clusterUID: 5f0c}, prod: {context_matches: [^prod-], context_match_mode: or, context: prod-eu, namespace: shop, recordNamespace: shop, cluster: 5f0c, vars: {tag: "1.0"}}}
  rules: []
  tests:
  - {type: ExistNonExist, existNonExist: {resource: {apiVersion: v1, kind: Pod}, namespace: a, name: b, shouldExist: true}}
  tfstates:
  - {name: a, backend: {type: local, local: {path: a}}}
  - {name: b, backend: {type: s3, s3: {bucket: b, key: k, region: r, profile: p, workspace: w, workspaceKeyPrefix: x, endpoint: e, usePathStyle: false}}}
  providers:
  - {name: tf, type: tfstate, tfstate: {source: a}}
  - {name: op, type: onepassword, onepassword: {}}
  - {name: env, type: envfile, envfile: {path: .env}}
  manifests:
  - name: plain
    description: text
    type: yaml
    path: a
    tags: [x]
    dependsOn: [kustomized]
    yaml: {defaultNamespace: a, recursive: true}
    tests:
    - type: WaitUntil
      minConsecutiveSuccessCount: 1
      minConsecutiveFailureCount: 2
      timeoutSeconds: 3
      intervalSeconds: 4
      waitUntil: {resource: {apiVersion: v1, kind: Pod}, namespace: a, name: b, condition: "true"}
  - {name: kustomized, type: kustomize, path: a, kustomize: {defaultNamespace: a}}
  - name: charted
    type: helm
    kustomize: {patches: [], images: [], replicas: [], labels: [], commonAnnotations: {}}
    helm:
      chart: c
      repository: https://r
      version: ^1
      release: r
      namespace: ns
      createNamespace: true
      values: {any: [1, {thing: true}]}
      valueFiles: [v.yaml]
      includeCRDs: true
      skipSchemaValidation: true
      kubeVersion: v1.30.0
      apiVersions: [a/v1]
      wait: true
      timeoutSeconds: 5
      passCredentials: false
      plainHTTP: true
      insecureSkipVerify: true
      caFile: ca.pem
      auth: {username: u, password: p, usernameEnv: U, passwordEnv: P}
  - name: filed
    type: helmfile
    path: a
    helmfile:
      includeCRDs: true
      defaultNamespace: a
      extraValueFiles: [v.yaml]
      wait: true
      timeoutSeconds: 5
      kubeVersion: v1.30.0
      allowProgram: true
      templates: all
      vars:
        f: {from: tfstate, tfstate: {source: a, address: output.f}}
        a: {from: env, env: A}
        b: {from: static, static: b}
        c: {from: static, staticSlice: [c]}
        d: {from: static, staticMap: {d: d}}
        e: {from: op, op: {key: id, vault: v, item: i, field: f}}
  - name: pulled
    type: oras
    oras:
      reference: ghcr.io/a/b:c
      target: d
      plainHTTP: true
      insecureSkipVerify: true
      caFile: ca.pem
      auth: {username: u}
      delegate: {type: kustomize, kustomize: {defaultNamespace: a}}
  - {name: made, type: genesissecret, path: a, genesisSecret: {}}
  - {type: parallel, name: p, description: d, parallel: {children: [{type: yaml, path: b, name: q}]}}
`

const everySecret = `apiVersion: a
kind: GenesisSecret
metadata: {name: x}
spec:
  provider: op
  static: {a: b}
  secrets: [{uri: op://a/b/c, preferLabel: true, items: {a: {mapTo: b}}}]
  outputs:
  - {stdout: {}}
  - {kubernetesSecret: {namespace: a, name: b, labels: {a: b}, annotations: {a: b}, type: c, context: d}}
`

func schemaOf(t *testing.T, name string) *jsonschema.Schema {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "schemas", name))
	require.NoError(t, err)
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(string(data)))
	require.NoError(t, err)
	c := jsonschema.NewCompiler()
	require.NoError(t, c.AddResource(name, document))
	s, err := c.Compile(name)
	require.NoError(t, err)
	return s
}

// eachMapping adds an unknown key to each mapping of the document, one at a time, and
// calls visit with the result.
func eachMapping(t *testing.T, document any, at string, root any, visit func(at string, text []byte)) {
	t.Helper()
	switch v := document.(type) {
	case map[string]any:
		v["unknownKey"] = "x"
		text, err := json.Marshal(root)
		require.NoError(t, err)
		delete(v, "unknownKey")
		visit(at, text)
		for key, child := range v {
			eachMapping(t, child, at+"."+key, root, visit)
		}
	case []any:
		for _, child := range v {
			eachMapping(t, child, at+"[]", root, visit)
		}
	}
}

// free lists the mappings that allow any key.
var free = []string{".helm.values", ".environments", ".vars", ".staticMap", ".metadata", ".static", ".labels", ".annotations", ".commonAnnotations", ".items"}

func isFree(at string) bool {
	for _, end := range free {
		if strings.HasSuffix(at, end) || strings.Contains(at, end+"[]") || strings.Contains(at, ".helm.values.") {
			return true
		}
	}
	return false
}

// The published schema and the reader accept the same keys everywhere.
func TestSchemaMatchesTheReader(t *testing.T) {
	for _, test := range []struct {
		schema, text string
		read         func(text []byte) error
	}{
		{"tazuna.v1.json", everything, func(text []byte) error {
			_, err := config.Parse(text, "tazuna.yaml", config.LoadOptions{Types: ConfigTypes()})
			return err
		}},
		{"tazuna-genesissecret.v1.json", everySecret, func(text []byte) error {
			_, _, err := secretsource.Parse(text, "s.yaml", false)
			return err
		}},
	} {
		schema := schemaOf(t, test.schema)
		var document any
		require.NoError(t, yaml.Unmarshal([]byte(test.text), &document))
		require.NoError(t, schema.Validate(document))
		require.NoError(t, test.read([]byte(test.text)))
		mappings := 0
		eachMapping(t, document, "", document, func(at string, text []byte) {
			mappings++
			var changed any
			require.NoError(t, json.Unmarshal(text, &changed))
			if isFree(at) {
				return
			}
			require.Error(t, schema.Validate(changed), "schema: an unknown key in %s", at)
			err := test.read(text)
			require.ErrorContains(t, err, `unknown field "unknownKey"`, "reader: an unknown key in %s", at)
		})
		assert.Greater(t, mappings, 5)
	}
}

// The example for the reader contains every key of the schema.
func TestExampleHasEveryKey(t *testing.T) {
	data, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "schemas", "tazuna.v1.json"))
	require.NoError(t, err)
	var schema any
	require.NoError(t, json.Unmarshal(data, &schema))
	var walk func(node any)
	walk = func(node any) {
		switch v := node.(type) {
		case map[string]any:
			if properties, ok := v["properties"].(map[string]any); ok {
				for key := range properties {
					assert.Contains(t, everything+"includes:", key+":", "the key %s", key)
				}
			}
			for _, child := range v {
				walk(child)
			}
		case []any:
			for _, child := range v {
				walk(child)
			}
		}
	}
	walk(schema)
}

func TestSchemaHasEveryManifestType(t *testing.T) {
	data, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "schemas", "tazuna.v1.json"))
	require.NoError(t, err)
	var schema struct {
		Definitions map[string]struct {
			Properties map[string]struct{ Enum []string }
		} `json:"$defs"`
	}
	require.NoError(t, json.Unmarshal(data, &schema))
	for _, place := range []string{"manifest", "child"} {
		assert.ElementsMatch(t, typeNames(), schema.Definitions[place].Properties["type"].Enum, place)
	}
}

func TestSchemaOfIncludes(t *testing.T) {
	schema := schemaOf(t, "tazuna.v1.json")
	for text, good := range map[string]bool{
		"spec: {manifests: [{includes: [{path: a}]}]}":                 true,
		"spec: {manifests: [{includes: [{}]}]}":                        false,
		"spec: {manifests: [{includes: [{path: a}], tags: [a]}]}":      false,
		"spec: {manifests: [{name: A, type: yaml, path: a}]}":          false,
		"spec: {manifests: [{name: a, type: jsonnet, path: a}]}":       false,
		"spec: {tests: [{type: WaitUntil, timeoutSeconds: -1}]}":       false,
		"spec: {environments: {a: }}":                                  true,
		"spec: {manifests: [{name: a, type: yaml, path: a, tags: x}]}": false,
	} {
		var document any
		require.NoError(t, yaml.Unmarshal([]byte(text), &document))
		assert.Equal(t, good, schema.Validate(document) == nil, text)
	}
}

func TestSchemaAllowsATemplateAsANamespace(t *testing.T) {
	schema := schemaOf(t, "tazuna.v1.json")
	for namespace, isValid := range map[string]bool{"site": true, "site-{{ .Environment }}": true, "Site": false} {
		text := "spec: {manifests: [{name: a, type: kustomize, path: a, kustomize: {namespace: '" + namespace + "'}}]}"
		var document any
		require.NoError(t, yaml.Unmarshal([]byte(text), &document))
		assert.Equal(t, isValid, schema.Validate(document) == nil, namespace)
	}
}
