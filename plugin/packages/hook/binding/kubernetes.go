package binding

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/filter"
)

// kubernetesReading is a kubernetes binding that is being parsed.
type kubernetesReading struct {
	*parser
	at     string
	k      Kubernetes
	queue  string // from the document, without the default
	events int    // number of keys that set the events
	noWait bool
	full   *bool
}

func (p *parser) kubernetes(value *yamlio.Node, at string) Kubernetes {
	p.names[at] = p.textAt(value, "name")
	r := &kubernetesReading{parser: p, at: at, k: Kubernetes{
		Name:                   string(OnKubernetes),
		OnSynchronization:      true,
		WaitForSynchronization: true,
		Events:                 []Event{Added, Modified, Deleted},
		Labels:                 labels.Everything(),
		KeepFullObjects:        true,
	}}
	before := p.Findings()
	if p.Mapping(value, at, slices.Concat(r.behaviour(), r.selection())...) {
		r.check(p.Findings() == before)
	}
	return r.k
}

// behaviour returns the fields that define when the hook runs and what it gets.
func (r *kubernetesReading) behaviour() []yamlio.Field {
	k := &r.k
	events := func(v *yamlio.Node, at string) { r.events++; k.Events = r.eventList(v, at) }
	return []yamlio.Field{
		{Key: "name", Read: func(v *yamlio.Node, at string) { k.Name = orDefault(r.Text(v, at), k.Name) }},
		{Key: "executeHookOnEvent", Read: events},
		{Key: "watchEvent", Read: events}, // former name of executeHookOnEvent
		{Key: "executeHookOnSynchronization", Read: func(v *yamlio.Node, at string) { k.OnSynchronization = r.Bool(v, at) }},
		{Key: "waitForSynchronization", Read: func(v *yamlio.Node, at string) { r.noWait = !r.Bool(v, at) }},
		{Key: "keepFullObjectsInMemory", Read: func(v *yamlio.Node, at string) { full := r.Bool(v, at); r.full = &full }},
		{Key: "resynchronizationPeriod", Read: func(v *yamlio.Node, at string) { k.Resynchronization = r.duration(v, at) }},
		{Key: "jqFilter", Read: func(v *yamlio.Node, at string) { k.Filter = r.filter(v, at) }},
		{Key: "allowFailure", Read: func(v *yamlio.Node, at string) { k.AllowFailure = r.Bool(v, at) }},
		{Key: "includeSnapshotsFrom", Read: func(v *yamlio.Node, at string) { k.IncludeSnapshotsFrom = r.FilledTexts(v, at) }},
		{Key: "queue", Read: func(v *yamlio.Node, at string) { r.queue = r.Text(v, at) }},
		{Key: "group", Read: func(v *yamlio.Node, at string) { k.Group = r.Text(v, at) }},
	}
}

// selection returns the fields that select objects.
func (r *kubernetesReading) selection() []yamlio.Field {
	k := &r.k
	return []yamlio.Field{
		{Key: "apiVersion", Read: func(v *yamlio.Node, at string) { k.APIVersion = r.apiVersion(v, at) }},
		{Key: "kind", Read: func(v *yamlio.Node, at string) { k.Kind = r.Filled(v, at) }},
		{Key: "nameSelector", Read: func(v *yamlio.Node, at string) { k.Names = r.names(v, at) }},
		{Key: "labelSelector", Read: func(v *yamlio.Node, at string) { k.Labels = r.labels(v, at) }},
		{Key: "fieldSelector", Read: func(v *yamlio.Node, at string) { k.Fields = r.fields(v, at) }},
		{Key: "namespace", Read: r.namespace},
	}
}

// check runs the checks that need the whole binding. sound is false if a field has a mistake.
// Then check doesn't report a missing kind, because the mistake may be the cause.
func (r *kubernetesReading) check(sound bool) {
	k := &r.k
	k.Queue = orDefault(r.queue, MainQueue)
	if k.Kind == "" && sound {
		r.fail(yamlio.Join(r.at, "kind"), "is missing")
	}
	if r.events > 1 {
		r.fail(yamlio.Join(r.at, "watchEvent"), "is the former name of executeHookOnEvent: set only one of them")
	}
	r.checkWaiting()
	r.checkFull()
	selectsName := func(f FieldRequirement) bool { return f.Field == "metadata.name" }
	if len(k.Names) > 0 && slices.ContainsFunc(k.Fields, selectsName) {
		r.fail(yamlio.Join(r.at, "fieldSelector"), "metadata.name and nameSelector can't be used together")
	}
	if r.batch && k.Group == "" {
		// One run handles any number of changes, because batch hooks read only the current
		// objects.
		k.Group = MainQueue
	}
	r.instanceNamespace()
}

