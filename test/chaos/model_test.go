package chaos

import (
	"maps"
	"slices"
)

// model says which objects exist and who owns them, by name. It follows "Shared objects"
// in docs/reference/deleting.md, and shares no code with the program.
type model map[string]modelled

// modelled is one object.
type modelled struct {
	// Value is the field in which manifests may disagree.
	Value string
	// Records are the sorted manifests that list the object. Label is the last one that wrote it.
	Records []string
	Label   string
	// Release is the Helm release or the application whose annotation it has.
	Release string
}

// wish is an object in the files of a manifest.
type wish struct{ manifest, value string }

// applyStep is one run of apply. A run without wishes that prunes is like destroy.
type applyStep struct {
	manifests    []string
	wishes       map[string]wish
	prune, force bool
}

func except(list []string, drop ...string) []string {
	var out []string
	for _, item := range list {
		if !slices.Contains(drop, item) {
			out = append(out, item)
		}
	}
	return out
}

// apply returns the model after a run, and whether the run refuses an object.
func (m model) apply(s applyStep) (next model, refused bool) {
	next = maps.Clone(m)
	for name, w := range s.wishes {
		o := m[name]
		rival := o.rival(s.manifests, w)
		if rival != "" && !s.force {
			return m, true // a run is accepted whole
		}
		if o.Value != w.value || !slices.Contains(o.Records, w.manifest) {
			o.Value, o.Label = w.value, w.manifest
		}
		o.Records = append(except(except(o.Records, s.manifests...), rival), w.manifest)
		slices.Sort(o.Records)
		next[name] = o
	}
	for name, o := range m {
		others := except(o.Records, s.manifests...)
		switch _, wanted := s.wishes[name]; {
		case wanted, len(others) == len(o.Records):
		case o.Release != "", slices.Contains(others, o.Label), s.prune && len(others) > 0:
			o.Records = others
			next[name] = o
		case s.prune:
			delete(next, name)
		}
	}
	return next, false
}

// rival returns the manifest outside a run that conflicts with a wish, or "". The last writer may
// change a shared object.
func (o modelled) rival(run []string, w wish) string {
	others := except(o.Records, run...)
	switch {
	case o.Value == w.value, len(others) == 0:
		return ""
	case slices.Contains(others, o.Label):
		return o.Label
	case slices.Contains(o.Records, w.manifest), slices.Contains(except(run, w.manifest), o.Label):
		return ""
	}
	return others[0]
}

// release returns the model after an application has changed its objects from one list to
// another. An object of another owner refuses the whole change.
func (m model) release(release string, from, to []string) (next model, refused bool) {
	next = maps.Clone(m)
	for _, name := range to {
		switch o, exists := m[name]; {
		case !exists:
			next[name] = modelled{Release: release}
		case o.Release != release:
			return m, true
		}
	}
	for _, name := range except(from, to...) {
		if o := m[name]; o.Release == release && o.Label == "" {
			delete(next, name)
		}
	}
	return next, false
}
