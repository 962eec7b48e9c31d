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
	d.setForRun(n, at, func(spec *Spec) { spec.FailOn = list })
}

func (d *document) removeAdded(n *yamlio.Node, at string) {
	remove := d.Bool(n, at)
	d.setForRun(n, at, func(spec *Spec) { spec.RemoveAdded = remove })
}

func (d *document) restartStale(n *yamlio.Node, at string) {
	restarts := d.Bool(n, at)
	d.setForRun(n, at, func(spec *Spec) { spec.RestartStale = &restarts })
}

func (d *document) secretHistory(n *yamlio.Node, at string) {
	keeps := d.Bool(n, at)
	d.setForRun(n, at, func(spec *Spec) { spec.SecretHistory = &keeps })
}

func (d *document) keepImages(n *yamlio.Node, at string) {
	keeps := d.Bool(n, at)
	d.setForRun(n, at, func(spec *Spec) { spec.KeepImages = keeps })
}

// setForRun changes a setting for the whole run. In an included file it only warns.
func (d *document) setForRun(n *yamlio.Node, at string, set func(*Spec)) {
	if d.within != nil {
		d.Warn(n, at, "has no effect in an included file: set it in %s", d.within.File)
		return
	}
	set(&d.loader.file.Tazuna.Spec)
}
