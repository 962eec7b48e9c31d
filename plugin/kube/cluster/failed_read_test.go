package cluster

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestJudgeRead(t *testing.T) {
	list := func(group string, err error) error {
		return &Error{Verb: "list", GroupKind: schema.GroupKind{Group: group, Kind: "Thing"}, Err: err}
	}
	broken := apierrors.NewInternalError(errors.New("broken"))
	for name, c := range map[string]struct {
		err  error
		want Reading
	}{
		"no error":                  {nil, ReadAnswered},
		"a missing kind":            {&ErrNoKind{}, ReadAnswered},
		"a 404 for a served kind":   {list("", &ErrNoKind{}), ReadFailed},
		"a missing right":           {list("", apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no"))), ReadDenied},
		"expired credentials":       {list("", apierrors.NewUnauthorized("")), ReadFailed},
		"a server error":            {list("apps", broken), ReadFailed},
		"a timeout":                 {list("apps", context.DeadlineExceeded), ReadFailed},
		"an unavailable API":        {&ErrUnavailable{GroupVersion: schema.GroupVersion{Group: "store.example"}}, ReadFailed},
		"unavailable metrics":       {&ErrUnavailable{GroupVersion: schema.GroupVersion{Group: "external.metrics.k8s.io"}}, ReadAnswered},
		"a server error of metrics": {list("metrics.k8s.io", broken), ReadAnswered},
	} {
		assert.Equal(t, c.want, JudgeRead(c.err), name)
	}
}
