package builder

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNamedHooks limits the objects in the note about left-out hooks.
const maxNamedHooks = 3

const argoHookAnnotation = "argocd.argoproj.io/hook"

// hookAnnotations make an object a hook for Helm, Argo CD, Kluctl or werf. Each has a list of events.
var hookAnnotations = []string{helm.HookAnnotation, argoHookAnnotation, "kluctl.io/hook", "werf.io/deploy-on"}

// otherEvents are the events of deletions, rollbacks, failures and tests, in lower case and without hyphens.
var otherEvents = []string{
	"predelete", "delete", "postdelete",
	"prerollback", "rollback", "postrollback",
	"syncfail",
	"test", "testsuccess", "testfailure",
}

// isOnlyForOtherEvents reports whether an object is a hook that no installation and no upgrade runs.
func isOnlyForOtherEvents(o object.Object) bool {
	isSeparator := func(r rune) bool { return r == ',' || unicode.IsSpace(r) }
	var events []string
	for _, key := range hookAnnotations {
		events = append(events, strings.FieldsFunc(o.Annotation(key), isSeparator)...)
	}
	isForDeployment := func(event string) bool {
		return !slices.Contains(otherEvents, strings.ReplaceAll(strings.ToLower(event), "-", ""))
	}
	return len(events) > 0 && !slices.ContainsFunc(events, isForDeployment)
}

// dropOtherEvents leaves out such hooks. As an ordinary object, a Job that wipes the data would run at the installation.
func (c *content) dropOtherEvents() {
	hooks := slice.Filter(c.Objects, isOnlyForOtherEvents)
	if len(hooks) == 0 {
		return
	}
	var refs []object.Ref
	for _, o := range hooks {
		refs = append(refs, o.Ref())
	}
	c.Objects = slice.Reject(c.Objects, isOnlyForOtherEvents)
	c.Warnings = append(c.Warnings, object.Warning{
		Origin: hooks[0].Origin,
		Text:   "these hooks for a deletion, a rollback, a failure or a test are left out, and never run: " + wording.List(refs, maxNamedHooks),
	})
}

// dropSkipped leaves out the objects that Argo CD never applies, and returns them.
func (c *content) dropSkipped() []object.Object {
	isSkipped := func(o object.Object) bool {
		return slices.Contains(strings.Split(strings.ReplaceAll(o.Annotation(argoHookAnnotation), " ", ""), ","), "Skip")
	}
	skipped := slice.Filter(c.Objects, isSkipped)
	c.Objects = slice.Reject(c.Objects, isSkipped)
	for _, o := range skipped {
		c.Warnings = append(c.Warnings, object.Warning{
			Origin: o.Origin,
			Text:   o.Ref().String() + " has Argo CD's hook Skip, so it is neither applied nor pruned",
		})
	}
	return skipped
}
