package nelm

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Dependency is a condition on other objects of the release.
type Dependency struct {
	// ID is the name that the author chose for the dependency.
	ID string
	// Ready means that the objects must be ready, not only exist. It has no meaning for
	// deletions.
	Ready bool
	// These fields select the objects. An empty field matches any value.
	Group, Version, Kind, Namespace, Name string
	// External is "true", "false" or "auto". "" counts as "auto".
	External string
}

func (d Dependency) namesOneObject() bool { return d.Kind != "" && d.Version != "" && d.Name != "" }

// WithOutside returns the rules in which each dependency on an object outside the release is among External.
func (r Rules) WithOutside(isInRelease func(Dependency) bool) Rules {
	var inside []Dependency
	for _, d := range r.DeployAfter {
		if d.External == "false" || !d.namesOneObject() || (d.External != "true" && isInRelease(d)) {
			inside = append(inside, d)
			continue
		}
		outside := External{ID: d.ID, Group: d.Group, Version: d.Version, Kind: d.Kind, Namespace: d.Namespace, Name: d.Name, Ready: d.Ready}
		r.External = append(slices.Clip(r.External), outside)
	}
	if len(inside) == 0 && len(r.DeployAfter) > 0 {
		r.Weightless = false
	}
	r.DeployAfter = inside
	return r
}

// Matches reports whether the dependency selects an object.
func (d Dependency) Matches(gvk schema.GroupVersionKind, namespace, name string) bool {
	return (d.Kind == "" || strings.EqualFold(d.Kind, gvk.Kind)) &&
		(d.Group == "" || d.Group == gvk.Group) &&
		(d.Version == "" || d.Version == gvk.Version) &&
		(d.Namespace == "" || d.Namespace == namespace) &&
		(d.Name == "" || d.Name == name)
}

// External is an object that isn't part of the release.
type External struct {
	ID string
	// Kind may also be a resource name, such as deployments or deploy. Group and Version
	// are empty if the annotation doesn't name them.
	Group, Version, Kind string
	// Namespace defaults to the namespace of the release.
	Namespace, Name string
	// Ready means that the object must be ready, not only exist.
	Ready bool
}

// String returns the object in the form of the annotation.
func (e External) String() string {
	name := e.Kind
	if e.Version != "" {
		name += "." + e.Version
	}
	if e.Group != "" {
		name += "." + e.Group
	}
	if e.Namespace != "" {
		return name + "/" + e.Name + " in namespace " + e.Namespace
	}
	return name + "/" + e.Name
}

// dependency parses a value such as state=ready,kind=Deployment,name=db. states are the
// valid states.
func (a *annotations) dependency(key, prefix string, states ...string) Dependency {
	d := Dependency{ID: strings.TrimPrefix(key, prefix)}
	state := ""
	selects := false
	for part := range strings.SplitSeq(a.text(key), ",") {
		name, value, ok := strings.Cut(strings.TrimSpace(part), "=")
		field := map[string]*string{
			"state": &state, "name": &d.Name, "namespace": &d.Namespace, "kind": &d.Kind, "group": &d.Group, "version": &d.Version,
			"external": &d.External,
		}[name]
		if !ok || field == nil || value == "" {
			a.fault(key, "wanted state=%s and at least one of name, namespace, kind, group, version, each as NAME=VALUE; found %q",
				strings.Join(states, "|"), part)
			return d
		}
		*field = value
		selects = selects || (name != "state" && name != "external")
	}
	switch {
	case !slices.Contains(states, state):
		a.fault(key, "state: wanted %s; found %q", strings.Join(states, " or "), state)
	case !selects:
		a.fault(key, "wanted at least one of name, namespace, kind, group, version: an empty selector would match every object")
	case !slices.Contains([]string{"", "auto", "true", "false"}, d.External):
		a.fault(key, "external: wanted auto, true or false; found %q", d.External)
	case d.External == "true" && !d.namesOneObject():
		a.fault(key, "an external object needs kind, version and name")
	}
	d.Ready = state == "ready"
	return d
}

// externals reads the annotations for external objects, one object per ID.
func (a *annotations) externals() []External {
	var out []External
	for _, key := range a.keys() {
		if id, short := strings.CutSuffix(key, externalSuffix); short {
			out = append(out, a.reference(key, id))
		}
		id, field, ok := strings.Cut(key, externalSuffix+"/")
		if !ok || id == "" || a.has(id+externalSuffix) {
			continue
		}
		switch field {
		case "resource":
			out = append(out, a.external(key, id))
		case "namespace", "name":
			if a.text(id+externalSuffix+"/resource") == "" {
				a.fault(key, "needs the annotation %s%s/resource", id, externalSuffix)
			}
		}
	}
	return out
}

func (a *annotations) external(key, id string) External {
	kind, name, _ := strings.Cut(a.text(key), "/")
	e := External{ID: id, Name: name, Namespace: a.text(id + externalSuffix + "/namespace")}
	other := a.text(id + externalSuffix + "/name")
	if other != "" {
		e.Name = other
	}
	e.Kind, e.Group, _ = strings.Cut(kind, ".")
	version, group, _ := strings.Cut(e.Group, ".")
	if apiVersion.MatchString(version) {
		e.Version = version
		e.Group = group
	}
	if e.Kind == "" || e.Name == "" || strings.Contains(e.Name, "/") {
		a.fault(key, "wanted KIND[.VERSION.GROUP]/NAME; found %q", a.text(key))
	}
	return e
}

var apiVersion = regexp.MustCompile(`^v\d+((alpha|beta)\d+)?$`)

// reference parses APIVERSION:KIND[:NAMESPACE]:NAME.
func (a *annotations) reference(key, id string) External {
	parts := strings.Split(a.text(key), ":")
	gv, err := schema.ParseGroupVersion(parts[0])
	if err != nil || len(parts) < 3 || len(parts) > 4 || slices.Contains(parts, "") {
		a.fault(key, "wanted %s; found %q", referenceForm, a.text(key))
		return External{}
	}
	e := External{ID: id, Group: gv.Group, Version: gv.Version, Kind: parts[1], Name: parts[len(parts)-1]}
	if len(parts) == 4 {
		e.Namespace = parts[2]
	}
	return e
}

// describe identifies an object in errors.
func describe(o object.Object) string {
	place := o.Origin.String()
	if place != "" {
		return place + ": " + o.Ref().String()
	}
	return o.Ref().String()
}

// faultsOf joins the faults of an object into an error.
func faultsOf(o object.Object, faults []Note) error {
	if len(faults) == 0 {
		return nil
	}
	texts := make([]string, 0, len(faults))
	for _, f := range faults {
		texts = append(texts, "annotation "+f.Annotation+": "+f.Text)
	}
	return fmt.Errorf("%s: %s", describe(o), strings.Join(texts, "; "))
}
