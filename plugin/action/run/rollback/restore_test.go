package rollback

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func testHasher() mask.Hasher {
	return mask.Hasher{Key: make([]byte, 32), Secrets: mask.NewSecrets("hunter-one", "hunter-two")}
}

// entries returns the entries that an apply of these objects records.
func entries(t *testing.T, texts ...string) (out []state.Entry) {
	t.Helper()
	for _, text := range texts {
		if text == "" {
			continue
		}
		o, h := object.Object{Body: body(t, text)}, testHasher()
		keyed, err := h.Keyed(o.Body)
		require.NoError(t, err)
		hash, err := h.Content(o.Body)
		require.NoError(t, err)
		out = append(out, state.Entry{Key: state.KeyOf("m", o), ContentHash: hash, Body: keyed, Hidden: h.Hidden(o.Body), Outlines: h.Outlines(o.Body)})
	}
	return out
}

func newDestination(then, now []state.Entry) Destination {
	wasRecorded := func(ref object.Ref) bool { _, ok := state.RecordOf("m", then).Find(ref); return ok }
	return Destination{WasRecorded: wasRecorded, Name: "revision 2", Revision: history.Revision{Number: 2, Result: history.Done}, Entries: then, Record: state.RecordOf("m", now), HashKey: testHasher().Key}
}

func TestRestoreNeverWritesAHash(t *testing.T) {
	of := func(version, kind string) func(string) string {
		return func(rest string) string {
			return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: a}, %s}", version, kind, rest)
		}
	}
	secret, app, crd := of("v1", "Secret"), of("x.io/v1", "App"), of("apiextensions.k8s.io/v1", "CustomResourceDefinition")
	const kept, refused = "kept", "refused"
	for name, c := range map[string]struct {
		then, now, live, want, differs string
	}{
		"the same Secret":         {secret("stringData: {k: a}, type: t1"), secret("stringData: {k: a}, type: t2"), secret("data: {k: YQ==}"), secret("stringData: {k: a}, type: t1"), ""},
		"a rotated Secret":        {secret("data: {k: YQ==}"), secret("data: {k: Yg==}"), secret("data: {k: Yg==}"), kept, "differ from revision 2: k"},
		"rotated by hand":         {secret("data: {k: YQ==}"), secret("data: {k: YQ==}"), secret("data: {k: Yg==}"), kept, "differ from revision 2: k"},
		"a later key":             {secret("data: {k: YQ==}"), secret("data: {k: YQ==, l: Yg==}"), secret("data: {k: YQ==, l: Yg==}"), kept, "differ from revision 2: l"},
		"the key of a controller": {secret("data: {k: YQ==}"), secret("data: {k: YQ==}"), secret("data: {k: YQ==, l: Yg==}"), secret("data: {k: YQ==}"), ""},
		"a pruned Secret":         {secret("data: {k: YQ==}"), "", "", kept, "it is missing"},
		"a pruned empty Secret":   {secret("type: t"), "", "", secret("type: t"), ""},
		"the same hidden value":   {app("v: 1, p: hunter-one"), app("v: 2, p: hunter-one"), app("v: 2, p: hunter-one"), app("v: 1, p: hunter-one"), ""},
		"a rotated hidden value":  {app("v: 1, p: hunter-one"), app("v: 2, p: hunter-two"), app("v: 2, p: hunter-two"), app("v: 1, p: hunter-two"), "differ from revision 2: p"},
		"a removed hidden value":  {app("v: 1, p: hunter-one"), app("v: 2"), app("v: 2"), refused, ""},
		"its object is missing":   {app("v: 1, p: hunter-one"), "", "", refused, ""},
		"a variable has moved": {
			app("env: [{name: P, value: hunter-one}]"), app("env: [{name: A, value: b}, {name: P, value: hunter-two}]"),
			app("env: [{name: A, value: b}, {name: P, value: hunter-two}]"), app("env: [{name: P, value: hunter-two}]"), "env[P].value",
		},
		"an argument has stayed": {app("args: [a, hunter-one]"), app("args: [b, hunter-two]"), app("args: [b, hunter-two]"), app("args: [a, hunter-two]"), "args[1]"},
		"an argument has moved":  {app("args: [a, hunter-one]"), app("args: [hunter-two, a]"), app("args: [hunter-two, a]"), refused, ""},
		"a newer definition":     {crd("spec: {v: 1}"), crd("spec: {v: 2}"), crd("spec: {v: 2}"), kept, ""},
		"a later definition":     {"", crd("spec: {v: 2}"), crd("spec: {v: 2}"), kept, ""},
		"a deleted definition":   {crd("spec: {v: 1}"), "", "", crd("spec: {v: 1}"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			destination, live := newDestination(entries(t, c.then), entries(t, c.now)), map[object.Ref]Live{}
			for _, e := range destination.ToRead() {
				if c.live != "" {
					live[e.Key.Ref()] = Live{Body: body(t, c.live)}
				}
			}
			r := destination.Restore(live)
			switch c.want {
			case kept:
				assert.Len(t, r.Kept, 1)
				assert.Empty(t, r.Objects)
			case refused:
				assert.Len(t, r.Refused, 1)
				assert.Len(t, r.Objects[0].Body, 3, "only its identity")
			default:
				require.Len(t, r.Objects, 1)
				assert.Equal(t, object.Normalise(body(t, c.want)), r.Objects[0].Body)
				assert.Empty(t, r.Refused)
			}
			p := &plan.Plan{}
			_, cautions := r.Describe(p)
			assert.Contains(t, strings.Join(cautions.Mistakes().Messages(), "\n"), c.differs)
			assert.Equal(t, c.differs != "", r.Check(p, false) != nil, "needs --keep-current-secrets")
			assert.NoError(t, r.Check(p, true))
		})
	}
}

