package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Severity is the weight of a finding.
type Severity string

// The severities of a finding. An effect is never a caution or a detail.
const (
	// SeverityWarning is the only severity that --fail-on warning stops on, and that views call a warning.
	SeverityWarning Severity = "warning"
	// SeverityCaution marks a likely mistake that is no warning.
	SeverityCaution Severity = "caution"
	SeverityInfo    Severity = "info"
	// SeverityNotChecked marks a question that has no answer, usually because a right is missing.
	SeverityNotChecked Severity = "not-checked"
	// SeverityDetail marks an explanation that changes no decision. Views only show it with --explain.
	SeverityDetail Severity = "detail"
)

// Finding is something that the user should know about a plan (docs/reference/warnings.md). An effect is a finding
// about the running cluster. All other findings are remarks.
type Finding struct {
	Type string `json:"type"`
	// Manifest and Object name the subject. A remark about the whole run has neither.
	Manifest string       `json:"manifest,omitempty"`
	Object   EffectObject `json:"object,omitzero"`
	// OtherObjects has the rest of the objects, if a remark is about several.
	OtherObjects []EffectObject `json:"otherObjects,omitempty"`
	Severity     Severity       `json:"severity"`
	// Message is only masked in a report. The message of an effect or a risk begins with Object.String and a blank.
	Message string `json:"message"`
	// Predicate is the rest of such a message, see SetPredicate. It is masked together with Message.
	Predicate string `json:"-"`
	// Risk is only set for TypeRisk.
	Risk Risk `json:"risk,omitempty"`
	// Accepted is set if the user accepts the finding. It then stops no run.
	Accepted bool `json:"accepted,omitempty"`
	// HasFailed is set if the cause of SeverityNotChecked is a failed read, and not a missing right.
	HasFailed bool `json:"failed,omitempty"`
	// IsOptional is set if the cause of SeverityNotChecked is a right that --fail-on doesn't require.
	IsOptional bool `json:"optional,omitempty"`
	IsEffect   bool `json:"-"`
	// IsDenied is set if only missing permissions are the cause of SeverityNotChecked.
	IsDenied bool `json:"-"`
	// IsDanger is set for a warning that even stops a rollback.
	IsDanger bool `json:"-"`
	// FailOnName is the value of --fail-on for the finding, if that isn't Type.
	FailOnName string `json:"-"`
	// IsDifference is set if diff must exit with 1, even if no object changes.
	IsDifference bool `json:"-"`
	// HasHookDiff is set if the finding only announces a hook that is among Plan.Hooks.
	HasHookDiff bool `json:"-"`
	// IsMove marks the note that an object comes from another manifest. If that manifest is part of the run, a
	// warning with both names replaces it.
	IsMove bool `json:"-"`
	// IsPlainRestart is set for an ordinary rollout. RestartedPods is 0 if their number is unknown. IsRecreate is set if
	// the workload already had the strategy Recreate.
	IsPlainRestart bool `json:"-"`
	RestartedPods  int  `json:"-"`
	IsRecreate     bool `json:"-"`
	// IsStanding is set for a fact about the files that each run finds. Without --explain, the views for people show
	// ShortMessage instead of Message. It has only the part that concerns this run, and may be empty.
	IsStanding   bool   `json:"-"`
	ShortMessage string `json:"-"`
	// IsDisclaimer is set for a limit of every comparison without a cluster. Without --explain, the changes view and the
	// comment end with the ShortMessage of the first one instead.
	IsDisclaimer bool `json:"-"`
	// Sources are the objects whose values Message may quote. A report doesn't have them.
	Sources []*Object `json:"-"`
}

