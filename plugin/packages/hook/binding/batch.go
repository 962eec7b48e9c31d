package binding

import (
	"bytes"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// Batch is the configuration of a batch binary.
type Batch struct {
	// Hooks are in the order of the binary. The index of a hook is the argument of "hook run".
	Hooks []BatchHook
	// Readiness is the hook that "hook ready" runs, or nil if the binary has no such hook.
	Readiness *BatchHook
	// SettingsCheck reports whether the binary has "hook check", which validates settings.
	SettingsCheck bool
}

// BatchHook is one hook of a batch.
type BatchHook struct {
	// Name and Path are the metadata of the hook. The name is unique by itself or together with
	// the path.
	Name, Path string
	Config     Config
}

// ParseBatch parses the output of "hook config". If other text precedes the JSON, it returns a
// warning.
func ParseBatch(data []byte, o Options) (Batch, []yamlio.Finding, error) {
	text, skipped := jsonStart(data)
	p := &parser{Reader: yamlio.Reader{Dialect: yamlio.JSON}, options: o, batch: true}
	value, err := p.open(text)
	if err != nil {
		return Batch{}, nil, err
	}
	p.Unknown = func(key *yamlio.Node, at string, _ []string) {
		p.warn(yamlio.Join(at, key.Value), "unknown key, which this version ignores")
	}
	if skipped > 0 {
		p.warn("", "%d bytes of other text precede the configuration on standard output", skipped)
	}
	batch := p.envelope(value)
	p.moveFindings()
	return batch, p.warnings, p.err()
}

const readinessKey = "readiness"

// jsonStart returns the data from the first line that begins with JSON, and the number of bytes
// before it.
func jsonStart(data []byte) (text []byte, skipped int) {
	for at := 0; at < len(data); {
		line := data[at:]
		if line[0] == '{' || line[0] == '[' {
			return line, at
		}
		next := bytes.IndexByte(line, '\n')
		if next < 0 {
			break
		}
		at += next + 1
	}
	return data, 0
}

// envelope parses the whole document. Older binaries print only the list of hooks.
func (p *parser) envelope(value *yamlio.Node) Batch {
	var batch Batch
	hooks := func(v *yamlio.Node, at string) {
		p.List(v, at, func(v *yamlio.Node, at string) { batch.Hooks = append(batch.Hooks, p.batchHook(v, at)) })
	}
	if value.Kind == yamlio.SequenceNode {
		hooks(value, "hooks")
		return batch
	}
	ok := p.Mapping(value, "", []yamlio.Field{
		{Key: "version", Read: func(v *yamlio.Node, at string) { p.Word(v, at, "v1") }},
		{Key: "hooks", Read: hooks},
		{Key: readinessKey, Read: func(v *yamlio.Node, at string) {
			hook := p.batchHook(v, at)
			batch.Readiness = &hook
		}},
		{Key: "has_settings_check", Read: func(v *yamlio.Node, at string) { batch.SettingsCheck = p.Bool(v, at) }},
	}...)
	if ok && p.Lookup(value, "hooks") == nil && !batch.SettingsCheck && batch.Readiness == nil {
		p.fail("hooks", "is missing")
	}
	return batch
}

// batchHook reads one hook and its metadata.
func (p *parser) batchHook(value *yamlio.Node, at string) BatchHook {
	p.moveFindings() // findings so far belong to the envelope, not to this hook
	hook := BatchHook{Name: p.textAt(value, "metadata", "name"), Path: p.textAt(value, "metadata", "path")}
	hook.Config = p.hook(value, at, orDefault(hook.Name, at))
	p.hookName = ""
	return hook
}

// batchFields returns the fields that only hooks of a batch binary have.
func (p *parser) batchFields() []yamlio.Field {
	return []yamlio.Field{
		{Key: "metadata", Read: func(v *yamlio.Node, at string) {
			p.Mapping(v, at, []yamlio.Field{
				{Key: "name", Read: func(v *yamlio.Node, at string) { p.Text(v, at) }},
				{Key: "path", Read: func(v *yamlio.Node, at string) { p.Text(v, at) }},
			}...)
		}},
		{Key: "allowFailure", Read: func(v *yamlio.Node, at string) {
			if p.Bool(v, at) {
				p.warn(at, "has no effect on a whole hook in an application package: set it on the binding")
			}
		}},
		{Key: "logLevel", Read: func(v *yamlio.Node, at string) { p.Text(v, at) }},
		// Bindings repeat the queue of their hook.
		{Key: "queue", Read: func(v *yamlio.Node, at string) { p.Text(v, at) }},
	}
}
