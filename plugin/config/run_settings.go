package config

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/yamlio"

// FailOnValues returns the values of --fail-on and spec.failOn.
func FailOnValues() []string {
	return []string{
		"added", "drift", "warning", "data", "endpoints", "missing-reference", "pods-refused",
		"broken-link", "host", "no-node", "address", "no-eviction", "stored-objects", "rights", "takeover", "new-object", "stale-config", "restart",
		"undone-rollback", "dropped-override", "helm-values", "install-hook", "lost-object",
		"-undone-rollback", "-dropped-override", "-helm-values", "-install-hook", "-lost-object",
		"helm-failure", "-helm-failure",
		"older-commit", "-older-commit",
		"hidden-tag", "-hidden-tag",
		"active-flux", "-active-flux",
	}
}

func (d *document) failOn(n *yamlio.Node, at string) {
	var values []string
	d.List(n, at, func(v *yamlio.Node, at string) { values = append(values, d.Word(v, at, FailOnValues()...)) })
	if d.isRootSetting(n, at) {
		d.loader.file.Tazuna.Spec.FailOn = values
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
