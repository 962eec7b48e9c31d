package releases

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	revisions "github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func TestARevisionCountsIfAllItsReleasesRemain(t *testing.T) {
	current := []helm.Key{{Name: "web", Namespace: "shop"}, {Name: "new", Namespace: "shop"}}
	web := revisions.Chart{Release: "web", Namespace: "shop"}
	withCharts := func(charts ...revisions.Chart) revisions.Revision {
		return revisions.Revision{Charts: charts, Settings: revisions.Settings{DefaultNamespace: "shop"}}
	}
	for name, c := range map[string]struct {
		revision revisions.Revision
		want     bool
	}{
		"the same release":      {withCharts(web), true},
		"the default namespace": {withCharts(revisions.Chart{Release: "web"}), true},
		"a removed release":     {withCharts(web, revisions.Chart{Release: "db", Namespace: "shop"}), false},
		"another namespace":     {withCharts(revisions.Chart{Release: "web", Namespace: "old"}), false},
		"plain files":           {withCharts(), false},
		"an imported record":    {revisions.Revision{Charts: []revisions.Chart{web}, Imported: revisions.FromRecord}, false},
	} {
		assert.Equal(t, c.want, hasOnlyReleases(c.revision, current), name)
	}
}