// checkWaiting reports waitForSynchronization: false for a binding in the main queue. Such a
// binding can't run in parallel with the package run that would otherwise wait for it.
func (r *kubernetesReading) checkWaiting() {
	at := yamlio.Join(r.at, "waitForSynchronization")
	switch {
	case !r.noWait:
	case r.queue != "":
		r.k.WaitForSynchronization = false
	case r.batch:
		r.warn(at, "false has no effect, because the hook has no queue of its own")
	default:
		r.fail(at, "false needs a separate queue: set queue on the binding")
	}
}

func (r *kubernetesReading) checkFull() {
	if r.full == nil {
		return
	}
	r.k.KeepFullObjects = *r.full
	if !*r.full && r.k.Filter == nil {
		at := yamlio.Join(r.at, "keepFullObjectsInMemory")
		if r.batch {
			r.k.KeepFullObjects = true
			return
		}
		r.warn(at, "false without a jqFilter makes every snapshot entry empty")
	}
}

// eventList parses a list of events. In a batch binary, true means all events and false means
// none.
func (r *kubernetesReading) eventList(value *yamlio.Node, at string) []Event {
	all := []Event{Added, Modified, Deleted}
	if r.batch && value.Kind == yamlio.ScalarNode {
		if r.Bool(value, at) {
			return all
		}
		return []Event{}
	}
	events := []Event{}
	r.List(value, at, func(v *yamlio.Node, at string) {
		event := Event(r.Word(v, at, string(Added), string(Modified), string(Deleted)))
		if slices.Contains(events, event) {
			r.fail(at, "%s appears twice", event)
		}
		events = append(events, event)
	})
	return events
}

func (r *kubernetesReading) filter(value *yamlio.Node, at string) *filter.Filter {
	text := r.Text(value, at)
	if text == "" {
		return nil
	}
	f, err := filter.Compile(text)
	if err != nil {
		r.fail(at, "%v", err)
	}
	return f
}

func (r *kubernetesReading) apiVersion(value *yamlio.Node, at string) string {
	text := r.Text(value, at)
	if _, err := schema.ParseGroupVersion(text); err != nil {
		r.fail(at, "wanted GROUP/VERSION or VERSION, found %q", text)
	}
	return text
}

func (r *kubernetesReading) names(value *yamlio.Node, at string) []string {
	var names []string
	given := false
	fields := []yamlio.Field{{Key: "matchNames", Read: func(v *yamlio.Node, at string) { given = true; names = r.FilledTexts(v, at) }}}
	if r.Mapping(value, at, fields...) && !given && !r.batch { // the SDK writes null if there are no names
		r.fail(yamlio.Join(at, "matchNames"), "is missing")
	}
	if given && len(names) == 0 && !r.batch {
		r.fail(yamlio.Join(at, "matchNames"), "is empty: omit nameSelector to select all objects")
	}
	return sortedSet(names)
}

func (r *kubernetesReading) labels(value *yamlio.Node, at string) labels.Selector {
	var s metav1.LabelSelector
	fields := []yamlio.Field{
		{Key: "matchLabels", Read: func(v *yamlio.Node, at string) { s.MatchLabels = r.TextMap(v, at) }},
		{Key: "matchExpressions", Read: func(v *yamlio.Node, at string) {
			r.List(v, at, func(v *yamlio.Node, at string) {
				s.MatchExpressions = append(s.MatchExpressions, r.expression(v, at))
			})
		}},
	}
	before := r.Findings()
	if !r.Mapping(value, at, fields...) || r.Findings() > before {
		return labels.Everything()
	}
	if s.MatchLabels == nil && s.MatchExpressions == nil && !r.batch {
		r.fail(at, "is empty: omit it to select all")
	}
	selector, err := metav1.LabelSelectorAsSelector(&s)
	if err != nil {
		r.fail(at, "%v", err)
		return labels.Everything()
	}
	return selector
}

