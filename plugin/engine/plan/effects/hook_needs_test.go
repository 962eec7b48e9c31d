package effects

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// hook returns an object with the annotation of an event. more are further annotations.
func hook(line, event, more string) string {
	words := strings.SplitN(strings.TrimSpace(line)+" ", " ", 3)
	return fmt.Sprintf("%s %s meta: {annotations: {helm.sh/hook: %s, %s}}, %s\n", words[0], words[1], event, more, words[2])
}

func TestHookThatCannotStart(t *testing.T) {
	const temporary = "helm.sh/hook-delete-policy: hook-succeeded"
	job := func(container, pod string) string {
		return "Job migrate spec: {template: {spec: " + podSpec(container, pod) + "}}"
	}
	withSecret := job("envFrom: [{secretRef: {name: s}}]", "")
	early := hook(withSecret, "pre-upgrade", "")
	late := hook(withSecret, "post-upgrade", "")
	withKey := hook(job("env: [{name: B, valueFrom: {configMapKeyRef: {name: c, key: B}}}]", ""), "pre-upgrade", "")
	creator := hook("Job init spec: {template: {spec: "+podSpec("args: [--secret=s]", "")+"}}", "pre-upgrade", "")
	certificate := "Certificate web spec: {secretName: s}\n"
	tooLate := func(name string) []string {
		return texts("warning Job n/migrate can't start as a pre-upgrade hook: it needs " + name + ", which the run only writes after it")
	}
	missing := func(event string) []string {
		return texts("warning Job n/migrate can't start as a " + event + " hook: it needs Secret s, which is missing then")
	}
	asNote := texts(strings.Replace(tooLate("Secret s")[0], "warning", "info", 1))
	checkScenarios(t, "missing-reference", map[string]scenario{
		"account of the chart":      {hooks: hook(job("", "serviceAccountName: a"), "pre-upgrade", ""), added: "ServiceAccount a", want: tooLate("ServiceAccount a")},
		"default account":           {hooks: hook(job("", "serviceAccountName: default"), "pre-upgrade", "")},
		"new Secret":                {hooks: early, added: "Secret s", want: tooLate("Secret s")},
		"Pod":                       {hooks: hook("Pod migrate spec: "+podSpec("envFrom: [{secretRef: {name: s}}]", ""), "pre-upgrade", ""), added: "Secret s", want: texts(strings.Replace(tooLate("Secret s")[0], "Job", "Pod", 1))},
		"existing Secret":           {hooks: early, others: "Secret s"},
		"Secret of the last run":    {hooks: early, files: "Secret s"},
		"new key":                   {hooks: withKey, files: "ConfigMap c data: {A: a}", edits: texts("A: a", "A: a, B: b"), want: tooLate("the key B of ConfigMap c")},
		"key that is removed next":  {hooks: withKey, files: "ConfigMap c data: {B: b}", edits: texts("B: b", "A: a")},
		"optional":                  {hooks: hook(job("envFrom: [{secretRef: {name: s, optional: true}}]", ""), "pre-upgrade", ""), added: "Secret s"},
		"pull secret":               {hooks: hook(job("", "imagePullSecrets: [{name: s}]"), "pre-upgrade", ""), added: "Secret s"},
		"earlier hook":              {hooks: hook("Secret s", "pre-upgrade", temporary) + early},
		"later hook":                {hooks: early + hook("Secret s", "pre-upgrade", ""), want: tooLate("Secret s")},
		"deleted earlier hook":      {hooks: hook("Secret s", "pre-upgrade", temporary) + late, want: missing("post-upgrade")},
		"after the objects":         {hooks: late, added: "Secret s"},
		"nothing creates it":        {hooks: early, want: missing("pre-upgrade")},
		"an operator may create it": {hooks: late, added: "Database db spec: {size: 1}", want: texts(strings.Replace(missing("post-upgrade")[0], "warning", "info", 1))},
		"earlier Job":               {hooks: creator + early},
		"later Job":                 {hooks: early + creator, want: missing("pre-upgrade")},
		"existing Certificate":      {hooks: early, files: certificate},
		"later Certificate":         {hooks: early, added: certificate, want: missing("pre-upgrade")},
		"apply deletes last":        {hooks: late, files: "Secret s", edits: texts("Secret s", "")},
		"Helm deletes first":        {hooks: late, files: "Secret s", edits: texts("Secret s", ""), isOfHelm: true, want: missing("post-upgrade")},
		"another manifest":          {hooks: early, added: "Secret s", editPlan: func(p *plan.Plan) { p.Objects[0].Manifest = "base" }},
		"suspended":                 {hooks: strings.Replace(early, "spec: {", "spec: {suspend: true, ", 1), added: "Secret s", want: asNote},
		"accepted":                  {hooks: hook(withSecret, "pre-upgrade", plan.AcceptAnnotation+": missing-reference"), added: "Secret s", want: asNote},
		"forbidden":                 {hooks: early, forbidden: "Secret", want: texts("not-checked Job n/migrate is not checked for missing references: you may not list Secrets")},
	})
}

func TestHookThatIsDeletedMeetsNoNeed(t *testing.T) {
	user := web("Deployment", "envFrom: [{secretRef: {name: s}}]", "")
	checkScenarios(t, "missing-reference", map[string]scenario{
		"it stays": {added: user, hooks: hook("Secret s", "pre-upgrade", "")},
		"it is deleted": {
			added: user,
			hooks: hook("Secret s", "pre-upgrade", "helm.sh/hook-delete-policy: hook-succeeded"),
			want:  texts("warning Deployment n/web can't start new Pods: neither the cluster nor the plan has Secret s, which its policy hook-succeeded deletes"),
		},
	})
}
