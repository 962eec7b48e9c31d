package targeting

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func newEnvironment(name string, namespaces ...string) state.Header {
	h := state.Header{Address: state.Address{Manifest: "api", Qualifier: name}, Namespaces: namespaces, DefaultNamespace: "default"}
	if len(namespaces) > 0 {
		h.DefaultNamespace = namespaces[0]
	}
	return h
}

func newFurther(name string, namespaces ...string) state.Header {
	h := newEnvironment(name, namespaces...)
	h.IsInstallation = true
	return h
}

// summarize returns "ENVIRONMENT in NAMESPACE" for each target.
func summarize(targets []Target) string {
	var texts []string
	for _, t := range targets {
		text := cmp.Or(t.Qualifier, "first") + " in " + t.Namespace
		if t.FormerNamespace != "" {
			text += " from " + t.FormerNamespace
		}
		if !t.IsInstallation {
			text = "environment " + text
		}
		if t.IsAssumed {
			text = "assumed " + text
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ", ")
}

func TestResolve(t *testing.T) {
	type records = []state.Header
	first := newEnvironment("", "prod", "monitoring")
	second := newFurther("staging", "staging", "monitoring")
	live := newEnvironment("live", "live")
	team := newEnvironment("team", "team")
	team.RecordNamespace = "team"
	one := records{first}
	two := records{first, second}
	follows := &Built{FollowsNamespace: true}
	file := &config.File{Traits: config.Traits{DescribesProject: true}, Declared: []config.Environment{{Name: "live", Namespace: "shop"}, {Name: "team"}}}

	for name, c := range map[string]struct {
		q           Request
		records     records
		want, fails string
	}{
		"the first apply":              {q: Request{Use: Build, Namespace: "prod", Built: follows}, want: "first in prod"},
		"-n of the record":             {q: Request{Use: Build, Namespace: "prod", Built: follows}, records: two, want: "first in prod"},
		"another -n":                   {q: Request{Use: Build, Namespace: "qa", Built: follows}, records: one, want: "qa in qa"},
		"another context":              {q: Request{Use: Build, ContextNamespace: "qa", Built: follows}, records: one, want: "first in prod"},
		"-n without an effect":         {q: Request{Use: Build, Namespace: "qa", Built: &Built{Namespaces: []string{"prod"}}}, records: two, want: "first in qa from prod"},
		"-n for cluster objects":       {q: Request{Use: Build, Namespace: "qa", Built: follows}, records: records{newEnvironment("")}, want: "first in qa from default"},
		"-n with a taken name":         {q: Request{Use: Build, Namespace: "qa", Built: follows}, records: records{newFurther("qa", "other")}, want: "qa-2 in qa"},
		"-n of an environment":         {q: Request{Use: Build, Namespace: "shop", Built: follows, File: file}, records: one, fails: "use -e live"},
		"a move":                       {q: Request{Use: Build, Namespace: "qa", Moves: true, Built: follows}, records: one, want: "first in qa from prod"},
		"a move among several":         {q: Request{Use: Build, Namespace: "qa", Moves: true, Built: follows}, records: two, fails: "api/prod, api/staging: --change-namespace"},
		"a named move":                 {q: Request{Use: Build, Namespace: "qa", Moves: true, Qualifier: new("prod"), Built: follows}, records: two, want: "first in qa from prod"},
		"a repeated move":              {q: Request{Use: Build, Namespace: "staging", Moves: true, Qualifier: new("qa"), Built: follows}, records: two, want: "staging in staging"},
		"a move onto another":          {q: Request{Use: Build, Namespace: "prod", Moves: true, Qualifier: new("staging"), Built: follows}, records: two, fails: "has the installation api/prod"},
		"a name against -n":            {q: Request{Use: Build, Namespace: "qa", Qualifier: new("staging"), Built: follows}, records: two, fails: "isn't in namespace qa"},
		"-n selects":                   {q: Request{Use: Undo, Namespace: "staging"}, records: two, want: "staging in staging"},
		"-n selects none":              {q: Request{Use: Undo, Namespace: "qa"}, records: two, fails: "none is in namespace qa"},
		"-n misses the only one":       {q: Request{Use: Undo, Namespace: "qa"}, records: one, fails: "has no objects in namespace qa"},
		"-n of a shared namespace":     {q: Request{Use: Undo, Namespace: "monitoring"}, records: two, fails: "api/prod, api/staging"},
		"the context selects":          {q: Request{Use: Build, ContextNamespace: "staging", Built: follows}, records: two, want: "staging in staging"},
		"the context selects none":     {q: Request{Use: Undo}, records: two, fails: "api/prod, api/staging: use -n"},
		"the first one is destroyed":   {q: Request{Use: Undo, ContextNamespace: "prod"}, records: records{second}, fails: "api/staging: use -n"},
		"reading shows all":            {q: Request{ContextNamespace: "prod"}, records: two, want: "first in prod, staging in staging"},
		"reading with -n":              {q: Request{Namespace: "staging"}, records: two, want: "staging in staging"},
		"a mistyped qualifier":         {q: Request{Use: Undo, Qualifier: new("stage")}, records: two, fails: "known: api/prod, api/staging"},
		"an undeclared qualifier":      {q: Request{Use: Build, Qualifier: new("old"), File: file}, records: records{newEnvironment("old")}, fails: "doesn't declare"},
		"-e":                           {q: Request{Use: Build, Environment: "qa"}, records: records{live}, want: "environment qa in default"},
		"the only environment":         {q: Request{Use: Undo}, records: records{live}, want: "assumed environment live in live"},
		"no namespace selects -e":      {q: Request{Use: Undo, Namespace: "live", ContextNamespace: "live"}, records: records{live, newEnvironment("qa", "qa")}, fails: "live, qa: use -e"},
		"a record elsewhere":           {q: Request{Use: Undo, File: file}, records: records{live, team}, fails: "live, team: use -e"},
		"a declared installation":      {q: Request{Use: Build, Environment: "live", File: file}, records: records{newFurther("live", "live")}, want: "environment live in live"},
		"an empty -e, recorded":        {q: Request{Use: Undo, IsEnvironmentEmpty: true}, records: records{live}, fails: "-e is empty"},
		"an empty -e, declared":        {q: Request{Use: Undo, IsEnvironmentEmpty: true, File: file}, records: one, fails: "-e is empty"},
		"an empty -e, harmless":        {q: Request{Use: Undo, IsEnvironmentEmpty: true}, records: one, want: "first in prod"},
		"an empty qualifier":           {q: Request{Use: Undo, Qualifier: new("")}, records: one, fails: "empty environment"},
		"an edit with another -n":      {q: Request{Use: Single, Namespace: "staging"}, records: one, fails: "no objects in namespace staging"},
		"an edit with its name":        {q: Request{Use: Single, Namespace: "staging", Qualifier: new("prod")}, records: one, want: "first in prod"},
		"reading with another -n":      {q: Request{Namespace: "qa"}, records: one},
		"reading with a second -n":     {q: Request{Namespace: "monitoring"}, records: one, want: "first in prod"},
		"reading a name against -n":    {q: Request{Namespace: "prod", Qualifier: new("staging")}, records: two},
		"reading -e against -n":        {q: Request{Namespace: "qa", Environment: "live"}, records: records{live}},
		"reading cluster objects":      {q: Request{Namespace: "qa"}, records: records{newEnvironment("")}, want: "first in default"},
		"reading prefers the home":     {q: Request{Namespace: "prod"}, records: records{first, newFurther("qa", "qa", "prod")}, want: "first in prod"},
		"filtering with another -n":    {q: Request{Namespace: "qa", FiltersObjects: true}, records: one, want: "first in prod"},
		"a former name":                {q: Request{Use: Build, Built: follows, Former: &second}, want: "staging in staging"},
		"an empty qualifier for state": {q: Request{Use: Single, Qualifier: new("")}, records: two, want: "first in prod"},
	} {
		t.Run(name, func(t *testing.T) {
			c.q.Manifest = "api"
			c.q.File = cmp.Or(c.q.File, &config.File{})
			c.q.ContextNamespace = cmp.Or(c.q.ContextNamespace, "default")
			targets, err := Resolve(c.q, c.records)
			if c.fails != "" {
				require.ErrorContains(t, err, c.fails)
				return
			}
			require.NoError(t, err)
			assert.Equal(t, c.want, summarize(targets))
			if len(c.records) > 0 && c.records[0].Qualifier == "" && c.q.IsSettledBy(c.records[0]) {
				assert.Empty(t, targets[0].Qualifier, "the shortcut would choose another record")
			}
		})
	}
}

func TestIsMixed(t *testing.T) {
	toKey := func(word string) state.Key {
		namespace, name, _ := strings.Cut(word, "/")
		return state.Key{Manifest: "api", Version: "v1", Kind: "ConfigMap", Namespace: namespace, Name: name}
	}
	for name, c := range map[string]struct {
		entries, leftover, namespace string
		want                         bool
	}{
		"the other one was applied last": {"prod/a qa/a", "prod/a", "prod", true},
		"this one was applied last":      {"prod/a qa/a", "qa/a", "prod", true},
		"names differ by namespace":      {"prod/a qa/b", "prod/a", "qa", true},
		"the history is unknown":         {"prod/a qa/a", "?", "prod", true},
		"a copy on purpose":              {"prod/a qa/a", "", "prod", false},
		"an object was removed":          {"prod/a monitoring/b", "monitoring/b", "prod", false},
		"no namesakes and no history":    {"prod/a monitoring/b", "?", "prod", false},
	} {
		var entries []state.Entry
		leftover := sets.New[object.Ref]()
		for word := range strings.FieldsSeq(c.entries) {
			entries = append(entries, state.Entry{Key: toKey(word)})
		}
		if leftover.Insert(toKey(c.leftover).Ref()); c.leftover == "?" {
			leftover = nil
		}
		rec := state.RecordOf("api", entries)
		rec.DefaultNamespace = "prod"
		assert.Equal(t, c.want, IsMixed(rec, c.namespace, leftover), name)
	}
}

func TestTargetOfARenamedInstallationHasTheNewName(t *testing.T) {
	q := Request{Use: Build, Manifest: "shop", File: &config.File{}}
	assert.Equal(t, "shop/staging", q.Describe(newFurther("staging", "staging")).Name)
}