func TestUnknownSecretValuesCountAsChanged(t *testing.T) {
	const text = "{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {k: YQ==}}"
	ref, destination := object.RefOf(body(t, text)), newDestination(entries(t, text), entries(t, text))
	assert.Contains(t, destination.Restore(map[object.Ref]Live{ref: {Err: errors.New("forbidden")}}).secrets[0].Reason, "can't be read")
	destination.HashKey = nil
	assert.Contains(t, destination.Restore(map[object.Ref]Live{ref: {Body: body(t, text)}}).secrets[0].Reason, "key for hashes")
}

func TestRestoreSelectsTheObjectsThatRan(t *testing.T) {
	names := []string{"own", "left-over", "unknown", "lost"}
	record := func(changed string) []state.Entry {
		var texts []string
		for _, name := range names {
			value := changed
			if name == "unknown" {
				value = "same"
			}
			texts = append(texts, fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {k: %s}}", name, value))
		}
		return entries(t, texts...)
	}
	then, now := record("old"), record("new")
	then[2].Body, then[3].Body = nil, nil
	destination := newDestination(then, now)
	destination.Leftover = []object.Ref{then[1].Key.Ref()}
	r := destination.Restore(nil)
	var got []string
	for _, o := range r.Objects {
		got = append(got, o.Name())
	}
	assert.Equal(t, []string{"own", "left-over"}, got)
	assert.Equal(t, []object.Ref{then[2].Key.Ref(), then[3].Key.Ref()}, r.Kept)
	assert.Equal(t, []object.Ref{then[3].Key.Ref()}, r.ListUnrestored(&plan.Plan{}, report.Selection{}))
	assert.NoError(t, r.Check(&plan.Plan{}, true), "a lost object doesn't stop the others")
}

func TestNoPodStartsWithoutItsSecret(t *testing.T) {
	const (
		variable = "containers: [{env: [{name: P, valueFrom: {secretKeyRef: {name: s, key: k}}}]}]"
		secret   = "{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {k: YQ==}}"
		other    = "{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {l: YQ==}}"
	)
	planned := func(op plan.Op, text string) *plan.Object {
		o := object.Object{Body: body(t, text)}
		return &plan.Object{Ref: o.Ref(), Op: op, Desired: o}
	}
	for name, c := range map[string]struct {
		pod, live, recorded, created, refusal string
		op                                    plan.Op
	}{
		"it exists":                {pod: variable, live: secret, op: plan.OpCreate},
		"it is missing":            {pod: variable, recorded: secret, op: plan.OpCreate, refusal: "which is missing"},
		"its key is missing":       {pod: variable, live: other, recorded: secret, op: plan.OpCreate, refusal: "the key k"},
		"a volume needs the key":   {pod: "volumes: [{secret: {secretName: s, items: [{key: k}]}}]", live: other, recorded: secret, op: plan.OpReplace, refusal: "the key k"},
		"it is optional":           {pod: "containers: [{envFrom: [{secretRef: {name: s, optional: true}}]}]", op: plan.OpCreate},
		"no Pod starts":            {pod: variable, op: plan.OpUpdate},
		"the plan creates it":      {pod: variable, created: secret, op: plan.OpCreate},
		"no revision has it":       {pod: variable, op: plan.OpCreate},
		"a dangling pull secret":   {pod: "imagePullSecrets: [{name: s}]", op: plan.OpCreate},
		"a pull secret was pruned": {pod: "imagePullSecrets: [{name: s}]", recorded: secret, op: plan.OpCreate, refusal: "which is missing"},
	} {
		workload := planned(c.op, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {template: {spec: {"+c.pod+"}}}}")
		p, live := &plan.Plan{Objects: []*plan.Object{workload}}, Live{}
		if c.created != "" {
			p.Objects = append(p.Objects, planned(plan.OpCreate, c.created))
		}
		if c.live != "" {
			live.Body = body(t, c.live)
		}
		r := newDestination(entries(t, c.recorded), nil).Restore(nil)
		check := r.CheckNeededSecrets(func(context.Context, object.Ref) Live { return live })
		reason, _, err := check(t.Context(), &planner.Draft{Plan: p}, workload)
		require.NoError(t, err)
		assert.Contains(t, reason, c.refusal, name)
		assert.Equal(t, c.refusal != "", reason != "", name)
		assert.Equal(t, c.refusal != "", r.Check(p, true) != nil, name)
	}
}

