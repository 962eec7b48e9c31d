package yamlio

import (
	"fmt"
	"strconv"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// maxMerges limits the number of merge keys and aliases that are resolved in one file. Real files
// have a handful. Without the limit, nested aliases take exponential time.
const maxMerges = 10000

// Reader reads YAML nodes and collects all mistakes. After a mistake, its read functions return the
// zero value, so one pass finds all of them.
type Reader struct {
	File   string
	Faults []Finding
	merges int
	unset  map[string][]string
	// Lines maps the lines that the parser reads to lines of the file. They differ if the text is
	// the output of a template. If Lines is nil, they are the same.
	Lines []int
	// Lenient accepts some mistakes that older versions of the format allowed, with a warning.
	Lenient  bool
	Warnings []Finding
}

// Field is a key of a mapping.
type Field struct {
	Key string
	// Read gets the value and its path in the document. It isn't called if the key is missing or
	// null.
	Read func(value *yaml.Node, at string)
}

// FoundAt records a mistake in a line that the parser has read.
func (r *Reader) FoundAt(line int, at, format string, args ...any) {
	r.Faults = append(r.Faults, r.Finding(line, at, format, args...))
}

// warnAt records a warning.
func (r *Reader) warnAt(line int, at, format string, args ...any) {
	r.Warnings = append(r.Warnings, r.Finding(line, at, format, args...))
}

// looseAt records a mistake that older versions of the format allowed. It is a warning if the
// reader is lenient.
func (r *Reader) looseAt(line int, at, format string, args ...any) {
	f := r.Finding(line, at, format, args...)
	if r.Lenient {
		r.Warnings = append(r.Warnings, f)
		return
	}
	f.Lenient = true
	r.Faults = append(r.Faults, f)
}

// Finding describes a mistake in a line that the parser has read.
func (r *Reader) Finding(line int, at, format string, args ...any) Finding {
	return Finding{File: r.File, Line: r.line(line), Field: at, Text: fmt.Sprintf(format, args...)}
}

// line returns the line of the file for a line that the parser has read.
func (r *Reader) line(seen int) int {
	if seen < 1 || seen > len(r.Lines) {
		return seen
	}
	return r.Lines[seen-1]
}

// Mapping reads a mapping that may only have these fields.
func (r *Reader) Mapping(n *yaml.Node, at string, fields ...Field) {
	pairs, ok := r.Pairs(n, at)
	if !ok {
		return
	}
	r.rememberUnset(at, fields, pairs)
	for _, p := range pairs {
		f, known := lookUp(fields, p.Key.Value)
		switch {
		case known && IsNull(p.Value):
		case known:
			f.Read(p.Value, Join(at, f.Key))
		default:
			r.Loose(p.Key, at, "unknown field %s%s", strconv.Quote(p.Key.Value), r.advise(p.Key.Value, at, fields))
		}
	}
}

// Pair is an entry of a mapping. An alias as value is already resolved.
type Pair struct{ Key, Value *yaml.Node }

// Pairs returns the entries of a mapping and of its merge keys. As in the YAML standard, the
// mapping's own keys override merged ones.
func (r *Reader) Pairs(n *yaml.Node, at string) ([]Pair, bool) {
	n = r.resolve(n)
	if n.Kind != yaml.MappingNode {
		r.Found(n, at, "wanted a mapping, found %s", KindOf(n))
		return nil, false
	}
	var own, merged []Pair
	lines := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if key.Tag == yaml.MergeTag {
			merged = append(merged, r.merged(value, at)...)
			continue
		}
		if key.Kind != yaml.ScalarNode {
			r.Found(key, at, "wanted text as key, found %s", KindOf(key))
			continue
		}
		if first, twice := lines[key.Value]; twice {
			r.Found(key, at, "key %s is defined twice, first on line %d", strconv.Quote(key.Value), r.line(first))
			continue
		}
		lines[key.Value] = key.Line
		own = append(own, Pair{key, r.resolve(value)})
	}
	for _, p := range merged {
		if _, taken := lines[p.Key.Value]; !taken {
			lines[p.Key.Value] = p.Key.Line
			own = append(own, p)
		}
	}
	return own, true
}

// merged returns the entries of a merge key. Its value is a mapping or a list of mappings.
func (r *Reader) merged(n *yaml.Node, at string) []Pair {
	n = r.resolve(n)
	if r.merges > maxMerges {
		return nil
	}
	if n.Kind != yaml.SequenceNode {
		pairs, _ := r.Pairs(n, at)
		return pairs
	}
	var all []Pair
	for _, item := range n.Content {
		pairs, _ := r.Pairs(item, at)
		all = append(all, pairs...)
	}
	return all
}

// resolve returns the target of an alias. After maxMerges it returns null, which ends
// every recursion.
func (r *Reader) resolve(n *yaml.Node) *yaml.Node {
	if n.Kind != yaml.AliasNode {
		return n
	}
	r.merges++
	if r.merges == maxMerges+1 {
		r.Found(n, "", "more than %d aliases", maxMerges)
	}
	if r.merges > maxMerges {
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: yaml.NodeTagNull, Line: n.Line}
	}
	return r.resolve(n.Alias)
}

// List calls item for each element of a list.
func (r *Reader) List(n *yaml.Node, at string, item func(value *yaml.Node, at string)) {
	if n.Kind != yaml.SequenceNode {
		r.Found(n, at, "wanted a list, found %s", KindOf(n))
		return
	}
	for i, c := range n.Content {
		if r.merges > maxMerges {
			return
		}
		item(r.resolve(c), fmt.Sprintf("%s[%d]", at, i))
	}
}

func lookUp(fields []Field, key string) (Field, bool) {
	for _, f := range fields {
		if f.Key == key {
			return f, true
		}
	}
	return Field{}, false
}

// Keys returns the names of the fields.
func Keys(fields []Field) []string {
	all := make([]string, len(fields))
	for i, f := range fields {
		all[i] = f.Key
	}
	return all
}

// Join appends a key to a path in the document.
func Join(at, key string) string {
	if at == "" {
		return key
	}
	return at + "." + key
}

// Found records a mistake in a node. at is the path in the document.
func (r *Reader) Found(n *yaml.Node, at, format string, args ...any) {
	r.FoundAt(n.Line, at, format, args...)
}

// Warn records a warning about a node.
func (r *Reader) Warn(n *yaml.Node, at, format string, args ...any) {
	r.warnAt(n.Line, at, format, args...)
}

// Loose records a mistake that older versions of the format allowed. It is a warning if the reader
// is lenient.
func (r *Reader) Loose(n *yaml.Node, at, format string, args ...any) {
	r.looseAt(n.Line, at, format, args...)
}

// Missing records that a mapping lacks a required key.
func (r *Reader) Missing(n *yaml.Node, at, key string) { r.Found(n, Join(at, key), "missing") }

// Line returns the line of a node in the file.
func (r *Reader) Line(n *yaml.Node) int { return r.line(n.Line) }

// Findings returns the number of mistakes so far.
func (r *Reader) Findings() int { return len(r.Faults) }

// Err returns all mistakes so far as one *Error, sorted by file and line. Without mistakes it returns nil.
func (r *Reader) Err() error { return NewError(r.Faults) }

// Entries calls entry for each key of a mapping with arbitrary keys, in the order of the file.
func (r *Reader) Entries(n *yaml.Node, at string, entry func(key, value *yaml.Node, at string)) {
	pairs, _ := r.Pairs(n, at)
	for _, p := range pairs {
		entry(p.Key, p.Value, Join(at, p.Key.Value))
	}
}
