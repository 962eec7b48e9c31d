package config

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func (d *document) failOn(n *yamlio.Node, at string) {
	var list failon.List
	allowed := failon.ListFileWords()
	d.List(n, at, func(v *yamlio.Node, at string) {
		word, err := failon.Parse(d.Word(v, at, allowed...), allowed)
		if err == nil { // Word has reported the mistake, with its line
			list = append(list, word...)
		}
	})
	if d.isRootSetting(n, at) {
		d.loader.file.Tazuna.Spec.FailOn = list
	}
}

func (d *document) removeAdded(n *yamlio.Node, at string) {
	remove := d.Bool(n, at)
	if d.isRootSetting(n, at) {
		d.loader.file.Tazuna.Spec.RemoveAdded = remove
	}
}

func (d *document) secretHistory(n *yamlio.Node, at string) {
	keeps := d.Bool(n, at)
	if d.isRootSetting(n, at) {
		d.loader.file.Tazuna.Spec.SecretHistory = &keeps
	}
}

func (d *document) keepImages(n *yamlio.Node, at string) {
	keeps := d.Bool(n, at)
	if d.isRootSetting(n, at) {
		d.loader.file.Tazuna.Spec.KeepImages = keeps
	}
}

// isRootSetting warns if an included file has a setting for the whole run.
func (d *document) isRootSetting(n *yamlio.Node, at string) bool {
	if d.within != nil {
		d.Warn(n, at, "has no effect in an included file: set it in %s", d.within.File)
	}
	return d.within == nil
}
