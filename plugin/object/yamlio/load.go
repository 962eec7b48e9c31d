package yamlio

import (
	"fmt"
	"io"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// Load reads a file with objects. file is its name in findings and origins. If the file has a
// mistake, Load returns an *Error and no objects.
func Load(in io.Reader, file string) (object.Set, error) {
	data, err := inputfile.ReadAll(in, inputfile.MaxBytes)
	if err != nil {
		return object.Set{}, fmt.Errorf("read %s: %w", file, err)
	}
	r := &Reader{File: file, Dialect: Objects}
	set, _ := r.Objects(data, nil)
	if err := r.Err(); err != nil {
		return object.Set{}, err
	}
	return set, nil
}

// Objects returns the objects of all valid documents in order, and expands lists. An object needs
// apiVersion, kind and name. Objects returns the documents that isOther selects without reading
// them. isOther may be nil, and is called concurrently.
func (r *Reader) Objects(data []byte, isOther func(root *Node) bool) (set object.Set, others []*Node) {
	parts := r.split(data)
	if len(parts) > object.MaxCount {
		r.refuseSize(parts[object.MaxCount].line, "there are %d documents, and the limit is %d", len(parts), object.MaxCount)
		return set, nil
	}
	loaders := make([]*loader, len(parts))
	// For a plan with thousands of unchanged objects, parsing takes most of the time.
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(parts)) {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < len(parts); i = int(next.Add(1)) - 1 {
				loaders[i] = &loader{Reader: Reader{File: r.File, Dialect: r.Dialect}, part: parts[i], number: i + 1}
				loaders[i].load(isOther)
			}
		})
	}
	workers.Wait()
	for _, l := range loaders {
		switch {
		case l.other != nil:
			others = append(others, l.other)
		case l.Findings() == 0:
			set.Objects = append(set.Objects, l.objects...)
			set.Warnings = append(set.Warnings, l.warnings()...)
		}
		for _, f := range l.Faults {
			if r.Dialect == Released {
				f.Document = l.number
			}
			r.Faults = append(r.Faults, f)
		}
	}
	return set, others
}

// loader reads the objects of one document.
type loader struct {
	Reader
	part    part
	text    *SourceText
	number  int
	objects []object.Object
	other   *Node
	// glued are the objects that the document has lost.
	glued []object.Ref
}

// load stops after the first step that finds a mistake, because later steps would only report
// consequences of it.
func (l *loader) load(isOther func(*Node) bool) {
	l.text = &SourceText{data: l.part.text, first: l.part.line}
	root := l.parse(l.part)
	switch {
	case root == nil:
	case isOther != nil && isOther(root):
		l.other = root
	default:
		value := l.value(root, nil)
		if l.Findings() == 0 {
			l.expand(value, root)
			l.glued = findGlued(root)
		}
	}
	l.reported = nil // it would keep the nodes in memory
}

// warnings assigns each warning to the last object that begins before it.
func (l *loader) warnings() []object.Warning {
	if len(l.glued) > 0 && len(l.objects) > 0 {
		return describeGlued(l.glued, l.objects[0])
	}
	all := make([]object.Warning, len(l.Warnings))
	for i, f := range l.Warnings {
		f.Document = l.number
		all[i] = f.Warning()
		for _, o := range l.objects {
			if o.Origin.Line <= f.Line {
				all[i].Ref = new(o.Ref())
			}
		}
	}
	return all
}