func TestPrunedLeftoversReturnUnlessTheyAreRisky(t *testing.T) {
	then := entries(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: plain}}", "{apiVersion: batch/v1, kind: Job, metadata: {name: job}}",
		"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: claim}}", "{apiVersion: v1, kind: Secret, metadata: {name: secret}, data: {k: YQ==}}")
	destination, p := newDestination(then, nil), &plan.Plan{}
	for _, e := range then {
		destination.Leftover = append(destination.Leftover, e.Key.Ref())
	}
	r := destination.Restore(nil)
	_, cautions := r.Describe(p)
	require.Len(t, r.Objects, 1)
	assert.Equal(t, "plain", r.Objects[0].Name())
	assert.Len(t, cautions.Mistakes().Messages(), 2, "the PVC and the Secret")
	assert.NoError(t, r.Check(p, false))
}

func TestEachKeptFieldIsNamedAndALostImageNeedsTheFiles(t *testing.T) {
	const text = "{apiVersion: x.io/v1, kind: App, metadata: {name: a}, spec: {a: V, b: V, c: V, d: V, e: V, f: V, image: V}}"
	then := entries(t, strings.ReplaceAll(text, ": V", ": hunter-one"))
	now := strings.ReplaceAll(text, ": V", ": hunter-two")
	ref := then[0].Key.Ref()
	r := newDestination(then, entries(t, now)).Restore(map[object.Ref]Live{ref: {Body: body(t, now)}})

	p := &plan.Plan{}
	assert.Len(t, r.ListKeptFields(p), 7)
	assert.Equal(t, []object.Ref{ref}, r.AdviseOnSecrets(p).LostImages)
	require.ErrorContains(t, r.Check(p, false), "earlier files")
	assert.NotContains(t, r.Check(p, false).Error(), "--keep-current-secrets")
	assert.NoError(t, r.Check(p, true))
}

func TestDefinitionThatOnlyAddsFields(t *testing.T) {
	const earlier = "{versions: [{name: v1, schema: {type: object, properties: {size: {type: integer}}}}]}"
	parse := func(spec string) any {
		return body(t, "{apiVersion: x.io/v1, kind: App, metadata: {name: a}, spec: "+spec+"}")["spec"]
	}
	for edit, want := range map[[2]string]bool{
		{"size: {", "color: {type: string}, size: {"}:        true,
		{"type: integer", "type: integer, description: New"}: true,
		{"type: integer", "type: string"}:                    false,
		{"type: integer", "type: integer, maximum: 3"}:       false,
		{"size:", "count:"}:                                  false,
		{"type: object", "type: object, required: [size]"}:   false,
		{"[{name: v1", "[{name: v2}, {name: v1"}:             true,
		{"name: v1", "name: v2"}:                             false,
		{"name: v1", "name: v1, storage: false"}:             false,
	} {
		now := strings.Replace(earlier, edit[0], edit[1], 1)
		assert.Equal(t, want, onlyAddsFields(parse(earlier), parse(now), "spec"), now)
	}
}

func TestArgumentsAreMatchedByTheirFlag(t *testing.T) {
	hash := hashOf(t, "Old7x2Kq94mZt1")
	for name, c := range map[string]struct {
		earlier, live []any
		outline       string
		want          any
	}{
		"a joined flag":   {[]any{"-v", hash}, []any{"--token=new", "-v"}, "--token=" + mask.Hidden, "--token=new"},
		"a separate flag": {[]any{"--password", hash}, []any{"-v", "--password", "new"}, mask.Hidden, "new"},
		"a URL":           {[]any{"run", hash}, []any{"db://a:new@db", "run"}, "db://a:" + mask.Hidden + "@db", "db://a:new@db"},
		"another flag":    {[]any{"-v", hash}, []any{"-v", "--key=new"}, "--token=" + mask.Hidden, nil},
		"a repeated flag": {[]any{"-v", hash}, []any{"--token=a", "--token=b"}, "--token=" + mask.Hidden, nil},
	} {
		list := argumentList{items: c.earlier, at: object.Path{"args"}, outlines: mask.Outlines{{Path: object.Path{"args", "1"}, Text: c.outline}}}
		assert.Equal(t, c.want, list.findLive(1, nil, c.live), name)
	}
}

// hashOf returns the hash that a record stores for a password.
func hashOf(t *testing.T, password string) any {
	t.Helper()
	keyed, err := mask.Hasher{Key: []byte("key")}.Keyed(body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {password: "+password+"}}"))
	require.NoError(t, err)
	return object.Field(keyed, "data", "password")
}
