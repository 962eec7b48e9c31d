package review

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

const (
	releaseWorkloads = 14
	releaseBoards    = 6
	releasePanels    = 8
	releaseSchemas   = 3
	releaseFields    = 10
	// needle is the value of the one leaf that differs.
	needle = "0123456789abcdef0123456789abcdef"
)

// release writes a large and repetitive change. Each call of leaf is a place for the needle.
type release struct {
	isNew bool
	// needleAt is the number of the leaf that gets the needle, and class is the class of that leaf.
	needleAt, leaves int
	class            string
	text             strings.Builder
}

// leaf returns the value of one side. The class "kept" and "listed" say whether the release changes it. Others are counted.
func (r *release) leaf(class, before, after string) string {
	r.leaves++
	switch {
	case !r.isNew:
		return before
	case r.leaves == r.needleAt:
		r.class = class
		return needle
	}
	return after
}

func (r *release) keep(value string) string { return r.leaf("kept", value, value) }

func (r *release) change(before, after string) string { return r.leaf("listed", before, after) }

func (r *release) write(format string, args ...any) { fmt.Fprintf(&r.text, format+"\n", args...) }

func (r *release) writeObject(apiVersion, kind string, i int) {
	r.write("---\napiVersion: %s\nkind: %s\nmetadata: {name: o%d, namespace: shop, labels: {team: %q, version: %q}}",
		apiVersion, kind, i, r.keep("shop"), r.change("1.0", "1.1"))
}

func (r *release) load(t *testing.T) []object.Object {
	for i := range releaseWorkloads {
		r.writeObject("apps/v1", "Deployment", i)
		r.write("spec:\n template:\n  metadata: {annotations: {checksum/config: %q}}", r.leaf("checksum", strings.Repeat("a", 32), strings.Repeat("b", 32)))
		r.write("  spec:\n   serviceAccountName: %q\n   containers:", r.change("default", fmt.Sprint("o", i)))
		for c := range 1 + i%3 {
			r.write("   - {name: c%d-%d, image: 'shop/%s:%s', args: [--level, %q, '--mode=%s'], env: [{name: A, value: %q}, {name: B, value: %q}]}",
				i, c, r.keep(fmt.Sprint("app", c)), r.change("1", "2"), r.change("info", "warn"), r.keep("fast"), r.change("x", "y"), r.keep("z"))
		}
	}
	for i := range releaseBoards {
		r.writeObject("v1", "ConfigMap", i)
		r.write("data:\n  board%d.txt: |", i)
		for p := range releasePanels {
			r.write("    title: %s\n    plugin: %s\n    query: %s[%s]", r.keep(fmt.Sprint("panel", p)), r.change("v7", "v8"), r.keep(fmt.Sprint("q", p)), r.change("5m", "1m"))
		}
	}
	for i := range releaseSchemas {
		r.writeObject("apiextensions.k8s.io/v1", "CustomResourceDefinition", i)
		r.write("spec:\n versions:\n - name: v1\n   schema:\n    openAPIV3Schema:\n     properties:")
		for f := range releaseFields {
			r.write("      f%d: {description: %q, default: %q, properties: {url: {description: %q, example: %q}}}",
				f, r.leaf("description", "old", "new"), r.keep("d"), r.leaf("new description", "same", "same"), r.change("^a", "^b"))
		}
	}
	for i := range 4 {
		r.writeObject("rbac.authorization.k8s.io/v1", "Role", i)
		r.write("rules: [{apiGroups: [%q], resources: [%q, %q], verbs: [%q]}]", r.keep("apps"), r.keep("jobs"), r.change("pods", "nodes"), r.keep("get"))
	}
	set, err := yamlio.Load(strings.NewReader(r.text.String()), "release.yaml")
	require.NoError(t, err)
	return set.Objects
}

// sumCounts adds up the numbers that a pattern finds.
func sumCounts(t *testing.T, pattern, text string) int {
	sum := 0
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(strings.Join(strings.Fields(text), " "), -1) {
		n, err := strconv.Atoi(match[1])
		require.NoError(t, err)
		sum += n
	}
	return sum
}

func TestOneMoreChangedLeafAppearsOrIsCounted(t *testing.T) {
	old := &release{}
	before := old.load(t)
	random := rand.New(rand.NewPCG(1, 2))
	classes := map[string]int{}
	for range 100 {
		next := &release{isNew: true, needleAt: 1 + random.IntN(old.leaves)}
		r := report.New(plan.NewReview(planner.Against(next.load(t), before, nil, nil)), mask.New(nil))
		classes[next.class]++
		descriptions := releaseSchemas * releaseFields
		if next.class == "new description" {
			descriptions++
		}
		screen := show(t, Review, 100, r)
		require.Less(t, strings.Count(screen, "\n"), 100, screen)
		for _, text := range []string{screen, show(t, Markdown, 0, r)} {
			where := fmt.Sprintf("leaf %d (%s):\n%s", next.needleAt, next.class, text)
			require.Equal(t, next.class == "kept" || next.class == "listed", strings.Contains(text, needle[:12]), where)
			require.Equal(t, descriptions, sumCounts(t, `(\d+) changed description`, text), where)
			require.Equal(t, releaseWorkloads, sumCounts(t, `(\d+) changed checksum`, text), where)
			require.Equal(t, len(before), sumCounts(t, `~ (\d+) objects[^~]*version labels`, text), where)
			// Each panel has two changed lines. The needle takes one of them out of the counts if it changes their words.
			edits := sumCounts(t, `same change in (\d+) places -`, text) + sumCounts(t, `same words change in (\d+) lines`, text)
			if regexp.MustCompile(`\+ +(plugin|query): .*` + needle[:12]).MatchString(text) {
				edits++
			}
			require.Equal(t, 2*releaseBoards*releasePanels, edits, where)
		}
	}
	require.Len(t, classes, 5, "the seed must reach each class")
}
