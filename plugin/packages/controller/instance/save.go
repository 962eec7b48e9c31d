package instance

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
)

// savedStep is the stored form of one change of values.
type savedStep struct {
	Hook string          `json:"hook"`
	Step json.RawMessage `json:"step"`
}

// Save returns the changes that hooks have made to the values, or nil if hooks changed nothing. The
// result contains secrets. It omits list items that onStartup hooks have appended, because these
// hooks append them again after a restart.
func (i *Instance) Save() ([]byte, error) {
	var all []savedStep
	for _, step := range i.accepted().Steps {
		if strings.HasSuffix(step.Path, "/-") && slices.Contains(i.set.Bound(binding.OnStartup), i.set.Find(step.Hook)) {
			continue
		}
		data, err := json.Marshal(step)
		if err != nil {
			return nil, err
		}
		all = append(all, savedStep{step.Hook, data})
	}
	if len(all) == 0 {
		return nil, nil
	}
	return json.Marshal(all)
}

// Restore applies the result of Save. Call it after Configure, before any hook runs. rendered are the objects that
// were rendered with these values.
func (i *Instance) Restore(ctx context.Context, saved []byte, rendered []object.Object) error {
	var all []savedStep
	if err := json.Unmarshal(saved, &all); err != nil {
		return err
	}
	var patches output.ValuesPatch
	for _, one := range all {
		patch, err := output.ParseValuesPatch(one.Step)
		if err != nil {
			return err
		}
		patches.Steps = append(patches.Steps, patch.By(one.Hook).Steps...)
	}
	computed, err := i.sources.Values(i.Settings(), patches)
	if err != nil {
		return err
	}
	if err := i.sources.Check(ctx, computed.Values, schema.Check{}); err != nil {
		return err
	}
	i.noteRendered(computed.Values, patches, rendered)
	i.mu.Lock()
	defer i.mu.Unlock()
	i.values = computed.Values
	i.patches = patches
	return nil
}
