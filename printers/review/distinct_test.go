package review

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func writeObject(apiVersion, kind, name, rest string) string {
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {name: %s, namespace: shop}\n%s\n", apiVersion, kind, name, rest)
}

func writeFile(name, text string) string {
	return writeObject("v1", "ConfigMap", name, "data: {file: "+strconv.Quote(text)+"}")
}

func writeCustom(name, spec string) string {
	return writeObject("example.com/v1", "Router", name, "spec: "+spec)
}

func writeDeployment(name, pod string) string {
	labels := "{app: " + name + "}"
	return writeObject("apps/v1", "Deployment", name, "spec: {selector: {matchLabels: "+labels+"}, template: {metadata: {labels: "+labels+"}, spec: "+pod+"}}")
}

func writeRole(rules string) string {
	return writeObject("rbac.authorization.k8s.io/v1", "Role", "app", "rules: ["+rules+"]")
}

func writeSchema(name, spec string) string {
	return writeObject("apiextensions.k8s.io/v1", "CustomResourceDefinition", name, "spec: {versions: [{name: v1, schema: {openAPIV3Schema: {properties: {spec: "+spec+"}}}}]}")
}

func compareTexts(t *testing.T, before, after string) *report.Plan {
	t.Helper()
	load := func(text string) []object.Object {
		set, err := yamlio.Load(strings.NewReader(text), "objects.yaml")
		require.NoError(t, err)
		return set.Objects
	}
	return report.New(plan.NewReview(planner.Against(load(after), load(before), nil, nil)), mask.New(nil)).WithRisks()
}

func viewChange(t *testing.T, before, after string) string {
	t.Helper()
	return show(t, Review, 100, compareTexts(t, before, after))
}

// splitSides returns both sides of a text in which «OLD|NEW» marks each change.
func splitSides(text string) (before, after string) {
	for i, part := range strings.Split(strings.ReplaceAll(text, "»", "«"), "«") {
		old, next, _ := strings.Cut(part, "|")
		if i%2 == 0 {
			old = part
			next = part
		}
		before += old
		after += next
	}
	return before, after
}

func repeatFile(n int, text string) (all string) {
	for i := range n {
		all += writeFile(fmt.Sprint("o", i), text)
	}
	return all
}

