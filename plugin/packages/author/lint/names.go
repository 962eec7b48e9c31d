package lint

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// namePrefix precedes the name of the instance in the name of each object.
const namePrefix = "d8a-"

// The names of Jobs and StatefulSets become parts of longer names and labels. If the name of
// the instance has 24 characters, the package can add 23 characters for these kinds, and 34 for
// others.
const (
	maxJobSuffix = 23
	maxSuffix    = 34
)

func (p *Package) prefix() string { return namePrefix + p.Instance + "-" }

func instancePrefix(p *Package, found func(report.Severity, string, string)) {
	for _, o := range p.Objects {
		suffix, ok := strings.CutPrefix(o.Name(), p.prefix())
		if !ok || suffix == "" {
			found(report.Error, templateOf(o), fmt.Sprintf(
				"%s: wanted a name that begins with d8a-INSTANCE- (%s), so that two instances can share a namespace", nameObject(o), p.prefix()))
		}
	}
}

func nameLength(p *Package, found func(report.Severity, string, string)) {
	for _, o := range p.Objects {
		suffix, ok := strings.CutPrefix(o.Name(), p.prefix())
		if !ok {
			continue
		}
		limit := maxSuffix
		switch o.GVK().Kind {
		case "StatefulSet", "Job", "CronJob":
			limit = maxJobSuffix
		}
		if len(suffix) > limit {
			found(report.Error, templateOf(o), fmt.Sprintf(
				"%s: wanted at most %d characters after d8a-INSTANCE-, found %d: an instance name can have 24 characters",
				nameObject(o), limit, len(suffix)))
		}
	}
}

// checkReach reports objects that the controller would reject. With follows, it instead reports objects
// that set the namespace of their instance. The controller accepts them, but Deckhouse's linter doesn't.
func checkReach(r confine.Rule, follows bool) func(*Package, func(report.Severity, string, string)) {
	return func(p *Package, found func(report.Severity, string, string)) {
		faults, err := confine.Space{Kinds: p.Kinds}.Faults(p.Objects)
		if err != nil && !follows {
			found(report.Error, "templates", err.Error())
		}
		for _, f := range faults {
			if f.Rule == r && follows == (r == confine.Namespace && p.FollowsNamespace[f.Object.Origin]) {
				found(report.Error, templateOf(f.Object), nameObject(f.Object)+": "+f.Text)
			}
		}
	}
}