// EffectObject is the affected object or subject. It may be outside the plan.
type EffectObject struct {
	Group     string `json:"group,omitempty"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// String returns a text such as "Deployment shop/web".
func (o EffectObject) String() string {
	return object.Ref(o).Brief()
}

// Warning returns a remark with SeverityWarning. In a plan, its type needs a row in package failon.
func Warning(findingType, format string, args ...any) Finding {
	return Finding{Type: findingType, Severity: SeverityWarning, Message: fmt.Sprintf(format, args...)}
}

// Caution returns a remark with SeverityCaution.
func Caution(findingType, format string, args ...any) Finding {
	return Finding{Type: findingType, Severity: SeverityCaution, Message: fmt.Sprintf(format, args...)}
}

// Note returns a remark with SeverityInfo.
func Note(findingType, format string, args ...any) Finding {
	return Finding{Type: findingType, Severity: SeverityInfo, Message: fmt.Sprintf(format, args...)}
}

// NotChecked returns a remark with SeverityNotChecked.
func NotChecked(findingType, format string, args ...any) Finding {
	return Finding{Type: findingType, Severity: SeverityNotChecked, Message: fmt.Sprintf(format, args...)}
}

// Detail returns a remark with SeverityDetail.
func Detail(findingType, format string, args ...any) Finding {
	return Finding{Type: findingType, Severity: SeverityDetail, Message: fmt.Sprintf(format, args...)}
}

// NewInputFinding returns the remark for a message of a build.
func NewInputFinding(w object.Warning) Finding {
	f := Caution(TypeInput, "%s", w)
	if w.LosesContent {
		f = Warning(failon.TypeLostObject, "%s", w)
	}
	if w.IsDetail {
		f.Severity = SeverityDetail
	}
	if w.Ref != nil {
		return f.About(*w.Ref)
	}
	return f
}

// In returns the finding with a manifest as its subject.
func (f Finding) In(manifest string) Finding {
	f.Manifest = manifest
	return f
}

// About returns the finding with objects as its subject.
func (f Finding) About(refs ...object.Ref) Finding {
	if len(refs) == 0 {
		return f
	}
	f.Object = EffectObject(refs[0])
	f.OtherObjects = nil
	for _, ref := range refs[1:] {
		f.OtherObjects = append(f.OtherObjects, EffectObject(ref))
	}
	return f
}

// SetPredicate makes the message a sentence that begins with Object. Object must be set.
func (f *Finding) SetPredicate(predicate string) {
	f.Predicate = predicate
	f.Message = f.Object.String() + " " + predicate
}

// FailOnValue returns the value with which --fail-on names the finding.
func (f Finding) FailOnValue() string { return cmp.Or(f.FailOnName, f.Type) }

// ListManifests returns the manifests whose objects cause the finding, as far as they are known.
func (f Finding) ListManifests() (manifests []string) {
	if f.Manifest != "" {
		manifests = []string{f.Manifest}
	}
	for _, o := range f.Sources {
		if o.Manifest != "" {
			manifests = appendNew(manifests, o.Manifest)
		}
	}
	return manifests
}

// Weight returns the severity for a view. It shows an accepted warning as a note.
func (f Finding) Weight() Severity {
	if f.Accepted && f.Severity == SeverityWarning {
		return SeverityInfo
	}
	return f.Severity
}

// IsMistake reports whether the finding is about a likely mistake.
func (f Finding) IsMistake() bool {
	return f.Severity == SeverityWarning || f.Severity == SeverityCaution
}

// IsRisk reports whether the finding names a change that deserves a look.
func (f Finding) IsRisk() bool { return f.Type == TypeRisk }

// IsDetail reports whether the finding only explains.
func (f Finding) IsDetail() bool { return f.Severity == SeverityDetail }

// Findings is a list of findings. It may have duplicates, which a report leaves out.
type Findings []Finding

// Add appends findings.
func (list *Findings) Add(findings ...Finding) { *list = append(*list, findings...) }

// AddEach appends a remark for each message that is about no single object.
func (list *Findings) AddEach(severity Severity, findingType string, messages []string) {
	for _, message := range messages {
		list.Add(Finding{Type: findingType, Severity: severity, Message: message})
	}
}

// AddCautions appends a caution for each mistake.
func (list *Findings) AddCautions(findingType string, mistakes []object.Mistake) {
	for _, m := range mistakes {
		list.Add(Caution(findingType, "%s", m.Text).About(m.Objects...))
	}
}

// Effects returns the findings about the running cluster.
func (list Findings) Effects() Findings {
	return slice.Filter(list, func(f Finding) bool { return f.IsEffect })
}

// Remarks returns the findings that aren't effects, each message once.
func (list Findings) Remarks() (remarks Findings) {
	seen := map[string]bool{}
	for _, f := range list {
		if !f.IsEffect && !seen[f.Message] {
			seen[f.Message] = true
			remarks.Add(f)
		}
	}
	return remarks
}

// Mistakes returns the remarks about likely mistakes.
func (list Findings) Mistakes() Findings { return slice.Filter(list.Remarks(), Finding.IsMistake) }

// Notes returns the remarks that aren't about mistakes.
func (list Findings) Notes() Findings { return slice.Reject(list.Remarks(), Finding.IsMistake) }

// WithoutDetails returns the findings that can change a decision.
func (list Findings) WithoutDetails() Findings { return slice.Reject(list, Finding.IsDetail) }

// Count returns the number of findings of a type.
func (list Findings) Count(findingType string) int {
	return len(slice.Filter(list, func(f Finding) bool { return f.Type == findingType }))
}

// HasHiddenTag reports whether the run ignores a changed image or value of the files.
func (list Findings) HasHiddenTag() bool {
	return slices.ContainsFunc(list, func(f Finding) bool { return f.FailOnName == failon.HiddenTag })
}

// Messages returns the message of each finding.
func (list Findings) Messages() (messages []string) {
	for _, f := range list {
		messages = append(messages, f.Message)
	}
	return messages
}

// AddFinding adds a remark that the views show with the object. Copies of the object don't get it.
func (o *Object) AddFinding(f Finding) {
	o.Findings = append(slices.Clip(o.Findings), f.About(o.Ref))
}
