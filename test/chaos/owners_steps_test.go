package chaos

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// someNames returns a random part of the names.
func (e *episode) someNames() []string {
	return slices.DeleteFunc(contested(), func(string) bool { return e.random.IntN(5) > 1 })
}

func (e *episode) anyApply(manifests []string) applyStep {
	s := applyStep{manifests: manifests, wishes: map[string]wish{}, prune: e.random.IntN(4) > 0}
	for _, name := range e.someNames() {
		s.wishes[name] = wish{pick(e.random, manifests), pick(e.random, []string{"one", "one", "one", "two"})}
	}
	return s
}

// source writes the files of a run and returns its flags. Several manifests are in a tazuna.yaml.
func (e *episode) source(s applyStep) []string {
	file, last := "spec:\n  project: ID\n  manifests:\n", ""
	for _, manifest := range s.manifests {
		text := contestedObject(manifest, "") // a manifest must not be empty
		for _, name := range contested() {
			if w := s.wishes[name]; w.manifest == manifest {
				text += contestedObject(name, w.value)
			}
		}
		last = e.write(e.t, manifest+".yaml", text)
		file += fmt.Sprintf("  - {name: %s, type: yaml, path: %[1]s.yaml}\n", manifest)
	}
	if len(s.manifests) == 1 {
		return []string{"--yes", "-n", e.id, "-f", last, "--manifest", s.manifests[0]}
	}
	return []string{"--yes", "-n", e.id, "-f", e.write(e.t, "tazuna.yaml", file)}
}

func (e *episode) prepareApply(s applyStep) *started {
	e.log("apply %+v", s)
	return e.prepare(e.t, e.applyArgs(s)...)
}

func (e *episode) applyArgs(s applyStep) []string {
	args := []string{"apply", "--summary", fmt.Sprint("--prune=", s.prune), fmt.Sprint("--force-conflicts=", s.force)}
	return append(args, e.source(s)...)
}