func TestViewSaysWhichAndWhere(t *testing.T) {
	const (
		tracingOff = "tracing:\n  enabled: «true|false»\nauth:\n  enabled: true\n"
		authOff    = "tracing:\n  enabled: true\nauth:\n  enabled: «true|false»\n"
		repository = "registry.example.com/platform/shop/storefront"
		policy     = "spec: {ingress: [{ports: [{endPort: %s}]}, {from: [], ports: [{endPort: %s}]}]}"
		everything = `{apiGroups: [""], resources: ["*"], verbs: [get, list]}, `
	)
	digest := func(digit string) string { return "@sha256:" + strings.Repeat(digit, 64) }
	image := func(name, image string) string {
		return writeDeployment(name, "{containers: [{name: app, image: '"+image+"'}]}")
	}
	moved := func(name, old, next string) string { return image(name, "shop/"+name+":«v1"+old+"|v2"+next+"»") }
	worker := func(name, pool string) string {
		return writeDeployment(name, "{nodeSelector: {pool: "+pool+"}, containers: [{name: app, image: 'worker:1', args: [run, mail]}]}")
	}
	installed := writeFile("settings", "1")
	for name, c := range map[string]struct{ text, want, hidden string }{
		"the odd file":      {repeatFile(4, tracingOff) + writeFile("gateway", authOff), "shop/gateway\n    data.file, line 4\n        auth:\n", ""},
		"a distant parent":  {writeFile("a", "db:\n  pool:\n    a: 1\n    b: 1\n    c: «1|2»\n"), "line 5\n        db: … pool: …\n          b: 1\n", ""},
		"a section":         {writeFile("a", "[db]\na=1\n[cache]\n# [x]\na=1\nb=«1|2»\n"), "[cache] …\n", "[db]"},
		"an item of a list": {writeFile("a", "jobs:\n- job: a\n- job: b\n  x: 1\n  y: «1|2»\n"), "jobs: … - job: b …\n", ""},
		"equal parents": {
			writeFile("a", "s {\n x\n on «1|2»\n}\ns {\n x\n on 1\n}\n") + writeFile("b", "s {\n x\n on 1\n}\ns {\n x\n on «1|2»\n}\n"),
			"line 3, in a\n      line 7, in b\n", "",
		},
		"19 repeats have context": {repeatFile(19, tracingOff), "auth:", "under"},
		"20 repeats are bare":     {repeatFile(19, tracingOff) + writeFile("gateway", authOff), "in gateway: under auth\n      in all but gateway: under tracing\n", ""},
		"two positions": {
			writeObject("v1", "Policy", "a", fmt.Sprintf(policy, "«1|2»", "1")) + writeObject("v1", "Policy", "b", fmt.Sprintf(policy, "1", "«1|2»")),
			"shop/b\n    spec.ingress[1].ports[0].endPort  1 → 2\n", "ingress[]",
		},
		"one name at two positions": {
			writeCustom("a", "{r: [{name: x, w: «1|2»}, {name: y}]}") + writeCustom("b", "{r: [{name: y}, {name: x, w: «1|2»}]}"),
			"a, b\n    spec.r[x].w  1 → 2\n", "",
		},
		"different values":    {writeFile("a", "db-a:«1|2»") + writeFile("b", "db-b:«1|2»") + writeFile("c", "db-c:«1|2»"), "db-b:1 → db-b:2", "{"},
		"a new tag":           {image("web", repository+":«1.4.0|1.5.0»"), "storefront:[1.4.0 → 1.5.0]\n", ""},
		"a lost repository":   {image("web", "«"+repository+":1.4.0|1.5.0»"), "storefront:1.4.0 → 1.5.0\n", "["},
		"the end of a URL":    {writeFile("a", "postgres://orders-db.prod.svc.cluster.local:5432/«orders|archive»"), "5432/[orders → archive]\n", ""},
		"a number in quotes":  {writeCustom("a", `{size: «1|"2"»}`), `1 → "2"`, ""},
		"the first route":     {writeCustom("a", "{http: [«|{name: rest, to: x}, »{name: api}]}"), "inserted as item 1, before api\n", ""},
		"the last route":      {writeCustom("a", "{http: [{name: api}«|, {name: rest, to: x}»]}"), "added as the last item\n", ""},
		"an init container":   {writeDeployment("a", "{initContainers: [«|{name: migrate}, »{name: backup}]}"), "inserted as item 1, before backup\n", ""},
		"a plain variable":    {writeContainer("a", "env: [«|{name: A, value: a}, »{name: B, value: b}]"), "env[A]  + a\n", "item"},
		"a variable in use":   {writeContainer("a", "env: [«|{name: A, value: a}, »{name: B, value: $(A)}]"), "inserted as item 1, before B\n", ""},
		"a flag before words": {writeContainer("a", "command: [rsync, «|--delete, »/src, /dst]"), "Pods\n    command  + --delete  inserted as item 2, before /src\n\n", ""},
		"a lost flag":         {writeContainer("a", "command: [rsync, «--delete, |»/src, /dst]"), "Pods\n    command  - --delete (removed)\n\n", ""},
		"swapped values":      {writeContainer("a", "args: [--a, «x|z», --b, «z|x»]"), "args[--a]  x → z\n    args[--b]  z → x\n", "order"},
		"another subject": {
			writeObject("rbac.authorization.k8s.io/v1", "RoleBinding", "a", "subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: '«ops|system:authenticated»'}]"),
			"subjects[].name  ops → system:authenticated\n", "renamed",
		},
		"another port": {writeObject("v1", "Service", "a", "spec: {ports: [{port: «80|81», protocol: TCP, targetPort: web}]}"), "spec.ports[].port  80 → 81\n", "renamed"},
		"a kept permission": {
			writeRole(everything + `«{apiGroups: [""], resources: [secrets], verbs: [get]}|»`), "- get on secrets  no loss: a wildcard", "",
		},
		"a known permission": {writeRole(`{apiGroups: [""], resources: [pods], verbs: [«"*"|get»]}`), "(*) on pods\n    rules  + get on pods  no gain: a wildcard", ""},
		"a new name":         {"«" + worker("mail", "a") + "|" + worker("post", "a") + "»", "± Deployment shop/post\n      renamed from mail: deleted and created, same content, new name also in labels and selector\n", "- Deployment shop/mail"},
		"new names, one edit": {
			"«" + worker("mail-old", "a") + worker("sms-old", "a") + "|" + worker("sms-new", "a") + worker("mail-new", "spot") + "»",
			"renamed from mail-old: deleted and created, new name also in labels and selector\n    nodeSelector.pool  a → spot\n", "",
		},
		"a reference doesn't follow a name": {writeCustom("«a|b»", "{secret: «a|b», size: 1}"), "spec.secret  a → b\n", "same content"},
		"unrelated objects":                 {"«" + image("web", "nginx:1") + "|" + image("cache", "redis:7") + "»", "+ Deployment shop/cache  redis:7\n", "compared"},
		"a small spec":                      {installed + "«|" + writeCustom("a", "{ingress: [{}]}") + "»", "shop/a\n    spec.ingress  + [{}]\n", ""},
		"a first installation":              {"«|" + writeCustom("a", "{ingress: [{}]}") + "»", "+ Router shop/a\n\n", "spec"},
		"equal small specs": {
			installed + "«|" + writeCustom("a", "{x: 1}") + writeCustom("b", "{x: 1}") + writeCustom("c", "{x: 1}") + writeCustom("d", "{x: 1}") + writeCustom("e", "{x: 2}") + "»",
			"+ 4 Routers in shop\n    a, b, c, d\n    spec.x  + 1\n\n+ Router shop/e\n    spec.x  + 2\n", "",
		},
		"access to the node": {
			"«|" + writeDeployment("a", "{hostPID: true, volumes: [{name: r, hostPath: {path: /}}], containers: [{name: app, securityContext: {privileged: true}}]}") + "»",
			"privileged container app, hostPID, hostPath /\n", "",
		},
		"images with digests": {
			moved("b", digest("1"), digest("2")) + moved("a", digest("3"), digest("4")), "image  shop/{a, b}:[v1 → v2]  with 2 new digests\n", "2222",
		},
		"a digest comes":  {moved("a", "", digest("2")) + moved("b", "", digest("4")), "v2@222222222222…", "new digests"},
		"a digest stays":  {moved("a", digest("1"), digest("1")) + moved("b", digest("2"), digest("2")), "111111111111…", "new digests"},
		"a lower version": {image("web", "web:«1.10.0|1.9.0»"), "web:1.9.0  lower version\n", ""},
		"looser rules": {
			writeSchema("a", "{required: [a«, b|»], properties: {a: {enum: [x«|, z»], maximum: «5|9», minLength: «2|1»}}}"), "    4 looser rules (--view", "tighter",
		},
		"tighter rules": {
			writeSchema("a", "{«|required: [b], »properties: {a: {enum: [x«, z|»], maximum: «9|5»}}}"),
			"3 tighter rules  enum: spec.a; maximum: spec.a; required: spec.b (--view", "looser",
		},
	} {
		t.Run(name, func(t *testing.T) {
			before, after := splitSides(c.text)
			got := viewChange(t, before, after)
			assert.Contains(t, got, c.want)
			if c.hidden != "" {
				assert.NotContains(t, got, c.hidden)
			}
		})
	}
}

