package takeover

import (
	"testing"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestFieldsOfDifferentAPIVersionsAreNotHandedOver(t *testing.T) {
	applied := func(manager, version string) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{
			Manager: manager, Operation: metav1.ManagedFieldsOperationApply, APIVersion: version, FieldsV1: metav1.NewFieldsV1(`{"f:spec":{}}`),
		}
	}
	_, err := HandOver([]metav1.ManagedFieldsEntry{applied("tazuna", "autoscaling/v2"), applied("helm", "autoscaling/v1")}, "tazuna", metav1.ManagedFieldsOperationApply, "helm")
	assert.EqualError(t, err, "tazuna applied it as autoscaling/v2, but helm as autoscaling/v1: apply both with the same version first")
}
