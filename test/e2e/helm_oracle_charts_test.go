package e2e

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// Every object of a random chart has this label, and its content in this annotation.
const (
	chartLabel        = "example.com/of-chart"
	contentAnnotation = "example.com/content"
)

// sharedMark is a comment in each hook that is also an ordinary object.
const sharedMark = "# also an object"

// chartDocument is one object or hook of a random chart.
type chartDocument struct {
	kind, name string
	// annotations are lines of YAML.
	annotations []string
	// change is what the second version does: changes, adds, removes, or nothing.
	change string
}

func choose[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

// newRandomChart returns the files of a chart by their paths, and the values of its second version.
// Its subchart has two aliases, and one of them may exist in only one version.
func newRandomChart(random *rand.Rand) (files map[string]string, secondValues string) {
	secondValues = "{global: {v: 2}}"
	onlyHooks := random.IntN(6) == 0
	own, sub := newRandomDocuments(random, onlyHooks), newRandomDocuments(random, onlyHooks)
	// The plugin upgrades only if something has changed. That may be nothing but one document.
	if random.IntN(3) == 0 {
		for i := range own {
			own[i].change = ""
		}
		for i := range sub {
			sub[i].change = ""
		}
	} else {
		secondValues = choose(random, secondValues, "{global: {v: 2}, second: {enabled: false}}")
	}
	own = append(own, choose(random,
		chartDocument{"ConfigMap", "changed", []string{"helm.sh/hook: " + choose(random, "pre-upgrade", "post-install", "post-delete")}, choose(random, "changes", "adds")},
		chartDocument{"ConfigMap", "changed", []string{"helm.sh/hook: post-upgrade"}, "changes"},
		chartDocument{"ConfigMap", "changed", nil, choose(random, "changes", "removes")},
	))
	if !onlyHooks || len(own[len(own)-1].annotations) == 0 {
		own = append(own, chartDocument{kind: "ConfigMap", name: "stays"})
	}
	if slices.ContainsFunc(slices.Concat(own, sub), chartDocument.isChangedDeletionHook) {
		own = append(own, chartDocument{kind: "ConfigMap", name: "rolled-back", change: "changes"})
	}
	files = map[string]string{
		"Chart.yaml": `{apiVersion: v2, name: top, version: 1.0.0, dependencies: [
  {name: sub, version: 1.0.0, alias: first}, {name: sub, version: 1.0.0, alias: second, condition: second.enabled}]}`,
		"values.yaml":           "{global: {v: 1}, second: {enabled: true}}",
		"charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0}",
	}
	for dir, documents := range [][]chartDocument{own, sub} {
		for _, d := range documents {
			files[fmt.Sprintf("%stemplates/%d.yaml", []string{"", "charts/sub/"}[dir], random.IntN(3))] += d.template()
		}
	}
	return files, secondValues
}

// lifeTemplates have an object that is only rendered if it is missing or Helm's marks name the release, a password
// that lookup keeps, hooks that show the mode and the image, and a hook that fails on request.
const lifeTemplates = `{{- $old := lookup "v1" "ConfigMap" .Release.Namespace "owned" }}
{{- if or (not $old) (and (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $old) .Release.Name)
  (eq (dig "metadata" "labels" "app.kubernetes.io/managed-by" "" $old) "Helm")) }}
{apiVersion: v1, kind: ConfigMap, metadata: {name: owned, labels: {LABEL: "true"}}}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata: {name: password, labels: {LABEL: "true"}}
data: {generated: {{ dig "data" "generated" (randAlphaNum 20 | b64enc) (lookup "v1" "Secret" .Release.Namespace "password") }}}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: mode
  labels: {LABEL: "true"}
  annotations: {helm.sh/hook: "pre-install,pre-upgrade", CONTENT: "{{ .Release.IsInstall }}"}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: image
  labels: {LABEL: "true"}
  annotations: {helm.sh/hook: "pre-install,pre-upgrade", CONTENT: "{{ .Release.IsUpgrade }} {{ gt .Release.Revision 1 }}"}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "{{ .Values.image | default "example.com/app:1" }}"}]}}}
{{- if .Release.IsUpgrade }}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: only-upgrade, labels: {LABEL: "true"}, annotations: {helm.sh/hook: pre-upgrade}}}
{{- end }}
{{- with .Values.global.fail }}
---
apiVersion: batch/v1
kind: Job
metadata: {name: fails, labels: {LABEL: "true"}, annotations: {helm.sh/hook: {{ . }}, helm.sh/hook-weight: "WEIGHT"}}
spec:
  backoffLimit: 0
  template:
    metadata: {annotations: {standin.tazuna.dev/fail: "1"}}
    spec: {restartPolicy: Never, containers: [{name: a, image: "example.com/a:1"}]}
{{- end }}
`

// addLifeTemplates adds the parts whose behaviour depends on the earlier steps. GROUP stands for the group of the CRD.
func addLifeTemplates(files map[string]string, changesAlways bool) {
	text := lifeTemplates
	if changesAlways {
		text += `---
{apiVersion: v1, kind: ConfigMap, metadata: {name: random, labels: {LABEL: "true"}}, data: {generated: "{{ randAlphaNum 20 }}"}}`
	}
	weight := "1"
	for _, file := range files {
		if strings.Contains(file, sharedMark) { // Helm would lose that object, if a later hook failed
			weight = "-2"
		}
	}
	files["templates/life.yaml"] = strings.NewReplacer("LABEL", chartLabel, "CONTENT", contentAnnotation, "WEIGHT", weight).Replace(text)
	files["crds/things.yaml"] = thingsDefinition
}

const thingsDefinition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: things.GROUP}
spec:
  group: GROUP
  scope: Namespaced
  names: {kind: Thing, plural: things}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]`

// newRandomDocuments returns documents with few names and weights, so that their order needs every rule.
func newRandomDocuments(random *rand.Rand, onlyHooks bool) (all []chartDocument) {
	for range 3 + random.IntN(4) {
		d := chartDocument{
			kind: choose(random, "ConfigMap", "ConfigMap", "Secret", "Secret", "ServiceAccount", "ServiceAccount", "Job"),
			name: choose(random, "a", "b", "c"), change: choose(random, "", "", "changes", "adds", "removes"),
		}
		switch role := random.IntN(8); {
		case slices.ContainsFunc(all, func(other chartDocument) bool { return other.kind == d.kind && other.name == d.name }):
			continue
		case onlyHooks || role > 2 || d.kind == "Job":
			d.annotations = newHookAnnotations(random, d.kind)
		case role == 0:
			d.annotations = choose(random, nil, []string{"helm.sh/resource-policy: keep"})
		case role == 1: // both a hook and an ordinary object
			all = append(all, chartDocument{kind: d.kind, name: d.name, annotations: []string{
				"helm.sh/hook: pre-install,pre-upgrade", "helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded", sharedMark,
			}})
			d.change = choose(random, "", "changes")
		}
		all = append(all, d)
	}
	return all
}

func newHookAnnotations(random *rand.Rand, kind string) []string {
	events := []string{"pre-install", "post-install", "pre-upgrade", "post-upgrade", "pre-delete", "post-delete", "test", "pre-rollback"}
	random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
	annotations := []string{"helm.sh/hook: " + strings.Join(events[:1+random.IntN(4)], ",")}
	if weight := choose(random, "", "", "0", "-1", "2", "10"); weight != "" {
		annotations = append(annotations, fmt.Sprintf("helm.sh/hook-weight: %q", weight))
	}
	policy := choose(random, "", "before-hook-creation", "hook-succeeded", "hook-failed", "before-hook-creation,hook-succeeded")
	if kind == "Job" && policy == "hook-failed" { // Helm would keep the completed Job, and run nothing
		policy += ",before-hook-creation"
	}
	if policy != "" {
		annotations = append(annotations, "helm.sh/hook-delete-policy: "+policy)
	}
	return annotations
}

func (d chartDocument) isChangedDeletionHook() bool {
	text := strings.Join(d.annotations, "\n")
	return d.change != "" && (strings.Contains(text, "pre-delete") || strings.Contains(text, "post-delete"))
}

func (d chartDocument) template() string {
	condition, content, apiVersion, spec := "true", "same", "v1", ""
	switch d.change {
	case "changes":
		content = "v{{ .Values.global.v }}"
	case "adds":
		condition = "ge (int .Values.global.v) 2"
	case "removes":
		condition = "eq (int .Values.global.v) 1"
	}
	if d.kind == "Job" {
		apiVersion, spec = "batch/v1", `spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "example.com/a:1"}]}}}`
	}
	return fmt.Sprintf(`{{- if %s }}
---
apiVersion: %s
kind: %s
metadata:
  name: %s-{{ .Chart.Name }}
  labels: {%s: "true"}
  annotations:
    %s
%s
{{- end }}
`, condition, apiVersion, d.kind, d.name, chartLabel, strings.Join(append([]string{contentAnnotation + ": " + content}, d.annotations...), "\n    "), spec)
}
