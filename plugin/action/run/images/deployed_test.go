package images

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// placeImages gives each word to a Deployment of its own. "-" is a missing one.
func placeImages(words string) map[place]string {
	all := map[place]string{}
	for i, image := range strings.Fields(words) {
		if image != "-" {
			all[place{ref: object.Ref{Group: "apps", Kind: "Deployment", Name: string(rune('a' + i))}}] = image
		}
	}
	return all
}

func newRun(result history.Result, given, applied string) revision {
	r := revision{listImages: func() (map[place]string, error) { return placeImages(applied), nil }}
	r.Result = result
	r.Operation = "apply"
	r.Counts.Updated = 1
	if given != "" {
		r.Overrides = []history.Override{{Flag: "image", Key: "web", Image: given}}
	}
	return r
}

func TestLiveWorkloadsConfirmAnOverride(t *testing.T) {
	const unknown = "unknown"
	done := func(given, applied string) revision { return newRun(history.Done, given, applied) }
	two := done("web:2", "web:2 web:2")
	three := done("web:3", "web:3 web:3")
	imported := done("", "web:9 web:9")
	imported.Imported = history.FromRecord
	adoption := done("", "")
	adoption.Operation = "state adopt"
	lost := done("web:2", "")
	lost.listImages = func() (map[place]string, error) { return nil, errors.New("lost") }
	for name, c := range map[string]struct {
		runs       timeline
		live, want string
		revision   int
	}{
		"the last run":                    {timeline{two, three}, "web:3 web:3", "web:3", 2},
		"kubectl rollout undo":            {timeline{two, three}, "web:2 web:2", "web:2", 1},
		"a hotfix":                        {timeline{two}, "web:2 web:fix", unknown, 0},
		"a longer tag":                    {timeline{two}, "web:22 web:22", unknown, 0},
		"a failed hook":                   {timeline{two, newRun(history.Failed, "web:3", "web:2 web:2")}, "web:2 web:2", "web:2", 1},
		"a failed rollout":                {timeline{two, newRun(history.Failed, "web:3", "web:3 web:3")}, "web:3 web:3", "web:3", 2},
		"an undone run":                   {timeline{two, newRun(history.RolledBack, "web:3", "web:3 web:3")}, "web:2 web:2", "web:2", 1},
		"a canary":                        {timeline{two, newRun(history.Partial, "web:3", "web:3 web:2")}, "web:3 web:2", unknown, 0},
		"a selection without workloads":   {timeline{two, newRun(history.Partial, "", "web:2 web:2")}, "web:2 web:2", "web:2", 1},
		"a later run without it":          {timeline{two, done("", "web:1 web:1")}, "web:1 web:1", "", 2},
		"a failed run without it":         {timeline{two, newRun(history.Failed, "", "web:1 web:1")}, "web:1 web:1", unknown, 0},
		"a run without a history":         {timeline{two, imported}, "web:9 web:9", unknown, 0},
		"one deleted workload":            {timeline{two}, "- web:2", "web:2", 1},
		"all workloads deleted":           {timeline{two}, "", unknown, 0},
		"a workload with another name":    {timeline{two, done("web:3", "web:3 api:1")}, "web:3 api:1", "web:3", 2},
		"another registry":                {timeline{two, done("mirror:5000/web", "mirror:5000/web:1")}, "mirror:5000/web:1", "mirror:5000/web", 2},
		"only a digest":                   {timeline{done("*@sha256:ab", "web@sha256:ab")}, "web@sha256:ab", "*@sha256:ab", 1},
		"only in a hook":                  {timeline{done("web:2", ""), newRun(history.RolledBack, "web:3", "")}, "", "web:2", 1},
		"in the hook of a half-done run":  {timeline{done("web:2", ""), newRun(history.Failed, "web:3", "")}, "", unknown, 0},
		"in the hook of a failed install": {timeline{newRun(history.Failed, "web:2", "")}, "", unknown, 0},
		"in a hook, then an adoption":     {timeline{done("web:2", ""), adoption}, "", "web:2", 1},
		"lost bodies":                     {timeline{lost}, "web:2", unknown, 0},
	} {
		for i := range c.runs {
			c.runs[i].Number = i + 1
		}
		got := c.runs.findDeployed("web", placeImages(c.live))
		if got.ReadErr != nil {
			got.Image = unknown
		}
		assert.Equal(t, c.want, got.Image, name)
		assert.Equal(t, c.revision, got.Revision, name)
	}
}

func TestAdmissionMayAddAMirrorOrADigest(t *testing.T) {
	for live, want := range map[string]bool{"mirror/shop/web:2": true, "shop/web:2@sha256:ab": true, "shop/web:22": false, "shop/api:2": false} {
		assert.Equal(t, want, isRewritten("shop/web:2", live), live)
	}
}
