package binding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Rule limits the namespaces in which hooks can read and change objects.
type Rule string

const (
	// Instance limits hooks to the namespace of their instance. It is the default.
	Instance Rule = "instance"
	// Any lets a hook choose its namespaces. A hook that names none sees all.
	Any Rule = "any"
)

// Options has what Parse must know about the instance and the cluster.
type Options struct {
	// Rule is Instance if empty.
	Rule Rule
	// Namespace is the namespace of the instance. The rule Instance requires it.
	Namespace string
	// Kinds reports which kinds are cluster-scoped. With the rule Instance, no binding can
	// watch them. If it is nil, all kinds are unknown.
	Kinds confine.Kinds
}

// Parse parses the output of a shell hook for --config. It returns the warnings, and reports
// all mistakes in one *yamlio.Error.
func Parse(data []byte, o Options) (Config, []yamlio.Finding, error) {
	p := &parser{Reader: yamlio.Reader{Dialect: yamlio.Data}, options: o}
	value, err := p.open(data)
	if err != nil {
		return Config{}, nil, err
	}
	p.Unknown = func(key *yamlio.Node, at string, known []string) { // some known keys are refused, so it lists none
		p.fail(at, "unknown field %q%s", key.Value, wording.Near(key.Value, known))
	}
	config := p.hook(value, "", "")
	return config, p.warnings, p.err()
}

// parser parses one hook after another.
type parser struct {
	yamlio.Reader
	options  Options
	batch    bool
	at       string // path of the current hook
	hookName string // name of the current hook in a batch binary
	names    map[string]string
	warnings []yamlio.Finding
	findings []yamlio.Finding
}

// hook parses the configuration at a path, and records its findings. name is the name of the hook
// in a batch binary.
func (p *parser) hook(value *yamlio.Node, at, name string) Config {
	p.at = at
	p.hookName = name
	p.names = map[string]string{}
	config := Config{Orders: map[Type]int64{}, AllSnapshots: p.batch}
	if p.Mapping(value, at, p.hookFields(&config, value)...) && p.Findings() == 0 {
		p.checkConfig(&config, at)
	}
	p.moveFindings()
	return config
}

// hookFields returns the fields of a configuration.
func (p *parser) hookFields(config *Config, value *yamlio.Node) []yamlio.Field {
	fields := []yamlio.Field{{Key: "configVersion", Read: func(v *yamlio.Node, at string) { p.Word(v, at, "v1") }}}
	if value.Kind == yamlio.MappingNode && yamlio.IsNull(p.Lookup(value, "configVersion")) {
		p.fail(yamlio.Join(p.at, "configVersion"), "is missing: wanted v1")
	}
	if p.batch {
		fields = append(fields, p.batchFields()...)
	}
	for _, stage := range Stages() {
		fields = append(fields, yamlio.Field{Key: string(stage), Read: func(v *yamlio.Node, at string) {
			config.Orders[stage] = p.order(v, at)
		}})
	}
	fields = append(fields,
		yamlio.Field{Key: "kubernetes", Read: func(v *yamlio.Node, at string) {
			p.List(v, at, func(v *yamlio.Node, at string) {
				config.Kubernetes = append(config.Kubernetes, p.kubernetes(v, at))
			})
		}},
		yamlio.Field{Key: "schedule", Read: func(v *yamlio.Node, at string) {
			p.List(v, at, func(v *yamlio.Node, at string) {
				config.Schedules = append(config.Schedules, p.schedule(v, at))
			})
		}},
		yamlio.Field{Key: "settings", Read: func(v *yamlio.Node, at string) { config.Settings = p.settings(v, at) }},
	)
	for _, key := range []string{"kubernetesValidating", "kubernetesMutating", "kubernetesCustomResourceConversion"} {
		fields = append(fields, p.refuseField(key, "hooks of application packages can't be webhooks"))
	}
	for _, key := range []string{"beforeAll", "afterAll"} {
		fields = append(fields, p.refuseField(key, "is a binding of global hooks; an application package has beforeHelm and afterHelm"))
	}
	return append(fields, p.refuseField("onKubernetesEvent", "belongs to configVersion v0: use kubernetes"))
}

