package chaos

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// episodeSteps is the number of steps in one namespace.
const episodeSteps = 25

// contested returns the names of the ConfigMaps that the actors compete for.
func contested() []string { return []string{"o1", "o2", "o3", "o4", "o5"} }

// TestOwnersFollowTheModel lets two to four actors apply, prune, destroy, adopt and take over the
// same objects. After each step the cluster must equal the model.
func TestOwnersFollowTheModel(t *testing.T) {
	p := startPlane(t)
	seed, steps := uint64(1), 4*episodeSteps
	if text := os.Getenv("TAZUNA_TEST_STEPS"); text != "" {
		var err error
		steps, err = strconv.Atoi(text)
		require.NoError(t, err)
		seed = seedOf(t)
	}
	f := newFleet(t, p)
	f.addContender(t)
	t.Run("episode", func(t *testing.T) {
		for i := range steps / episodeSteps {
			t.Run(strconv.Itoa(i), func(t *testing.T) {
				t.Parallel()
				w := newTestbed(t, p, fmt.Sprintf("e%d", i))
				e := &episode{fleet: &fleet{testbed: w}, t: t, random: rand.New(rand.NewPCG(seed, uint64(i))), model: model{}}
				e.play(i)
			})
		}
	})
	f.stop(t)
}

// addContender adds a repository with a package whose objects are named by its settings.
func (f *fleet) addContender(t *testing.T) {
	t.Helper()
	dir := filepath.Join(f.home, "more", "contender")
	writePackage(t, dir, fmt.Sprintf(fleetDefinition, "contender", "version: v1.0.0\n"), "{{ range .Values.names }}\n"+contestedObject("{{ . }}", "")+"{{ end }}")
	require.NoError(t, os.Mkdir(filepath.Join(dir, "openapi"), 0o750))
	f.write(t, "more/contender/openapi/settings.yaml", "{type: object, properties: {names: {type: array, items: {type: string}}}}")
	f.create(t, deckhouse("packagerepositories"), fmt.Sprintf(
		`{"apiVersion":"deckhouse.io/v1alpha1","kind":"PackageRepository","metadata":{"name":"more"},"spec":{"registry":{"repo":%q}}}`, filepath.Dir(dir)))
}

func contestedObject(name, value string) string {
	text := "---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: " + name + "\ndata:\n  base: x\n"
	if value != "" {
		text += "  value: " + value + "\n"
	}
	return text
}

// episode is a sequence of steps in one namespace.
type episode struct {
	*fleet
	t      *testing.T
	random *rand.Rand
	step   int
	model  model
	// uids are those of the last check.
	uids map[string]string
	// files has the manifests of each actor that runs this program.
	files [][]string
	// rendered are the objects of the application.
	rendered []string
	history  []string
}

// play runs the steps with one of the casts.
func (e *episode) play(number int) {
	a, b, file := []string{e.id + "-a"}, []string{e.id + "-b"}, []string{e.id + "-f1", e.id + "-f2"}
	casts := []struct {
		files  [][]string
		others []func()
	}{
		{[][]string{a, b, file}, []func(){e.byKubectl}},
		{[][]string{a, b}, []func(){e.byHelm, e.byApplication}},
		{[][]string{a}, []func(){e.byApplication, e.byKubectl, e.byHelm}},
		{[][]string{a, file}, nil},
		{[][]string{file, a}, []func(){e.byHelm}},
		{[][]string{file}, []func(){e.byApplication}},
	}
	cast := casts[number%len(casts)]
	e.files = cast.files
	moves := slices.Concat(cast.others, cast.others, []func(){e.applyOnce, e.applyOnce, e.applyOnce, e.applyKilled, e.destroy})
	if len(e.files) > 1 {
		moves = append(moves, e.applyTogether, e.applyTogether)
	}
	defer func() {
		if e.t.Failed() {
			e.t.Log(strings.Join(e.history, "\n"))
		}
	}()
	for e.step = range episodeSteps {
		pick(e.random, moves)()
		e.check()
	}
}

func pick[T any](r *rand.Rand, list []T) T { return list[r.IntN(len(list))] }

func (e *episode) log(format string, args ...any) {
	e.history = append(e.history, fmt.Sprintf("step %d: ", e.step)+fmt.Sprintf(format, args...))
}

// check compares the cluster with the model. An object that stays must not be recreated.
func (e *episode) check() {
	found, uids := e.observe()
	require.Equal(e.t, e.model, found)
	for name, uid := range uids {
		require.Equal(e.t, cmp.Or(e.uids[name], uid), uid, "%s was recreated", name)
	}
	e.uids = uids
	e.log("now %v", found)
}

// observe reads the objects and the records.
func (e *episode) observe() (found model, uids map[string]string) {
	configMaps := schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}
	objects, err := e.list(e.t.Context(), configMaps, e.id)
	require.NoError(e.t, err)
	records, err := e.list(e.t.Context(), configMaps, state.Namespace)
	require.NoError(e.t, err)
	labels := map[string]string{}
	for _, manifest := range slices.Concat(e.files...) {
		labels[state.ApplySetID(state.StateName(manifest), state.Namespace)] = manifest
	}
	found, uids = model{}, map[string]string{}
	for _, u := range objects {
		if name := u.GetName(); slices.Contains(contested(), name) {
			value, _, _ := unstructured.NestedString(u.Object, "data", "value")
			found[name] = modelled{Value: value, Label: labels[u.GetLabels()[state.PartOfLabel]], Release: u.GetAnnotations()["meta.helm.sh/release-name"]}
			uids[name] = string(u.GetUID())
		}
	}
	for _, u := range records {
		entries, _, _ := unstructured.NestedStringMap(u.Object, "data")
		for key := range entries {
			if _, name, _ := strings.Cut(key, "__ConfigMap__"+e.id+"__"); slices.Contains(contested(), name) {
				o := found[name]
				o.Records = append(o.Records, u.GetAnnotations()[state.AnnotationManifest])
				found[name] = o
			}
		}
	}
	return found, uids
}
