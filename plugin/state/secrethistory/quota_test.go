package secrethistory

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestCopyOnlyGivesWayIfThatMakesRoom(t *testing.T) {
	for counts, want := range map[string]bool{
		"used: secrets=2, limited: secrets=2":                                                 true,
		"used: count/secrets=1k, limited: count/secrets=1k":                                   true,
		"used: count/secrets=2,secrets=2, limited: count/secrets=2,secrets=2":                 true,
		"used: secrets=5, limited: secrets=2":                                                 false,
		"used: configmaps=2, limited: configmaps=2":                                           false,
		"used: count/sealedsecrets.example.com=2, limited: count/sealedsecrets.example.com=2": false,
	} {
		err := apierrors.NewForbidden(schema.GroupResource{}, "a", errors.New("exceeded quota: q, requested: x=1, "+counts))
		assert.Equal(t, want, lacksRoomForOneSecret(err), counts)
	}
}
