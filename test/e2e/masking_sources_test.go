package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// TestMaskingOfSources lets a chart put random secrets of every source into random places, in random
// encodings. Passwords from a plain file and a plain variable go where the password rule finds them.
// The secrets of a values file and the chart's kept password count as sources, and tokens have only their look.
// Another user then shifts the lists and adds fields, and the files change. It searches
// every view, saved plan, record and error, as an administrator and as a user who can't read the
// Secrets of records. TAZUNA_TEST_SEED changes the choices.
func TestMaskingOfSources(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	repeatMasking(t, func(seed uint64) { (&planting{masking: newMasking(t, s, seed)}).run(t) })
}

// planting is one round of TestMaskingOfSources.
type planting struct {
	*masking
	// sources are template expressions that read a secret.
	sources []string
	// objects are the templates of the chart. An expression is written as "@N", an index of planted.
	objects []m
	planted []string
	// flags set secret values on the command line.
	flags []string
}

var podTemplateResource = schema.GroupVersionResource{Version: "v1", Resource: "podtemplates"}

// templateEncodings are the ends of pipelines that encode a secret.
var templateEncodings = []string{
	"", `| printf "user=ann;pw=%s;"`, "| b64enc", `| printf "ann:%s" | b64enc`, "| urlquery", "| html", "| js",
	`| dict "pw" | toJson`, `| dict "pw" | toJson | dict "inner" | toJson`, `| replace "'" "''" | printf "SET pw '%s'"`,
	`| dict "pw" | toYaml | nindent 2`,
}

func (w *planting) run(t *testing.T) {
	t.Helper()
	w.writeProject(t)
	w.publishCaches(t)
	w.writeSecrets(t)
	for _, name := range []string{"first", "second", "third"} {
		w.objects = append(w.objects, w.configMap(name), w.podTemplate(name))
	}
	w.writeChart(t)
	require.NotEmpty(t, w.leak(w.must(t, w.withInput("build", "--show-secrets")...).stdout), "the test doesn't detect the secrets")
	w.lookAsEveryone(t)
	w.apply(t, w.withInput("--prune")...)

	w.shiftLists(t)
	w.lookAsEveryone(t)

	// The secrets are rotated. Two objects leave the files, and the secrets of two others move.
	w.writeSecrets(t)
	w.objects = append(w.objects[2:4], w.configMap("third"), w.podTemplate("third"))
	w.writeChart(t)
	w.lookAsEveryone(t)
	w.apply(t, w.withInput("--plan", w.savedPlan(""))...)
	require.True(t, w.checkCopies(t), "the earlier values aren't kept")

	w.objects = []m{{"apiVersion": "v1", "kind": "ConfigMap", "metadata": m{"name": "refused", "labels": m{"bad": w.plant()}}, "immutable": w.plant()}}
	w.writeChart(t)
	w.exec(t, nil, w.withInput("apply", "--yes")...)
	w.objects[0] = m{"failure": w.expression(w.source() + " | fail")}
	w.writeChart(t)
	w.exec(t, nil, w.withInput("diff")...)
	for _, command := range []string{
		"history", "history -o=json", "history --revision=2", "history --revision=2 -o=json", "logs", "status -o=json", "status -o=wide", "state list -o=json",
		"rollback --to=1 --prune --yes", "rollback --to=1 --prune --yes --keep-current-secrets -o=events",
		"rollback --to=1 --prune --restore-secrets --dry-run -o=json", "rollback --to=1 --prune --restore-secrets --dry-run --view=changes",
		"rollback --to=1 --prune --restore-secrets --force-conflicts --yes", "destroy --dry-run -o=json", "destroy --dry-run -o=html",
	} {
		w.exec(t, nil, append(strings.Fields(command), "--manifest", w.manifest)...)
	}
	w.kept(t)
	require.Zero(t, w.exec(t, nil, "destroy", "--yes", "--summary=false", "--manifest", w.manifest).code)
	require.False(t, w.checkCopies(t), "destroy has left the earlier values")
	w.lookAtTokens(t)
	w.files(t)
	t.Logf("%d outputs contain none of %d secret fragments", w.outputs, len(w.runs))
}

