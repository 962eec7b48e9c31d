package overview

import (
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// NewDevApplication returns the Application that an instance of "packages dev" would have under a controller.
func NewDevApplication(i *report.Instance, now time.Time) (*api.Application, error) {
	name := api.InstanceName(i.Namespace, i.Name)
	tracking, err := i.Status.DecodeTracking()
	if err != nil {
		return nil, fmt.Errorf("read the progress of %s: %w", name, err)
	}
	known := status.Internal{Version: i.Definition.Version, Tracking: tracking}
	for _, c := range i.Status.Conditions {
		known.Conditions = append(known.Conditions, status.Condition{
			Type:    status.Type(c.Type),
			Status:  metav1.ConditionStatus(c.Status),
			Reason:  c.Reason,
			Message: c.Message,
		})
	}
	app := &api.Application{ObjectMeta: metav1.ObjectMeta{
		Namespace:         i.Namespace,
		Name:              i.Name,
		CreationTimestamp: metav1.NewTime(now),
	}}
	app.Spec.PackageName = i.Definition.Name
	app.Spec.PackageVersion = known.Version
	app.Spec.PackageRepositoryName = "-"
	if known.Is(status.ManifestsApplied) {
		known.Applied = &status.Applied{Version: known.Version}
		app.Status.CurrentVersion = &api.CurrentVersion{Version: known.Version}
	}
	presentation := status.Judge(known, status.Reported{
		Name:           name,
		WantedVersion:  known.Version,
		CurrentVersion: app.InstalledVersion(),
		Now:            now,
	})
	app.Status.Conditions = presentation.Conditions
	app.Status.Summary = &presentation.Summary
	app.Status.Tracking = tracking
	for _, u := range i.Status.URLs {
		app.Status.URLs = append(app.Status.URLs, api.URL{URL: u.URL, Description: u.Description})
	}
	return app, nil
}

// adaptAdviceToDev replaces the steps that need an Application or a registry.
func adaptAdviceToDev(text string, a advice) string {
	return strings.NewReplacer(
		newVersion, `"packages dev" applies your next save.`,
		a.retry, "",
		a.startController, `Read the output of "packages dev".`,
		a.editSettings, "Correct the file of --settings.",
		"spec.settings", "the file of --settings",
	).Replace(text)
}

// FindRemedy returns the next step of an explanation, unless it only says to wait or to fix the cause.
func FindRemedy(o *report.Overview, e *report.Explanation) string {
	_, isRestless := find(o.Conditions, string(status.ValuesSettled))
	isLoopTip := isRestless && e.Next == o.Tip
	if isLoopTip || e.Next == status.FilterTip || adviseOnRight(e.Why) != "" {
		return e.Next
	}
	return ""
}
