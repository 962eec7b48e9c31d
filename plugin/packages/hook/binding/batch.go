package binding

import (
	"bytes"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/document"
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
func ParseBatch(data []byte, o Options) (Batch, []Finding, error) {
	text, skipped := jsonStart(data)
	value, err := document.OneJSON(text)
	if err != nil {
		return Batch{}, nil, syntaxError(err)
	}
	p := &parser{options: o, batch: true}
	p.Unknown = func(key, at string) {
		p.warn(document.Join(at, key), "unknown key, which this version ignores")
	}
	if skipped > 0 {
		p.warn("", "%d bytes of other text precede the configuration on standard output", skipped)
	}
	batch := p.envelope(value)
	p.file()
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
func (p *parser) envelope(value any) Batch {
	var batch Batch
	hooks := func(v any, at string) {
		p.List(v, at, func(v any, at string) { batch.Hooks = append(batch.Hooks, p.batchHook(v, at)) })
	}
	if _, bare := value.([]any); bare {
		hooks(value, "hooks")
		return batch
	}
	ok := p.Mapping(value, "", []document.Field{
		{Key: "version", Read: func(v any, at string) { p.Word(v, at, "v1") }},
		{Key: "hooks", Read: hooks},
		{Key: readinessKey, Read: func(v any, at string) {
			hook := p.batchHook(v, at)
			batch.Readiness = &hook
		}},
		{Key: "has_settings_check", Read: func(v any, at string) { batch.SettingsCheck = p.Truth(v, at) }},
	})
	mapping, _ := value.(map[string]any)
	if _, there := mapping["hooks"]; ok && !there && !batch.SettingsCheck && batch.Readiness == nil {
		p.Found("hooks", "is missing")
	}
	return batch
}

// batchHook reads one hook and its metadata.
func (p *parser) batchHook(value any, at string) BatchHook {
	p.file() // findings so far belong to the envelope, not to this hook
	hook := BatchHook{}
	if mapping, ok := value.(map[string]any); ok {
		metadata, _ := mapping["metadata"].(map[string]any)
		hook.Name, _ = metadata["name"].(string)
		hook.Path, _ = metadata["path"].(string)
	}
	hook.Config = p.hook(value, at, orDefault(hook.Name, at))
	p.hookName = ""
	return hook
}

// batchFields returns the fields that only hooks of a batch binary have.
func (p *parser) batchFields() []document.Field {
	return []document.Field{
		{Key: "metadata", Read: func(v any, at string) {
			p.Mapping(v, at, []document.Field{
				{Key: "name", Read: func(v any, at string) { p.Text(v, at) }},
				{Key: "path", Read: func(v any, at string) { p.Text(v, at) }},
			})
		}},
		{Key: "allowFailure", Read: func(v any, at string) {
			if p.Truth(v, at) {
				p.warn(at, "has no effect on a whole hook in an application package: set it on the binding")
			}
		}},
		{Key: "logLevel", Read: func(v any, at string) { p.Text(v, at) }},
		// Bindings repeat the queue of their hook.
		{Key: "queue", Read: func(v any, at string) { p.Text(v, at) }},
	}
}
