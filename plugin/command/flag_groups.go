package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const (
	// maxUngroupedFlags is the number of flags that a user can scan without titles.
	maxUngroupedFlags = 8
	otherFlagsTitle   = "Other flags"
)

// flagOrder lists the flags of all commands by group, the most used ones first. COMMAND:FLAG is for
// a flag that has another meaning in that command.
func flagOrder() []struct{ title, flags string } {
	return []struct{ title, flags string }{
		{"Common flags", `filename kustomize chart manifest environment to revision against-revision from bundle settings
			follow since previous all watch prune atomic dry-run save plan yes diff:version op-host vault`},
		{"Input", `recursive chart-version repo create-namespace skip-crds include-hooks image keep-images images-from values set set-string set-json set-file set-literal var
			record-namespace against against-ref against-environment validate lenient
			allow-empty offline no-cache remote-bases helmfile-program refresh check-latest fix
			settings-version instance repository platform kube-version platform-version complete upgrade maintenance
			module graph snapshots binding event lint-config`},
		{"Selection", `environments tags all-namespaces kind name selector only diff-filter name-regex container tail
			workloads settings-only logs:filename`},
		{"Changes", `message fail-on force-conflicts adopt remove-added restore-secrets keep-current-secrets recreate replan always-write
			drop-kapp-labels field-manager history-max secret-history no-hooks note`},
		{"Deletion", `max-prune prune-protected prune-dependents change-namespace allow-empty-files crds keep`},
		{"Controller", `install:image image-pull-secret replicas requests limits pod-annotation fixed-user install:create-namespace
			namespaces rbac protect trusted-operator prometheus install-crds packages-dir drift-interval settings-limit
			system-namespace via socket leader-elect leader-elect-lease-duration leader-elect-renew-deadline
			leader-elect-retry-period health-probe-bind-address metrics-bind-address
			install:platform-version controller:platform-version`},
		{"Webhook", `webhook webhook-bind-address webhook-service webhook-url`},
		{"Hooks and templates", `debug hook-namespaces hook-timeout hook-memory render-timeout render-memory`},
		{"Registry", `registry-ca-file registry-insecure registry-plain-http`},
		{"Waiting", `wait timeout fail-fast wait-timeout run-timeout lock-timeout interrupt apply-timeout interval concurrency`},
		{"Output", `output view summary exit-code strict tree timestamps explain show-ignored show-secrets context-lines
			line-numbers pager progress logs max-log-requests debug-templates dump-dir log-level log-format`},
	}
}

// FlagGroup is a section of a command's help.
type FlagGroup struct {
	Title string
	Flags []*pflag.Flag
}

// GroupFlags returns the visible flags of a command, without the global ones. A command
// with few flags has one group.
func GroupFlags(cmd *cobra.Command) []FlagGroup {
	flags := ListVisibleFlags(cmd.LocalNonPersistentFlags())
	var order []string
	titles := map[string]string{}
	for _, group := range flagOrder() {
		for name := range strings.FieldsSeq(group.flags) {
			order = append(order, name)
			titles[name] = group.title
		}
	}
	order = append(order, "")
	titles[""] = otherFlagsTitle
	keyFor := func(f *pflag.Flag) string {
		names := []string{cmd.Name() + ":" + f.Name, f.Name, ""}
		return names[slices.IndexFunc(names, func(name string) bool { return titles[name] != "" })]
	}
	slices.SortStableFunc(flags, func(a, b *pflag.Flag) int {
		return slices.Index(order, keyFor(a)) - slices.Index(order, keyFor(b))
	})
	var groups []FlagGroup
	for _, f := range flags {
		title := titles[keyFor(f)]
		if len(flags) <= maxUngroupedFlags {
			title = "Flags"
		}
		if len(groups) == 0 || groups[len(groups)-1].Title != title {
			groups = append(groups, FlagGroup{Title: title})
		}
		last := &groups[len(groups)-1]
		last.Flags = append(last.Flags, f)
	}
	return groups
}

// ListVisibleFlags returns the flags that a help lists, by name.
func ListVisibleFlags(set *pflag.FlagSet) (flags []*pflag.Flag) {
	set.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" {
			flags = append(flags, f)
		}
	})
	return flags
}
