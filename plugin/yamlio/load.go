package yamlio

import (
	"fmt"
	"io"
	"runtime"
	"sync"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Load reads a stream of YAML or JSON documents strictly. It returns their objects in
// order and expands lists. file is the name of the stream in findings and origins.
// Values are parsed as in kubectl (YAML 1.1 by sigs.k8s.io/yaml), but numbers keep
// their exact text.
//
// All faults are returned as one *LoadError: syntax errors, duplicate keys, keys that
// the parser would silently change, documents that aren't objects, and objects without
// apiVersion, kind or name. Empty documents are ignored, and an input without objects
// is valid.
func Load(r io.Reader, file string) (object.Set, error) {
	data, err := io.ReadAll(r)
	if err != nil {
		return object.Set{}, fmt.Errorf("read %s: %w", file, err)
	}
	documents, finding := split(Text(data), file)
	if finding != nil {
		return object.Set{}, &LoadError{Findings: []LoadFinding{*finding}}
	}
	var set object.Set
	var findings []LoadFinding
	for _, d := range readAll(documents) {
		set.Objects = append(set.Objects, d.objects...)
		set.Warnings = append(set.Warnings, d.warnings...)
		findings = append(findings, d.findings...)
	}
	if len(findings) > 0 {
		sortFindings(findings)
		return object.Set{}, &LoadError{Findings: findings}
	}
	return set, nil
}

// readAll reads documents concurrently. For a plan with thousands of unchanged objects,
// parsing takes most of the time.
func readAll(documents []document) []*reading {
	readings := make([]*reading, len(documents))
	next := make(chan int)
	var workers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(documents)) {
		workers.Go(func() {
			for i := range next {
				readings[i] = read(documents[i])
			}
		})
	}
	for i := range documents {
		next <- i
	}
	close(next)
	workers.Wait()
	return readings
}

// reading is the state of reading one document.
type reading struct {
	document
	node *yaml.Node // for positions and the text of numbers

	objects  []object.Object
	warnings []object.Warning
	findings []LoadFinding
}

// read processes one document step by step. It stops after the first step that finds a
// fault, because later steps would only report consequences of it.
func read(d document) *reading {
	r := &reading{document: d, node: d.json}
	if r.node == nil {
		r.parse()
	}
	if r.node == nil || len(r.findings) > 0 {
		return r
	}
	steps := []func(){r.boundSize, r.checkKeys}
	for _, step := range steps {
		if step(); len(r.findings) > 0 {
			return r
		}
	}
	value, ok := r.value()
	if !ok || value == nil {
		return r
	}
	r.expand(value, r.node)
	r.nameWarnings()
	return r
}

// origin returns the position of a node in the file.
func (r *reading) origin(n *yaml.Node) object.Origin {
	line := r.line
	if n != nil && n.Line > 0 {
		line += n.Line - 1
	}
	return object.Origin{File: r.file, Document: r.number, Line: line}
}

func (r *reading) fault(n *yaml.Node, key, text string, args ...any) {
	r.findings = append(r.findings, LoadFinding{Origin: r.origin(n), Key: key, Text: fmt.Sprintf(text, args...)})
}

func (r *reading) warn(n *yaml.Node, text string, args ...any) {
	r.warnings = append(r.warnings, object.Warning{Origin: r.origin(n), Text: fmt.Sprintf(text, args...)})
}

// nameWarnings assigns each warning to the last object that begins before it.
func (r *reading) nameWarnings() {
	for i := range r.warnings {
		for _, o := range r.objects {
			if o.Origin.Line <= r.warnings[i].Origin.Line {
				ref := o.Ref()
				r.warnings[i].Ref = &ref
			}
		}
	}
}