func TestRisksStandBetweenImagesAndDeletions(t *testing.T) {
	for name, risk := range map[string]string{
		"probe":   writeContainer("risk", "«livenessProbe: {tcpSocket: {port: 1}}|»"),
		"budget":  writeObject("policy/v1", "PodDisruptionBudget", "risk", "spec: {minAvailable: «2|1»}"),
		"version": writeCustom("risk", "{version: «2.0.0|1.9.9»}"),
		"labels":  writeCustom("a, labels: {version: «2.0.0|1.9.9»}", "{}") + writeCustom("b, labels: {version: «2.0.0|1.9.9»}", "{}"),
	} {
		before, after := splitSides(risk + writeDeployment("web", "{containers: [{name: a, image: 'web:«1|2»'}]}") + "«" + writeFile("gone", "") + "|»")
		r := compareTexts(t, before, after)
		assert.Regexp(t, `(?s)shop/web.*(shop/risk|lower version).*shop/gone`, show(t, Review, 100, r), name)
		assert.Regexp(t, `(?s)shop/gone.*(shop/risk|lower version).*shop/web`, show(t, Markdown, 0, r), name)
	}
}

func TestRestartAppearsOnceInItsStrongestForm(t *testing.T) {
	text := ""
	for _, name := range []string{"a", "b", "c"} {
		text += writeContainer(name, "args: [«x|z»], workingDir: /«|"+name+"»")
	}
	before, after := splitSides(text)
	r := compareTexts(t, before, after)
	addEffects := func(describe func(f *plan.Finding)) {
		r.Effects = nil
		for _, o := range r.Objects {
			f := plan.Finding{Type: failon.RestartEffect, Severity: plan.SeverityInfo, Object: plan.EffectObject{Group: "apps", Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}}
			f.SetPredicate("stops its only Pod")
			describe(&f)
			r.Effects = append(r.Effects, f)
		}
	}
	assert.Equal(t, 1, strings.Count(show(t, Review, 100, r), "Pods"))

	addEffects(func(f *plan.Finding) {
		f.IsPlainRestart = true
		f.IsRecreate = true
		f.RestartedPods = 2
	})
	screen := show(t, Review, 100, r)
	assert.Contains(t, screen, "~ 3 Deployments in shop  stops 6 Pods first (Recreate)\n")
	assert.Equal(t, 1, strings.Count(screen, "Pods"))

	addEffects(func(*plan.Finding) {})
	screen = show(t, Review, 100, r)
	assert.Contains(t, screen, "stops its only Pod")
	assert.NotContains(t, screen, "restarts")
}

func TestDocumentsAdviseNoFlag(t *testing.T) {
	for _, name := range []string{"schema-details-are-counted", "version-labels-are-one-block", "moved-blocks-in-a-text"} {
		r := loadChange(t, name)
		assert.Contains(t, show(t, Review, 200, r), textView, name)
		assert.NotContains(t, show(t, Markdown, 0, r), textView, name)
		assert.NotContains(t, show(t, HTML, 0, r), textView, name)
	}
}
