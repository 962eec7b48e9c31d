package output

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// Sample is the current state of one series.
type Sample struct {
	Name, Group string
	Action      MetricAction
	// Labels has the labels of the hook, and the label "hook".
	Labels map[string]string
	// Value is the value of a counter or gauge, or the sum of a histogram.
	Value float64
	// Count is the number of values in a histogram. Buckets has, for each of Bounds, the number
	// of values up to that bound.
	Count   uint64
	Bounds  []float64
	Buckets []uint64
}

// Series stores the metrics of hooks in memory. The zero value is empty and ready to use.
// Several goroutines may use it.
type Series struct {
	mu      sync.Mutex
	samples map[string]*Sample
}

// Apply adds the metrics of one run of a hook. For each group that the run mentions, Apply
// removes the series that the run doesn't set. Series that it does set continue, and counters
// keep their value. If a metric has another action or other buckets than before, Apply returns
// an error and changes nothing.
func (s *Series) Apply(hook string, metrics []Metric) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	kinds := map[string]*Sample{}
	for _, sample := range s.samples {
		kinds[sample.Name] = sample
	}
	for _, m := range metrics {
		if err := fits(kinds[m.Name], m); err != nil {
			return err
		}
	}
	keep := map[string]bool{}
	groups := map[string]bool{}
	for _, m := range metrics {
		groups[m.Group] = m.Group != "" || groups[m.Group]
		if m.Action != MetricExpire {
			keep[s.addMetric(hook, m)] = true
		} else {
			// Expire also removes what the same run set earlier.
			for key, sample := range s.samples {
				keep[key] = keep[key] && sample.Group != m.Group
			}
		}
	}
	for key, sample := range s.samples {
		if groups[sample.Group] && !keep[key] {
			delete(s.samples, key)
		}
	}
	return nil
}

func fits(sample *Sample, m Metric) error {
	switch {
	case sample == nil || m.Action == MetricExpire:
		return nil
	case sample.Action != m.Action:
		return fmt.Errorf("metric %q: is used with %s, but was used with %s before", m.Name, m.Action, sample.Action)
	case m.Action == MetricObserve && !slices.Equal(sample.Bounds, m.Buckets):
		return fmt.Errorf("metric %q: its buckets have changed", m.Name)
	}
	return nil
}

// addMetric applies one metric and returns the key of its series.
func (s *Series) addMetric(hook string, m Metric) string {
	labels := map[string]string{}
	for key, value := range m.Labels {
		labels[key] = value
	}
	labels["hook"] = hook
	key := seriesKey(m.Name, m.Group, labels)
	sample, ok := s.samples[key]
	if !ok {
		if s.samples == nil {
			s.samples = map[string]*Sample{}
		}
		sample = &Sample{
			Name: m.Name, Group: m.Group, Action: m.Action, Labels: labels,
			Bounds: m.Buckets, Buckets: make([]uint64, len(m.Buckets)),
		}
		s.samples[key] = sample
	}
	switch m.Action {
	case MetricAdd:
		sample.Value += m.Value
	case MetricSet:
		sample.Value = m.Value
	case MetricObserve:
		sample.Value += m.Value
		sample.Count++
		for i, bound := range m.Buckets {
			if m.Value <= bound {
				sample.Buckets[i]++
			}
		}
	}
	return key
}

func seriesKey(name, group string, labels map[string]string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%q %q", name, group)
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		fmt.Fprintf(&b, " %q=%q", key, labels[key])
	}
	return b.String()
}

// Forget removes all series of a hook.
func (s *Series) Forget(hook string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, sample := range s.samples {
		if sample.Labels["hook"] == hook {
			delete(s.samples, key)
		}
	}
}

// Samples lists all series, sorted by name, group and labels.
func (s *Series) Samples() []Sample {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make([]Sample, 0, len(s.samples))
	for _, sample := range s.samples {
		one := *sample
		one.Buckets = slices.Clone(sample.Buckets)
		all = append(all, one)
	}
	slices.SortFunc(all, func(a, b Sample) int {
		return cmp.Compare(seriesKey(a.Name, a.Group, a.Labels), seriesKey(b.Name, b.Group, b.Labels))
	})
	return all
}
