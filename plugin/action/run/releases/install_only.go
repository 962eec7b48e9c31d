package releases

import (
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// KeepInstallOnly keeps the live objects and values that charts render only for an installation. It
// returns the records without these objects, so that the plan doesn't delete them, and rules for the
// values.
func (s Set) KeepInstallOnly() (records map[string]*state.Record, more rules.Config) {
	records = maps.Clone(s.Records)
	for _, result := range s.Results {
		stay := map[object.Ref]bool{}
		rec := s.Records[result.Manifest]
		if rec == nil {
			continue
		}
		for _, release := range result.Releases {
			for _, only := range release.InstallOnly {
				of := builder.Release{Objects: []object.Ref{only.Ref}}
				if len(only.Paths) > 0 {
					more.RebaseRules = append(more.RebaseRules, installOnlyRules(release.Name, of, only.Paths, result.Objects)...)
					continue
				}
				for _, e := range rec.Entries {
					stay[e.Key.Ref()] = stay[e.Key.Ref()] || HasObject(of, e.Key.Ref())
				}
			}
		}
		if len(stay) > 0 {
			records[result.Manifest] = rec.Without(stay)
		}
	}
	return records, more
}

// installOnlyRules returns rules that keep the live values of fields.
func installOnlyRules(release string, of builder.Release, paths [][]any, objects []object.Object) []rules.RebaseRule {
	var out []rules.RebaseRule
	for _, o := range objects {
		ref := o.Ref()
		if !HasObject(of, ref) {
			continue
		}
		rule := rules.RebaseRule{
			At: rules.Place{Rule: "the chart of release " + release + ", which sets it only for an installation"},
			Matchers: []rules.ResourceMatcher{{
				Type:      rules.MatchKindNamespaceName,
				Kind:      ref.Kind,
				Namespace: ref.Namespace,
				Name:      ref.Name,
			}},
			Type:    rules.RebaseCopy,
			Sources: []rules.RebaseSource{rules.SourceExisting, rules.SourceNew},
		}
		for _, path := range paths {
			rule.Paths = append(rule.Paths, rulePath(path))
		}
		out = append(out, rule)
	}
	return out
}

// rulePath converts a path of builder.InstallOnly. The values of a Secret are always compared as data.
func rulePath(path []any) rules.RulePath {
	var out rules.RulePath
	for i, part := range path {
		switch part := part.(type) {
		case int:
			out = append(out, rules.PathPart{Index: &part})
		case string:
			if i == 0 && part == "stringData" {
				part = "data"
			}
			out = append(out, rules.PathPart{Key: part})
		}
	}
	return out
}