// lookAtTokens rotates random tokens in places without a secret name. Records may have them, so it only checks the output.
func (w *planting) lookAtTokens(t *testing.T) {
	t.Helper()
	for range 2 {
		data := m{}
		for i, form := range []string{"%s", "https://chat.example/hooks/%s", "CREATE USER a IDENTIFIED BY '%s';\nCOMMIT;\n", "mysql -p%s shop"} {
			data[fmt.Sprint("key", i)] = fmt.Sprintf(form, w.keep(w.word(32)))
		}
		file := w.file(t, "tokens.json", encode(m{"apiVersion": "v1", "kind": "ConfigMap", "metadata": m{"name": "tokens"}, "data": data}))
		for _, view := range []string{"--view=changes", "--view=text", "--view=fields", "--explain", "-o=json", "-o=markdown", "-o=html"} {
			assert.Contains(t, w.exec(t, nil, "diff", w.manifest, "-f", file, view).stdout, "tokens")
		}
		require.Zero(t, w.exec(t, nil, "apply", w.manifest, "-f", file, "--yes").code)
	}
	for _, command := range [][]string{{"history", w.manifest, "--revision=2"}, {"state", "show", w.manifest, "configmap/tokens"}, {"destroy", w.manifest, "--yes"}} {
		require.Zero(t, w.exec(t, nil, command...).code, command)
	}
}

// withInput adds the flags for a build.
func (w *planting) withInput(args ...string) []string {
	return slices.Concat(args, []string{"-f", filepath.Join(w.home, "tazuna.yaml"), "-e", "prod"}, w.flags)
}

// writeProject writes the files that never change, and the rights of the viewer.
func (w *planting) writeProject(t *testing.T) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Join(w.home, "chart", "templates"), 0o700))
	w.file(t, "chart/Chart.yaml", "{apiVersion: v2, name: app, version: 1.0.0}")
	w.file(t, "chart/values.yaml", "{STRIPE_KEY: '', dbpass: '', secrets: {literal: '', file: '', json: ''}}") // a key of --set may be unused
	w.file(t, "helmfile.yaml", "releases: [{name: app, chart: ./chart, values: [{{ toJson .Values }}]}]")
	w.file(t, "tazuna.yaml", encode(m{"spec": m{
		"environments": m{"prod": m{"vars": m{"token": "none"}}},
		"tfstates":     list(m{"name": "infra", "backend": m{"type": "local", "local": m{"path": "infra.tfstate"}}}),
		"manifests": list(m{"name": w.manifest, "type": "helmfile", "path": "helmfile.yaml", "helmfile": m{
			"extraValueFiles": list("sops.json"),
			"vars": m{
				"op":        m{"from": "op", "op": m{"key": "label", "vault": "Infra", "item": "db", "field": "word"}},
				"variable":  m{"from": "static", "static": "{{ .Vars.token }}"},
				"env":       m{"from": "env", "env": "DB_PASSWORD"},
				"unnamed":   m{"from": "env", "env": "UNNAMED"},
				"output":    m{"from": "tfstate", "tfstate": m{"source": "infra", "address": "output.word"}},
				"attribute": m{"from": "tfstate", "tfstate": m{"source": "infra", "address": "aws_ssm_parameter.db.value"}},
			},
		}}),
	}}))
	require.NoError(t, os.WriteFile(filepath.Join(w.home, "op"), []byte("#!/bin/sh\ncat \"$0.json\"\n"), 0o700)) //nolint:gosec // a program
	w.kubectl(t, "create", "clusterrole", w.namespace, "--verb=get,list,watch", "--resource=configmaps,podtemplates,namespaces")
	w.kubectl(t, "create", "clusterrolebinding", w.namespace, "--clusterrole", w.namespace, "--user", w.namespace)
	w.kubectl(t, "create", "role", "foreign", "--verb=get", "--resource=secrets", "--resource-name=foreign")
	w.kubectl(t, "create", "rolebinding", "foreign", "--role=foreign", "--user", w.namespace)
	for _, resource := range []string{"clusterroles", "clusterrolebindings"} {
		w.deleteAtEnd(t, schema.GroupVersionResource{Group: "rbac.authorization.k8s.io", Version: "v1", Resource: resource}, w.namespace)
	}
}