// listObjects returns the names of the objects that have a matching event.
func (e *episode) listObjects(output string, matches func(progress.Event) bool) []string {
	var names []string
	for line := range strings.Lines(output) {
		if !strings.HasPrefix(line, "{") {
			continue
		}
		var event progress.Event
		require.NoError(e.t, json.Unmarshal([]byte(line), &event))
		if event.Object != nil && matches(event) {
			names = append(names, event.Object.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func isRefused(event progress.Event) bool {
	return event.Op.IsRefusal() || event.Type == progress.EventRefused
}

// finish performs a run. Its exit code must be that of the model, and its dry run must have the same refusals.
func (e *episode) finish(s applyStep, args []string) {
	e.log("%s %+v", args[0], s)
	args = append(args, "--output=events")
	dry := e.prepare(e.t, append(args, "--dry-run=client")...).run(e.t)
	next, refused := e.model.apply(s)
	o := e.prepare(e.t, args...).run(e.t)
	e.log("%s", o.text)
	require.Equal(e.t, map[bool]int{true: 3}[refused], o.code, "exit code")
	require.Equal(e.t, o.code, dry.code, "exit code of the dry run: %s", dry.text)
	announced := e.listObjects(dry.text, isRefused)
	require.Equal(e.t, refused, len(announced) > 0, "the dry run names a refusal")
	require.Equal(e.t, e.listObjects(o.text, isRefused), announced, "refusals of the dry run")
	e.model = next
}

func (e *episode) applyOnce() {
	s := e.anyApply(pick(e.random, e.files))
	s.force = e.random.IntN(3) == 0
	e.finish(s, e.applyArgs(s))
}

func (e *episode) destroy() {
	s := applyStep{manifests: pick(e.random, e.files), prune: true}
	e.finish(s, append([]string{"destroy"}, e.source(s)...))
}

// applyKilled kills a run at one of its writes, and repeats it.
func (e *episode) applyKilled() {
	s := e.anyApply(pick(e.random, e.files))
	run := e.prepareApply(s)
	e.fault(e.t, run.agent, fmt.Sprintf("writes=true,nth=%d", 2+e.random.IntN(6)), "--kill-pid-file", run.pidFile, "--when", pick(e.random, []string{"before", "after"}))
	e.log("to be killed: %s", run.run(e.t).text)
	for _, manifest := range s.manifests {
		e.must(e.t, "state", "unlock", "--yes", "--force", manifest)
	}
	e.finish(s, e.applyArgs(s))
}

// agreeingApply returns a run that prunes, and that no other manifest conflicts with.
func (e *episode) agreeingApply(manifests []string) applyStep {
	s := e.anyApply(manifests)
	s.prune = true
	for name, w := range s.wishes {
		o := e.model[name]
		s.wishes[name] = wish{w.manifest, cmp.Or(o.Value, "one")}
		if o.Value == "" && len(o.Records) > 0 {
			delete(s.wishes, name)
		}
	}
	return s
}

// applyTogether starts two runs at once. A run may end because an object has changed since its
// diff, and is repeated then. Each object must end as if one of the runs had come first.
func (e *episode) applyTogether() {
	order := e.random.Perm(len(e.files))
	steps := []applyStep{e.agreeingApply(e.files[order[0]]), e.agreeingApply(e.files[order[1]])}
	runs := []*started{e.prepareApply(steps[0]), e.prepareApply(steps[1])}
	for _, run := range runs {
		e.fault(e.t, run.agent, "writes=true", "--delay", fmt.Sprintf("%dms", 1+e.random.IntN(40)))
	}
	for _, run := range runs {
		require.NoError(e.t, run.command.Start())
	}
	for i, o := range []outcome{runs[0].end(e.t), runs[1].end(e.t)} {
		e.log("at the same time: %s", o.text)
		if o.code != 0 {
			require.Contains(e.t, o.text, "changed since the diff")
			o = e.prepareApply(steps[i]).run(e.t)
			require.Zero(e.t, o.code, o.text)
		}
	}
	var ends [2]model
	for i := range ends {
		half, _ := e.model.apply(steps[i])
		ends[i], _ = half.apply(steps[1-i])
		for name := range e.model {
			if _, stays := half[name]; !stays {
				delete(e.uids, name) // one run may delete it before the other one wants it
			}
		}
	}
	e.model = ends[0]
	found, _ := e.observe()
	for name, o := range ends[1] {
		if found[name].Label == o.Label {
			e.model[name] = o
		}
	}
}

// call runs kubectl or helm in the namespace.
func (e *episode) call(program string, args ...string) {
	e.log("%s %v", program, args)
	e.callTool(e.t, program, args...)
}

// byKubectl creates a missing object, deletes one without an owner, or annotates one.
func (e *episode) byKubectl() {
	name := pick(e.random, contested())
	switch o, exists := e.model[name]; {
	case !exists:
		e.call("kubectl", "apply", "-f", e.write(e.t, "kubectl.yaml", contestedObject(name, "")))
		e.model[name] = modelled{}
	case len(o.Records) == 0 && !slices.Contains(e.rendered, name):
		e.call("kubectl", "delete", "configmap", name)
		delete(e.model, name)
	default:
		e.call("kubectl", "annotate", "configmap", name, "--overwrite", fmt.Sprint("step=", e.step))
	}
}

// byHelm installs a release that takes one object. If only Helm has the object, the release is
// adopted or uninstalled.
func (e *episode) byHelm() {
	name := pick(e.random, contested())
	o, exists := e.model[name]
	switch alone := strings.HasPrefix(o.Release, "helm-") && len(o.Records) == 0 && !slices.Contains(e.rendered, name); {
	case alone && o.Label == "" && strings.HasSuffix(o.Release, "-false"):
		manifest := e.id + "-a"
		e.log("adopt %s: %s", name, e.must(e.t, "state", "adopt", manifest, "--from", "helm", o.Release, "-n", e.id, "--yes").text)
		e.model[name] = modelled{Records: []string{manifest}, Label: manifest}
	case alone:
		e.call("helm", "uninstall", o.Release)
		delete(e.model, name)
	default:
		o.Release = fmt.Sprintf("helm-%d-existed-%t", e.step, exists)
		require.NoError(e.t, os.MkdirAll(filepath.Join(e.home, "chart", "templates"), 0o750))
		e.write(e.t, "chart/Chart.yaml", "{apiVersion: v2, name: chart, version: 1.0.0}")
		e.write(e.t, "chart/templates/all.yaml", contestedObject(name, ""))
		e.call("helm", "install", o.Release, filepath.Join(e.home, "chart"), "--take-ownership", "--force-conflicts")
		e.model[name] = o
	}
}

// byApplication gives the application other objects. It is deleted if it refuses them, and
// sometimes without a reason.
func (e *episode) byApplication() {
	release, marker := e.id+".app", fmt.Sprint("d8a-app-", e.step)
	names := slices.DeleteFunc(e.someNames(), func(name string) bool {
		o, exists := e.model[name]
		return exists && o.Release != release && e.random.IntN(4) > 0
	})
	e.log("application with %v", names)
	next, refused := e.model.release(release, e.rendered, names)
	e.call("kubectl", "apply", "--server-side", "-f", e.write(e.t, "app.yaml", `apiVersion: deckhouse.io/v1alpha1
kind: Application
metadata: {name: app}
spec: {packageName: contender, packageVersion: v1.0.0, packageRepositoryName: more, settings: {names: [`+strings.Join(append([]string{marker}, names...), ", ")+`]}}`))
	if refused {
		e.eventually(e.t, "the application names the object", e.lacksRefusal)
	} else {
		e.eventually(e.t, "the release is deployed", func() string { return e.undeployed(marker) })
		e.model, e.rendered = next, names
	}
	if refused || e.random.IntN(4) == 0 {
		e.check()
		e.call("kubectl", "delete", "application", "app")
		e.model, _ = e.model.release(release, e.rendered, nil)
		e.rendered = nil
	}
}

func (e *episode) lacksRefusal() string {
	u, err := e.client.Resource(deckhouse("applications")).Namespace(e.id).Get(e.t.Context(), "app", metav1.GetOptions{})
	require.NoError(e.t, err)
	if status := fmt.Sprint(u.Object["status"]); !strings.Contains(status, "it exists and") {
		return status
	}
	return ""
}

// undeployed says why the revision with an object isn't deployed yet.
func (e *episode) undeployed(marker string) string {
	objects, err := e.objects(e.t.Context(), "app", rendered()[:1])
	require.NoError(e.t, err)
	if !slices.Equal(objects, []string{"configmaps/" + marker}) {
		return fmt.Sprint("it has ", objects, ": ", e.lacksRefusal())
	}
	revisions, err := e.list(e.t.Context(), schema.GroupVersionResource{Version: "v1", Resource: "secrets"}, e.id)
	require.NoError(e.t, err)
	for _, u := range revisions {
		if strings.HasPrefix(u.GetLabels()["status"], "pending") {
			return u.GetName() + " is pending"
		}
	}
	return ""
}