func (r *kubernetesReading) expression(value *yamlio.Node, at string) metav1.LabelSelectorRequirement {
	var e metav1.LabelSelectorRequirement
	r.Mapping(value, at, []yamlio.Field{
		{Key: "key", Read: func(v *yamlio.Node, at string) { e.Key = r.Filled(v, at) }},
		{Key: "operator", Read: func(v *yamlio.Node, at string) {
			e.Operator = metav1.LabelSelectorOperator(r.Word(v, at, "In", "NotIn", "Exists", "DoesNotExist"))
		}},
		{Key: "values", Read: func(v *yamlio.Node, at string) {
			r.List(v, at, func(v *yamlio.Node, at string) { e.Values = append(e.Values, r.Text(v, at)) })
		}},
	}...)
	return e
}

func (r *kubernetesReading) fields(value *yamlio.Node, at string) []FieldRequirement {
	var all []FieldRequirement
	given := false
	fields := []yamlio.Field{{Key: "matchExpressions", Read: func(v *yamlio.Node, at string) {
		given = true
		r.List(v, at, func(v *yamlio.Node, at string) { all = append(all, r.field(v, at)) })
	}}}
	if r.Mapping(value, at, fields...) && !given {
		r.fail(yamlio.Join(at, "matchExpressions"), "is missing")
	}
	return all
}

func (r *kubernetesReading) field(value *yamlio.Node, at string) FieldRequirement {
	var f FieldRequirement
	var missing []string
	has := map[string]bool{"value": r.batch} // the SDK omits an empty value
	r.Mapping(value, at, []yamlio.Field{
		{Key: "field", Read: func(v *yamlio.Node, at string) { has["field"] = true; f.Field = r.Filled(v, at) }},
		{Key: "operator", Read: func(v *yamlio.Node, at string) {
			has["operator"] = true
			word := r.Word(v, at, "=", "==", "Equals", "!=", "NotEquals")
			f.Equal = !strings.HasPrefix(word, "!") && word != "NotEquals"
		}},
		{Key: "value", Read: func(v *yamlio.Node, at string) { has["value"] = true; f.Value = r.Text(v, at) }},
	}...)
	for _, key := range []string{"field", "operator", "value"} {
		if !has[key] {
			missing = append(missing, key)
		}
	}
	if value.Kind == yamlio.MappingNode && len(missing) > 0 {
		r.fail(at, "%s is missing", strings.Join(missing, " and "))
	}
	return f
}

func (r *kubernetesReading) namespace(value *yamlio.Node, at string) {
	k := &r.k
	r.Mapping(value, at, []yamlio.Field{
		{Key: "nameSelector", Read: func(v *yamlio.Node, at string) { k.Namespaces = r.names(v, at) }},
		{Key: "labelSelector", Read: func(v *yamlio.Node, at string) { k.NamespaceLabels = r.labels(v, at) }},
	}...)
	if value.Kind == yamlio.MappingNode && len(value.Content) == 0 {
		r.fail(at, "is empty: omit it or list the namespaces")
	}
}

// instanceNamespace limits the binding to the namespace of the instance. It reports a binding
// that selects other namespaces.
func (r *kubernetesReading) instanceNamespace() {
	if r.options.Rule == Any {
		return
	}
	k := &r.k
	at := yamlio.Join(r.at, "namespace")
	const hint = "hooks can only watch the namespace of their instance (--hook-namespaces=instance)"
	if k.NamespaceLabels != nil {
		r.fail(yamlio.Join(at, "labelSelector"), "%s, not namespaces selected by labels", hint)
	}
	space := confine.Space{Namespace: r.options.Namespace, Kinds: r.options.Kinds}
	for _, name := range k.Namespaces {
		if !space.Contains(name) {
			r.fail(yamlio.Join(at, "nameSelector"), "%s: wanted %q, found %q", hint, r.options.Namespace, name)
		}
	}
	k.Namespaces = []string{r.options.Namespace}
	k.NamespaceLabels = nil
	gv, err := schema.ParseGroupVersion(k.APIVersion)
	if err != nil {
		return // already reported
	}
	// Plurals and short names aren't resolved here. hook/live checks them when it starts to
	// watch the binding.
	ofCluster, err := space.ClusterScoped(gv.WithKind(k.Kind).GroupKind(), gv.Version)
	if err != nil {
		r.fail(yamlio.Join(r.at, "kind"), "%v", err)
	}
	if ofCluster {
		r.fail(yamlio.Join(r.at, "kind"), "%v", confine.HookError{})
	}
}
