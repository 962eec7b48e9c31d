package chaos

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// teamEnvironment keeps its record in its own namespace.
const teamEnvironment = "team"

// newInstallations returns a site without a tazuna.yaml. It selects each of its parts with --chart and -n.
func newInstallations(t *testing.T, id string, planes map[string]plane) *site {
	t.Helper()
	s := newSiteIn(t, id, planes)
	for _, w := range s.worlds {
		require.NoError(t, os.Remove(filepath.Join(w.home, "tazuna.yaml")))
	}
	s.spell = func(name string) []string {
		flags := []string{id, "--chart", "chart", "-n", id + "-" + name}
		if name == teamEnvironment {
			flags = append(flags, "--record-namespace", id+"-"+name)
		}
		return flags
	}
	return s
}

// TestTargetsFollowTheModel runs one chart in four targets of one cluster. A file declares them as two
// environments, a preview and an environment with its own record namespace. The same steps run with --chart and
// -n, also with a role that is limited to names. No step may touch another target. The oracle for the objects,
// hooks, entries and revisions is a manifest that has only this target.
func TestTargetsFollowTheModel(t *testing.T) {
	p := startPlane(t, "--without-controllers")
	names := []string{"prod", "staging", "pr-1", teamEnvironment}
	planes := map[string]plane{}
	oracles := map[string]*site{}
	for i, name := range names {
		planes[name] = p
		oracles[name] = newSiteIn(t, fmt.Sprint("alone", i), map[string]plane{name: p})
	}
	limited := newInstallations(t, "limited", planes)
	limited.flags = []string{"--as", "dev"}
	sites := []*site{newSiteIn(t, "declared", planes), newInstallations(t, "typed", planes), limited}

	seed, steps := readSteps(t, 28)
	random := rand.New(rand.NewPCG(seed, 1))
	for i := range steps {
		name := pick(random, names)
		apply := fmt.Sprintf("apply --yes --set v=%d,banner=%t --prune=%t", random.IntN(3), random.IntN(2) > 0, random.IntN(3) > 0)
		command := pick(random, []string{apply, apply, apply, apply + " --atomic --set invalid=true", "rollback --yes", "rollback --yes --prune", "destroy --yes"})
		if i < len(names) {
			name = names[i]
			command = apply
		}
		_, rec := oracles[name].observe(name)
		want, wantedText := oracles[name].step(name, command)
		t.Logf("%s in %s: %v", command, name, want[0])
		for _, s := range sites {
			got, text := s.step(name, command)
			if !rec.Exists && !strings.HasPrefix(command, "apply") && got[0] == 3 { // -n is refused while other installations exist
				got[0] = want[0]
			}
			require.Equal(t, want, got, "%s\nalone:\n%s", text, wantedText)
		}
	}
}
