package printers

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

// Title formats the name of an object as in kapp: service/app (v1) namespace: default.
func Title(kind, name, apiVersion, namespace string) string {
	scope := "cluster"
	if namespace != "" {
		scope = "namespace: " + CleanCell(namespace)
	}
	return formatName(kind, name, apiVersion) + " " + scope
}

// formatName returns the title without the namespace.
func formatName(kind, name, apiVersion string) string {
	return fmt.Sprintf("%s/%s (%s)", strings.ToLower(CleanCell(kind)), CleanCell(name), CleanCell(apiVersion))
}

// ObjectTitle is Title for a planned object. It omits a scope that is unknown.
func ObjectTitle(o report.Object) string {
	if o.ScopeUnknown {
		return formatName(o.Kind, o.Name, o.APIVersion)
	}
	return Title(o.Kind, o.Name, o.APIVersion, o.Namespace)
}

// HeadingWord returns the operation of an object, or "unchanged".
func HeadingWord(o report.Object) string {
	if o.Op == plan.OpNone {
		return "unchanged"
	}
	return string(o.Op)
}

// DescribeHook returns a text such as "pre-upgrade hook".
func DescribeHook(o report.Object) string {
	text := CleanCell(strings.Join(o.HookEvents, " and ")) + " hook"
	if o.HookRuns != nil && !*o.HookRuns {
		text += " that doesn't run now"
	}
	return text
}