// refuseField returns a field that is valid for shell-operator or addon-operator, but not here.
func (p *parser) refuseField(key, why string) yamlio.Field {
	return yamlio.Field{Key: key, Read: func(_ *yamlio.Node, at string) { p.fail(at, "%s", why) }}
}

// maxOrder is the largest order that a float64 represents exactly. Other programs read orders
// as floats.
const maxOrder = 1 << 53

func (p *parser) order(value *yamlio.Node, at string) int64 {
	return p.Integer(value, at, -maxOrder, maxOrder)
}

// checkConfig runs the checks that need the whole configuration of a hook.
func (p *parser) checkConfig(config *Config, at string) {
	bindings := len(config.Orders) + len(config.Schedules) + len(config.Kubernetes)
	if bindings == 0 && !p.batch { // Deckhouse accepts a hook of a batch binary without bindings
		p.fail(at, "the configuration has no bindings, so the hook would never run")
	}
	p.uniqueKubernetes(config, at)
	p.uniqueSchedules(config, at)
	known := config.SnapshotNames()
	for i, k := range config.Kubernetes {
		p.checkIncluded(k.IncludeSnapshotsFrom, known, yamlio.Join(at, fmt.Sprintf("kubernetes[%d]", i)))
	}
	for i, s := range config.Schedules {
		p.checkIncluded(s.IncludeSnapshotsFrom, known, yamlio.Join(at, fmt.Sprintf("schedule[%d]", i)))
	}
	_, startup := config.Orders[OnStartup]
	if p.batch && startup && len(config.Kubernetes) > 0 {
		p.fail(yamlio.Join(at, string(OnStartup)),
			"can't be combined with kubernetes bindings: a batch hook would run without its snapshots")
	}
}

// uniqueKubernetes reports two kubernetes bindings with the same name, because they would share
// one snapshot. Two bindings without a name count as the same name too.
func (p *parser) uniqueKubernetes(config *Config, at string) {
	first := map[string]int{}
	for i, k := range config.Kubernetes {
		here := yamlio.Join(at, fmt.Sprintf("kubernetes[%d]", i))
		j, twice := first[k.Name]
		switch {
		case !twice:
			first[k.Name] = i
		case p.names[here] == "":
			p.fail(here, "has no name, and neither has kubernetes[%d]: name them, or they would share one snapshot", j)
		default:
			p.fail(yamlio.Join(here, "name"), "%q is already the name of kubernetes[%d]", k.Name, j)
		}
	}
}

// uniqueSchedules reports two schedules with the same name. Several schedules without a name
// are allowed if they differ only in their crontab, because triggers refer to schedules by
// name.
func (p *parser) uniqueSchedules(config *Config, at string) {
	first := map[string]int{}
	for i, s := range config.Schedules {
		here := yamlio.Join(at, fmt.Sprintf("schedule[%d]", i))
		j, twice := first[s.Name]
		switch {
		case !twice:
			first[s.Name] = i
		case p.names[here] != "":
			p.fail(yamlio.Join(here, "name"), "%q is already the name of schedule[%d]", s.Name, j)
		case !isSameSchedule(s, config.Schedules[j]):
			p.fail(here, "has no name and differs from schedule[%d] in more than its crontab: give it a name", j)
		}
	}
}

func isSameSchedule(a, b Schedule) bool {
	return a.Queue == b.Queue && a.Group == b.Group && a.AllowFailure == b.AllowFailure &&
		slices.Equal(a.IncludeSnapshotsFrom, b.IncludeSnapshotsFrom)
}

func (p *parser) checkIncluded(names, known []string, at string) {
	for i, name := range names {
		if slices.Contains(known, name) {
			continue
		}
		have := "the hook has none"
		if len(known) > 0 {
			have = "the hook has " + strings.Join(known, ", ")
		}
		p.fail(fmt.Sprintf("%s.includeSnapshotsFrom[%d]", at, i), "%q isn't a kubernetes binding; %s", name, have)
	}
}
