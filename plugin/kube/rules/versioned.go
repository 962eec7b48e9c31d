package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	versionMark = "-ver-"
	// versionsKept is the default number of versions to keep.
	versionsKept = 5
)

// Versioning is the plan for versioned objects. They never change. Instead, a new version with
// another name is created, so that the objects which refer to it change too.
type Versioning struct {
	// Objects are the desired objects with the names of their versions and updated references, in
	// the order of the input. If an object also asks for a copy with its plain name, the copy comes
	// after it.
	Objects []object.Object
	// Shown has the object that the diff compares each new version with.
	Shown map[object.Ref]object.Ref
	// Kept are earlier versions that stay unchanged. They belong to the manifest, although the
	// files don't contain them.
	Kept []object.Ref
	// Surplus are the oldest versions beyond the number to keep, besides the newest one. Delete
	// them after everything else has succeeded.
	Surplus []object.Ref
}

// sameAs reports whether a desired object equals the existing one. Both have the same name. It is
// only called with the newest version.
type sameAs func(desired object.Object, existing object.Ref) (bool, error)

// versionName returns the name of one version.
func versionName(base string, n int) string { return base + versionMark + strconv.Itoa(n) }

// SplitVersion splits the name of a version into the plain name and the number. ok is false for
// names that versionName doesn't return.
func SplitVersion(name string) (base string, n int, ok bool) {
	at := strings.LastIndex(name, versionMark)
	if at <= 0 {
		return name, 0, false
	}
	n, err := strconv.Atoi(name[at+len(versionMark):])
	if err != nil || n < 0 || versionName(name[:at], n) != name {
		return name, 0, false
	}
	return name[:at], n, true
}

// IsVersion reports whether a live object is a version. It must have the annotation and such a
// name.
func IsVersion(body map[string]any) bool {
	_, _, ok := SplitVersion(object.RefOf(body).Name)
	return ok && fields.Get(fields.MapAt(body, "metadata", "annotations"), KappVersioned).OK
}

// PlanVersions plans the versioned objects of one manifest. existing are objects of this manifest
// that may be versions: the entries of the record, or live objects that IsVersion accepts. It may
// contain other objects.
//
// An object gets a new version if it differs from the newest existing one. This changes the
// references to it, so other versioned objects may differ too. PlanVersions repeats the comparison
// until there are no further new versions.
func PlanVersions(
	objects []object.Object, existing []object.Ref, rules []TemplateRule, same sameAs,
) (Versioning, error) {
	v := newVersioner(objects, existing)
	if err := v.firstNames(); err != nil {
		return Versioning{}, err
	}
	for grown := true; grown; {
		var err error
		v.out.Objects, err = v.withChosenNames(rules)
		if err != nil {
			return Versioning{}, err
		}
		grown, err = v.grow(same)
		if err != nil {
			return Versioning{}, err
		}
	}
	v.old()
	return v.out, nil
}

// versionedObject is an object of the input that has versions.
type versionedObject struct {
	// at is the index in the input.
	at int
	// base has the plain name.
	base object.Ref
	// earlier has the numbers of the existing versions in ascending order.
	earlier []int
	// keep is the number of versions to keep.
	keep int
	// frozen objects get no new version.
	frozen bool
	// chosen is the number of the desired version. isNew reports that it doesn't exist yet. Both
	// are unset for a frozen object without versions.
	chosen int
	isNew  bool
}

func (o *versionedObject) ref(n int) object.Ref {
	ref := o.base
	ref.Name = versionName(ref.Name, n)
	return ref
}

// newest returns the number of the newest existing version.
func (o *versionedObject) newest() (n int, ok bool) {
	if len(o.earlier) == 0 {
		return 0, false
	}
	return o.earlier[len(o.earlier)-1], true
}

// next chooses a new version.
func (o *versionedObject) next() {
	n, _ := o.newest()
	o.chosen = n + 1
	o.isNew = true
}

type versioner struct {
	objects   []object.Object
	existing  map[object.Ref]bool
	versioned []*versionedObject
	out       Versioning
}

func newVersioner(objects []object.Object, existing []object.Ref) *versioner {
	v := &versioner{objects: objects, existing: map[object.Ref]bool{}}
	byBase := map[object.Ref][]int{}
	for _, ref := range existing {
		if v.existing[ref] {
			continue
		}
		v.existing[ref] = true
		if base, n, ok := SplitVersion(ref.Name); ok {
			ref.Name = base
			byBase[ref] = append(byBase[ref], n)
		}
	}
	for i, o := range objects {
		if !IsVersioned(o) {
			continue
		}
		base := o.Ref()
		base.Name, _, _ = SplitVersion(base.Name)
		earlier := byBase[base]
		slices.Sort(earlier)
		v.versioned = append(v.versioned, &versionedObject{at: i, base: base, earlier: earlier})
	}
	return v
}

