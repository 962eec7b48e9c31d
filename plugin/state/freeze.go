package state

import (
	"encoding/json"
	"fmt"
	"maps"
	"time"
)

// annotationFreezes has the Freeze of each environment in a record's first ConfigMap, as JSON. Older
// versions keep it, but ignore it.
const annotationFreezes = "tazuna.pepabo.com/locked"

// Freeze is the mark of "state lock". Unlike the Lock of a run, it stays until a user removes it.
type Freeze struct {
	User    string    `json:"user"`
	Time    time.Time `json:"time"`
	Message string    `json:"message"`
	JobURL  string    `json:"jobURL,omitempty"`
}

// String says who has set the mark, when and why.
func (f *Freeze) String() string {
	return fmt.Sprintf("locked by %s%s since %s: %s", f.User, describeJob(f.JobURL), f.Time.UTC().Format(time.RFC3339), f.Message)
}

// readFreeze returns the mark of an environment, or nil. A damaged one still stops deployments.
func readFreeze(first *shard, environment string) *Freeze {
	var all map[string]*Freeze
	if text := first.annotation(annotationFreezes); text != "" && json.Unmarshal([]byte(text), &all) != nil {
		return &Freeze{User: "an unknown user", Message: "the annotation " + annotationFreezes + " is damaged"}
	}
	return all[environment]
}

// SetFreeze sets the mark, or removes it with nil. Save writes the change.
func (s *Session) SetFreeze(f *Freeze) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.freeze, s.touched = f, true
}

// encodeFreezes returns the value of the annotation. The caller holds s.mu.
func (s *Session) encodeFreezes() string {
	all := map[string]*Freeze{}
	for _, rec := range s.findNeighbours() {
		all[rec.Environment] = rec.Freeze
	}
	if !s.isDeleted {
		all[s.record.Environment] = s.freeze
	}
	if maps.DeleteFunc(all, func(_ string, f *Freeze) bool { return f == nil }); len(all) == 0 {
		return ""
	}
	text, _ := json.Marshal(all) // strings and times always encode
	return string(text)
}
