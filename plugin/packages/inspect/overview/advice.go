package overview

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

const (
	// nothing is the advice for an application that is ready.
	nothing    = "Nothing: the application is ready."
	newVersion = "To change a published package, publish a new version and set spec.packageVersion."
)

// advice has the texts about one application that several steps share.
type advice struct {
	commands shell.Builder
	// name is that of the instance.
	name string
	// scan is a quoted command. The others are sentences.
	scan                                                string
	editSettings, hookFailed, renderFailed, applyFailed string
	startController, retry, follow, lint                string
}

func newAdvice(o *report.Overview, commands shell.Builder) advice {
	a := advice{commands: commands, name: api.InstanceName(o.Namespace, o.Name)}
	a.scan = a.quote("scan", o.Repository)
	a.editSettings = `Correct spec.settings: "` + commands.Kubectl("edit", "applications."+api.Group, o.Name, "-n", o.Namespace) + `".`
	a.hookFailed = "Fix the cause that the hook reports. " +
		a.quote("hooks", "replay", a.name, "--bundle", "DIR") + " repeats the run on this machine. " + newVersion
	a.renderFailed = "Fix the template, or set the missing value in spec.settings. " +
		a.quote("values", a.name) + " shows the values. " + newVersion
	a.applyFailed = "Fix the template of an invalid object, or check the Pods and events of an object that isn't ready. " +
		a.quote("render", a.name) + " shows the desired objects. " + newVersion
	a.startController = "Start a controller: " + a.quote("controller") + ". If one runs, check that its --namespaces include this namespace."
	a.retry = "\nTo try the same version again now, run " + a.quote("retry", a.name) + "."
	a.follow = "Watch it with " + a.quote("follow", a.name) + "."
	a.lint = `The package is invalid. Check it with "` + commands.WithoutCluster().Plugin("packages", "lint", "DIR") + `", or choose another version.`
	return a
}

// quote returns a command below "packages", in quotes.
func (a advice) quote(arguments ...string) string {
	return `"` + a.commands.Plugin(append([]string{"packages"}, arguments...)...) + `"`
}
