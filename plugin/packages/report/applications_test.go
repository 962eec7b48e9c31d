package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

func TestLineOfAnApplication(t *testing.T) {
	now := time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC)
	a := &api.Application{
		ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "shop", CreationTimestamp: metav1.NewTime(now.Add(-time.Hour))},
		Spec:       api.ApplicationSpec{PackageName: "store", PackageVersion: "v1.4.0"},
	}
	want := ApplicationLine{
		Namespace: "demo", Name: "shop", Package: "store", Version: "v1.4.0", Repository: api.DefaultRepository,
		State: "Unknown", Message: "no controller has processed the application yet", Age: "60m",
	}
	assert.Equal(t, want, LineOf(a, now))

	a.Status = api.ApplicationStatus{
		CurrentVersion: &api.CurrentVersion{Version: "v1.3.0"},
		Summary:        &api.Summary{State: api.StateUpdating, Message: "it waits"},
	}
	want.Installed, want.State, want.Message = "v1.3.0", "Updating", "it waits"
	assert.Equal(t, want, LineOf(a, now))
}
