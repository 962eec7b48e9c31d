package facts

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// MaxDifferenceLines limits the Differences of one object on a screen.
const MaxDifferenceLines = 5

// Differences compare a workload in trouble with the time when it was ready. They claim no cause. All texts are masked.
type Differences struct {
	// ReadyRevision is the last revision in which the workload was ready, or 0 if none is known.
	ReadyRevision int `json:"readyRevision,omitempty"`
	// Items start with those that the failure's message mentions.
	Items []Difference `json:"items,omitempty"`
	// NotChecked names the facts that can't be read.
	NotChecked []string `json:"notChecked,omitempty"`
	// More is the command that shows the items for which a screen has no room.
	More string `json:"-"`
}

// Split returns the items that a screen shows, and those that it only counts. NotChecked and that count each take a line.
// Neither list has an injected field that a ready Pod has too, unless it is a limit or the failure mentions it.
func (d *Differences) Split() (shown, rest []Difference) {
	items := slice.Filter(d.Items, func(it Difference) bool { return !it.InReadyPod || it.IsLimit || it.InMessage })
	room := MaxDifferenceLines - min(len(d.NotChecked), 1)
	if len(items) <= room {
		return items, nil
	}
	return items[:room-1], items[room-1:]
}

// IsEmpty reports whether a screen shows no item. d may be nil.
func (d *Differences) IsEmpty() bool {
	if d == nil {
		return true
	}
	shown, _ := d.Split()
	return len(shown) == 0
}

// The values of Difference.Type.
const (
	InTemplate  = "template"
	InSetting   = "setting"
	InObject    = "object"
	InAdmission = "admission"
	// InAccess is a change of the ServiceAccount, of a binding or of a role. Keys has its fields, roles or permissions.
	InAccess = "access"
	// InDependency is a change of the workload behind a Service that the Pod names. Keys has its changed fields.
	InDependency = "dependency"
	// InDigest means that a ready Pod runs another digest of the same tag. Kind and Name are those of that Pod.
	InDigest = "digest"
)

// The values of Difference.Action.
const (
	Added     = "added"
	Changed   = "changed"
	Removed   = "removed"
	Reordered = "reordered"
	Created   = "created"
	Deleted   = "deleted"
	// Written means that the author has written the object and owns the keys. Their earlier values are unknown.
	Written = "written"
)

// Difference is one field of a Pod, some keys of a ConfigMap or Secret, some permissions, or one object.
type Difference struct {
	Type   string `json:"type"`
	Action string `json:"action"`
	// Path is a field of the Pod, such as containers[app].image. Before and After are shortened, and may be withheld.
	Path   string `json:"path,omitempty"`
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// ShownBefore and ShownAfter replace them on a screen, if they are set. Their hashes are short.
	ShownBefore string `json:"-"`
	ShownAfter  string `json:"-"`
	// Kind and Name are those of another object. Only a role or a binding may be outside the namespace.
	Kind string   `json:"kind,omitempty"`
	Name string   `json:"name,omitempty"`
	Keys []string `json:"keys,omitempty"`
	// Service is set for InDependency.
	Service string `json:"service,omitempty"`
	// Revision is set for a change by a release. Otherwise Author is a field manager or a LimitRange, or empty if unknown.
	Revision  int       `json:"revision,omitempty"`
	Author    string    `json:"author,omitempty"`
	Time      time.Time `json:"time,omitzero"`
	InMessage bool      `json:"inMessage,omitempty"`
	// InReadyPod is set if admission has given a ready Pod of the workload the same value.
	InReadyPod bool `json:"inReadyPod,omitempty"`
	// IsLimit is set for an injected resource limit. It may suffice for the ready Pod, and not for a new release.
	IsLimit bool `json:"-"`
}