// password returns a new secret with characters that every encoding escapes.
func (w *planting) password() string {
	marks := []string{"", " ", "'", `"`, `\`, "&", "<", "%", "/", "+", ": ", "é"}
	mark := func() string { return marks[w.random.IntN(len(marks))] }
	return w.keep(w.word(5) + mark() + w.word(5) + mark() + w.word(5))
}

// writeSecrets gives every source a new value.
func (w *planting) writeSecrets(t *testing.T) {
	t.Helper()
	w.sources = []string{".Values.op", ".Values.env", ".Values.output", ".Values.attribute", `(dig "data" "word" "" (lookup "v1" "Secret" .Release.Namespace "foreign") | b64dec)`}
	w.more = []string{"PATH=" + w.home + ":" + w.bin + ":" + os.Getenv("PATH"), "DB_PASSWORD=" + w.password(), "SOPS_AGE_KEY_FILE=" + filepath.Join(w.home, "age")}
	w.file(t, "op.json", encode(m{"fields": list(m{"id": "word", "label": "word", "type": "CONCEALED", "value": w.password()})}))
	w.file(t, "infra.tfstate", encode(m{
		"version": 4, "outputs": m{"word": m{"value": w.password(), "sensitive": true}},
		"resources": list(m{"mode": "managed", "type": "aws_ssm_parameter", "name": "db", "instances": list(m{"attributes": m{"value": w.password()}})}),
	}))
	w.kubectl(t, "apply", "--server-side", "-f", w.file(t, "foreign.json", encode(m{
		"apiVersion": "v1", "kind": "Secret", "metadata": m{"name": "foreign"}, "stringData": m{"word": w.password(), "user": "admin"},
	})))
	w.encrypt(t)
	w.file(t, "plain.json", encode(m{
		"plain": w.keep("X7" + w.word(15)), "copied": w.keep("X7" + w.word(15)),
		"auth": m{"admin": w.keep("X7" + w.word(15))}, "db": m{"password": w.password()},
	}))
	w.kubectl(t, "apply", "--server-side", "--force-conflicts", "-f", w.file(t, "kept.json", encode(m{
		"apiVersion": "v1", "kind": "Secret", "stringData": m{"word": w.keep(strings.ToLower(w.word(16)))},
		"metadata": m{"name": "kept", "annotations": m{"meta.helm.sh/release-name": "app", "meta.helm.sh/release-namespace": w.namespace}},
	})))
	w.sources = append(w.sources, ".Values.auth.admin", ".Values.db.password", "$kept")
	w.more = append(w.more, "UNNAMED="+w.keep("X7"+w.word(15)))
	w.sources = append(w.sources, ".Values.STRIPE_KEY", ".Values.variable", ".Values.dbpass", ".Values.secrets.literal", ".Values.secrets.file", ".Values.secrets.json")
	w.flags = []string{
		"--values=" + filepath.Join(w.home, "plain.json"), "--set=STRIPE_KEY=" + w.keep("X7"+w.word(15)),
		"--var=token=" + w.keep("x"+w.word(15)), "--set=dbpass=" + w.keep("x"+w.word(15)), "--set-literal=secrets.literal=" + w.password(),
		"--set-file=secrets.file=" + w.file(t, "word.txt", w.password()), "--set-json=" + encode(m{"secrets": m{"json": w.password()}}),
	}
}

// encrypt writes a values file with SOPS, if it is installed.
func (w *planting) encrypt(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath(filepath.Join(w.bin, "sops")); err != nil {
		t.Log("no values from SOPS: sops is missing")
		w.file(t, "sops.json", "{}")
		return
	}
	key := w.file(t, "age", w.site.run(t, nil, "age-keygen").stdout)
	recipient := strings.TrimSpace(w.site.run(t, nil, "age-keygen", "-y", key).stdout)
	result := w.site.run(t, nil, "sops", "--encrypt", "--in-place", "--age", recipient, w.file(t, "sops.json", encode(m{"sops_value": w.password()})))
	require.Zero(t, result.code, result.stderr)
	w.sources = append(w.sources, ".Values.sops_value")
}

func (w *planting) source() string { return w.sources[w.random.IntN(len(w.sources))] }

// plant returns a placeholder for a random secret in a random encoding.
func (w *planting) plant() string {
	return w.expression(w.source() + " " + templateEncodings[w.random.IntN(len(templateEncodings))])
}

// plantPlain returns a placeholder for a password that no secret source knows. Only its place shows that it is secret.
func (w *planting) plantPlain(format string) string {
	roads := []string{".Values.plain", ".Values.unnamed"}
	return w.expression(fmt.Sprintf("%s | printf %q", roads[w.random.IntN(len(roads))], format))
}

func (w *planting) expression(pipeline string) string {
	w.planted = append(w.planted, pipeline)
	return fmt.Sprint("@", len(w.planted)-1)
}

// mixed returns some items, in which secrets and public texts alternate at random.
func (w *planting) mixed(item func(i int, value string) any) (items []any) {
	for i := range 2 + w.random.IntN(3) {
		value := fmt.Sprint("public-", i)
		if w.random.IntN(2) == 0 {
			value = w.plant()
		}
		items = append(items, item(i, value))
	}
	return items
}

func (w *planting) configMap(name string) m {
	data := m{
		"open": "admin", "always": w.plant(), "API_TOKEN": w.plantPlain("%s"), "url": w.plantPlain("db://shop:%s@db"),
		"json": w.plantPlain(`{"password":"%s"}`), "copy": w.expression(`.Values.copied | printf "login %s"`),
	}
	w.mixed(func(_ int, value string) any { data[fmt.Sprint("key", w.random.IntN(9))] = value; return nil })
	label := w.expression(w.source() + ` | b64enc | replace "=" ""` + ` | replace "+" "-" | replace "/" "_" | printf "a%sz"`)
	return m{
		"apiVersion": "v1", "kind": "ConfigMap", "data": data,
		"metadata": m{"name": name, "annotations": m{"note": w.plant()}, "labels": m{"app": "shop", "key": label}},
	}
}

func (w *planting) podTemplate(name string) m {
	plain := func(_ int, value string) any { return value }
	container := func(name string) m {
		return m{
			"name": name, "image": "registry.example/demo:1", "command": append(w.mixed(plain), "--token", w.plantPlain("%s")),
			"args": append(w.mixed(plain), w.plantPlain("--db-password=%s")),
			"env": append(w.mixed(func(i int, value string) any { return m{"name": fmt.Sprint("V", i), "value": value} }),
				m{"name": "DB_PWD", "value": w.plantPlain("%s")}),
		}
	}
	return m{"apiVersion": "v1", "kind": "PodTemplate", "metadata": m{"name": name}, "template": m{"spec": m{
		"containers":  list(container("main"), container("side")),
		"tolerations": list(m{"key": "open", "operator": "Exists"}),
		"dnsConfig":   m{"options": w.mixed(func(_ int, value string) any { return m{"name": "option", "value": value} })},
	}}}
}

func (w *planting) writeChart(t *testing.T) {
	t.Helper()
	text := `{{ $kept := randAlpha 16 }}{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "kept"}, "stringData": {"word": {{ quote $kept }} } }` + "\n"
	secret := m{"apiVersion": "v1", "kind": "Secret", "metadata": m{"name": "own"}, "stringData": m{"word": w.expression(".Values.copied")}}
	for _, o := range append([]m{secret}, w.objects...) {
		text += "---\n" + encode(o) + "\n"
	}
	for i, pipeline := range w.planted {
		text = strings.ReplaceAll(text, fmt.Sprintf(`"@%d"`, i), " {{ "+pipeline+" | toJson }} ")
	}
	w.file(t, "chart/templates/all.yaml", text)
}

// shiftLists inserts items into all lists as another user, and adds a field.
func (w *planting) shiftLists(t *testing.T) {
	t.Helper()
	client := w.client.Resource(podTemplateResource).Namespace(w.namespace)
	all, err := client.List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	require.NotEmpty(t, all.Items)
	insert := func(in map[string]any, key string, item any) {
		items, _ := in[key].([]any)
		in[key] = slices.Insert(items, w.random.IntN(len(items)+1)/2, item)
	}
	for _, u := range all.Items {
		spec, _, _ := unstructured.NestedMap(u.Object, "template", "spec")
		for _, c := range spec["containers"].([]any) {
			insert(c.(m), "args", "--theirs")
			insert(c.(m), "command", "nice")
			insert(c.(m), "env", m{"name": "THEIRS", "value": "1"})
		}
		insert(spec, "containers", m{"name": "theirs", "image": "registry.example/proxy:1"})
		insert(spec["dnsConfig"].(m), "options", m{"name": "option", "value": "theirs"})
		spec["hostname"] = "theirs"
		require.NoError(t, unstructured.SetNestedMap(u.Object, spec, "template", "spec"))
		_, err := client.Update(t.Context(), &u, metav1.UpdateOptions{FieldManager: "other-user"})
		require.NoError(t, err)
		w.kubectl(t, "annotate", "podtemplate", u.GetName(), "password="+w.keep("x"+w.word(15)))
	}
}

// lookAsEveryone runs all commands that only read, as an administrator and as the viewer.
func (w *planting) lookAsEveryone(t *testing.T) {
	t.Helper()
	for _, name := range []string{"", w.namespace} {
		user := "--as=" + name
		for _, view := range []string{"--view=changes", "--view=text", "--view=fields", "--view=server", "--explain", "-o=json", "-o=markdown", "-o=html"} {
			result := w.exec(t, nil, w.withInput("diff", user, view, "--prune", "--show-ignored")...)
			require.Contains(t, result.stdout, "second", "diff %s %s: %s", user, view, result.stderr)
		}
		w.exec(t, nil, w.withInput("plan", user, "--prune", "--force-conflicts", "--save", w.savedPlan(name))...)
		w.walk(t, func(path, text string) { w.clean(t, path, text) })
		for _, command := range []string{"status", "state drift", "state drift -o=json", "destroy --dry-run=client"} {
			w.exec(t, nil, append(strings.Fields(command), user, "--manifest", w.manifest)...)
		}
		w.exec(t, nil, "state", "show", user, w.manifest, "podtemplate/second", "configmap/second")
	}
}

// savedPlan returns the file for the plan of a user. walk visits it.
func (w *planting) savedPlan(user string) string { return filepath.Join(w.diffs, user+"plan.json") }

// apply must succeed. The values that aren't secret stay visible.
func (w *planting) apply(t *testing.T, args ...string) {
	t.Helper()
	result := w.must(t, append([]string{"apply", "--yes"}, args...)...)
	w.clean(t, "the output of apply", result.stdout+result.stderr)
	w.kept(t)
	assert.Contains(t, w.must(t, "state", "show", w.manifest, "configmap/second").stdout, "open: admin")
	w.must(t, w.withInput("diff", "--prune")...)
}
