package output

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// MetricAction is the kind of an operation on a metric.
type MetricAction string

// The actions on metrics.
const (
	// MetricAdd increases a counter.
	MetricAdd MetricAction = "add"
	// MetricSet sets a gauge.
	MetricSet MetricAction = "set"
	// MetricObserve adds a value to a histogram.
	MetricObserve MetricAction = "observe"
	// MetricExpire removes all series of a group.
	MetricExpire MetricAction = "expire"
)

// Metric is one operation on a metric.
type Metric struct {
	// Name is "" for MetricExpire.
	Name string
	// Group groups series. If a run sets series of a group, they replace the series of earlier
	// runs.
	Group  string
	Action MetricAction
	Value  float64
	// Buckets are the upper bounds of a histogram, in ascending order.
	Buckets []float64
	Labels  map[string]string
}

// ParseMetrics parses metrics. The data is a sequence of JSON objects, usually one a line. The
// action is in the field "action", with the number in "value", or it is a field itself:
// {"name":"n","add":1}.
func ParseMetrics(data []byte) ([]Metric, error) {
	f := newFaults(MetricsFile, yamlio.JSON)
	var metrics []Metric
	for i, d := range f.documents(data) {
		metrics = append(metrics, f.metric(d.Root, fmt.Sprintf("metric %d", i+1)))
	}
	if f.Findings() == 0 {
		f.oneActionEach(metrics)
	}
	if err := f.err(); err != nil {
		return nil, err
	}
	return metrics, nil
}

func (f *faults) metric(value *yamlio.Node, at string) Metric {
	m := Metric{Labels: map[string]string{}}
	hasValue := false
	actions := 0
	short := func(action MetricAction) yamlio.Field {
		return yamlio.Field{Key: string(action), Read: func(v *yamlio.Node, at string) {
			actions++
			hasValue = true
			m.Action = action
			m.Value = f.number(v, at)
		}}
	}
	before := f.Findings()
	ok := f.Mapping(value, at, []yamlio.Field{
		{Key: "name", Read: func(v *yamlio.Node, at string) { m.Name = f.Text(v, at) }},
		{Key: "group", Read: func(v *yamlio.Node, at string) { m.Group = f.Text(v, at) }},
		{Key: "action", Read: func(v *yamlio.Node, at string) {
			actions++
			m.Action = MetricAction(f.Word(v, at, string(MetricAdd), string(MetricSet), string(MetricObserve), string(MetricExpire)))
		}},
		{Key: "value", Read: func(v *yamlio.Node, at string) { hasValue = true; m.Value = f.number(v, at) }},
		{Key: "buckets", Read: func(v *yamlio.Node, at string) {
			f.List(v, at, func(v *yamlio.Node, at string) { m.Buckets = append(m.Buckets, f.number(v, at)) })
		}},
		{Key: "labels", Read: func(v *yamlio.Node, at string) { m.Labels = f.metricLabels(v, at) }},
		short(MetricAdd), short(MetricSet),
	}...)
	if ok && f.Findings() == before {
		f.checkMetric(m, at, hasValue, actions)
	}
	return m
}

// number parses a finite number.
func (f *faults) number(value *yamlio.Node, at string) float64 {
	switch v := f.Value(value, at).(type) {
	case int64:
		return float64(v)
	case json.Number:
		if number, err := v.Float64(); err == nil {
			return number
		}
	default:
		f.fail(at, "wanted a number, found %s", object.TypeName(v))
		return 0
	}
	f.fail(at, "the number is too large")
	return 0
}

var (
	metricName = regexp.MustCompile(`^[a-zA-Z_:][a-zA-Z0-9_:.-]*$`) // Deckhouse also accepts dots and hyphens
	labelName  = regexp.MustCompile(`^[a-zA-Z_][a-zA-Z0-9_]*$`)
)

func (f *faults) metricLabels(value *yamlio.Node, at string) map[string]string {
	labels := f.TextMap(value, at)
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		if !labelName.MatchString(key) || strings.HasPrefix(key, "__") {
			f.fail(at, "%q isn't a valid label name", key)
		}
	}
	return labels
}

// checkMetric checks fields that depend on each other.
func (f *faults) checkMetric(m Metric, at string, hasValue bool, actions int) {
	switch {
	case actions == 0:
		f.fail(at, "wanted one of action, add, set; found none")
		return
	case actions > 1:
		f.fail(at, "action, add and set can't be used together")
		return
	}
	if m.Action == MetricExpire {
		if m.Group == "" {
			f.fail(yamlio.Join(at, "group"), "is missing: expire needs it")
		}
		return
	}
	if !metricName.MatchString(m.Name) {
		f.fail(yamlio.Join(at, "name"), "wanted the name of a metric, found %q", m.Name)
	}
	if !hasValue {
		f.fail(yamlio.Join(at, "value"), "is missing: %s needs it", m.Action)
	}
	if m.Action == MetricAdd && m.Value < 0 {
		f.fail(yamlio.Join(at, "value"), "a counter can't decrease")
	}
	f.checkBuckets(m, at)
}

func (f *faults) checkBuckets(m Metric, at string) {
	at = yamlio.Join(at, "buckets")
	switch {
	case m.Action != MetricObserve && m.Buckets != nil:
		f.fail(at, "only applies to observe")
	case m.Action != MetricObserve:
	case m.Group != "":
		f.fail(yamlio.Join(strings.TrimSuffix(at, ".buckets"), "group"),
			"a histogram can't belong to a group: its counts would restart with each run")
	case len(m.Buckets) == 0:
		f.fail(at, "is missing: observe needs it")
	}
	last := math.Inf(-1)
	for i, bound := range m.Buckets {
		if bound <= last {
			f.fail(fmt.Sprintf("%s[%d]", at, i), "must be greater than the previous bucket")
			return
		}
		last = bound
	}
}

// oneActionEach reports a metric that is used with different actions.
func (f *faults) oneActionEach(metrics []Metric) {
	first := map[string]int{}
	for i, m := range metrics {
		j, twice := first[m.Name]
		switch {
		case m.Action == MetricExpire:
		case !twice:
			first[m.Name] = i
		case metrics[j].Action != m.Action:
			f.fail(fmt.Sprintf("metric %d", i+1), "%q is used with %s here and with %s in metric %d",
				m.Name, m.Action, metrics[j].Action, j+1)
		}
	}
}