// IsVersioned reports whether an object in the files has versions. An object that another user or a
// controller creates has none.
func IsVersioned(o object.Object) bool {
	annotations := fields.MapAt(o.Body, "metadata", "annotations")
	return fields.Get(annotations, KappVersioned).OK && !fields.Get(annotations, KappExists).OK
}

// firstNames assumes that no object has changed, and reads the options of each.
func (v *versioner) firstNames() error {
	bases := map[object.Ref]int{}
	for _, o := range v.versioned {
		from := v.objects[o.at]
		if other, twice := bases[o.base]; twice {
			return fmt.Errorf("%s: %s: versions of the same object come from %s too",
				from.Origin, from.Ref(), v.objects[other].Origin)
		}
		bases[o.base] = o.at
		var err error
		o.keep, err = versionsToKeep(from)
		if err != nil {
			return fmt.Errorf("%s: %s: %w", from.Origin, from.Ref(), err)
		}
		o.frozen = fields.Get(fields.MapAt(from.Body, "metadata", "annotations"), KappNoop).OK
		var exists bool
		o.chosen, exists = o.newest()
		if !exists && !o.frozen {
			o.next()
		}
	}
	return nil
}

func versionsToKeep(o object.Object) (int, error) {
	v := fields.Get(fields.MapAt(o.Body, "metadata", "annotations"), KappNumVersions)
	if !v.OK {
		return versionsKept, nil
	}
	text, _ := v.V.(string)
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, fmt.Errorf("annotation %s: wanted a number of at least 1, found %q", KappNumVersions, brief(text))
	}
	return n, nil
}

// withChosenNames returns the objects of the input with the names chosen so far, and with updated references.
func (v *versioner) withChosenNames(rules []TemplateRule) ([]object.Object, error) {
	at := map[int]*versionedObject{}
	for _, o := range v.versioned {
		at[o.at] = o
	}
	r := newReferrer(v.versioned, v.objects, rules)
	var out []object.Object
	for i, from := range v.objects {
		set, err := r.set(from)
		if err != nil {
			return nil, err
		}
		o, versioned := at[i]
		if !versioned || !o.hasVersion() {
			out = append(out, set)
			continue
		}
		out = append(out, Rename(set, o.ref(o.chosen).Name))
		if fields.Get(fields.MapAt(from.Body, "metadata", "annotations"), KappKeepOriginal).OK {
			out = append(out, Rename(set, o.base.Name))
		}
	}
	return out, nil
}

// hasVersion returns false for a frozen object that has no version yet.
func (o *versionedObject) hasVersion() bool { return o.isNew || len(o.earlier) > 0 }

// Rename returns a copy of the object with another name.
func Rename(o object.Object, name string) object.Object {
	body := fields.Copy(o.Body)
	meta := fields.Copy(fields.MapAt(body, "metadata"))
	meta["name"] = name
	body["metadata"] = meta
	o.Body = body
	return o
}

// grow chooses a new version for every object that differs from its newest one. It reports whether
// there was one.
func (v *versioner) grow(same sameAs) (grown bool, err error) {
	byRef := map[object.Ref]object.Object{}
	for _, o := range v.out.Objects {
		byRef[o.Ref()] = o
	}
	for _, o := range v.versioned {
		if o.isNew || o.frozen {
			continue
		}
		ref := o.ref(o.chosen)
		equal, err := same(byRef[ref], ref)
		if err != nil {
			return false, fmt.Errorf("compare with the newest version %s: %w", ref, err)
		}
		if !equal {
			o.next()
			grown = true
		}
	}
	return grown, nil
}

// old decides which earlier versions are kept.
func (v *versioner) old() {
	v.out.Shown = map[object.Ref]object.Ref{}
	for _, o := range v.versioned {
		if o.isNew {
			v.show(o)
		}
		earlier := slice.Filter(o.earlier, func(n int) bool { return n != o.chosen })
		surplus := max(0, len(earlier)-o.keep)
		for i, n := range earlier {
			if i < surplus && !o.frozen {
				v.out.Surplus = append(v.out.Surplus, o.ref(n))
			} else {
				v.out.Kept = append(v.out.Kept, o.ref(n))
			}
		}
	}
}

// show chooses the object that the diff compares a new version with. This is the newest
// existing version, or the object with the plain name if there is no version yet.
func (v *versioner) show(o *versionedObject) {
	if n, ok := o.newest(); ok {
		v.out.Shown[o.ref(o.chosen)] = o.ref(n)
	} else if v.existing[o.base] {
		v.out.Shown[o.ref(o.chosen)] = o.base
	}
}
