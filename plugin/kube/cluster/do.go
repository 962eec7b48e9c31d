package cluster

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// do repeats a request until the server answers. An attempt without an answer may still have
// succeeded. If a later attempt then fails, do calls settle to check that. settle may be nil.
func (c *Client) do(
	ctx context.Context, r *request, settle func(context.Context, error) ([]byte, bool),
) ([]byte, error) {
	t := c.newTries(r.verb)
	t.clean = func(err error) error { return scrubError(err, r.scrub) }
	mayBeWritten := false
	for {
		body, err := c.send(ctx, r)
		if err == nil {
			notifyWriteObserver(ctx, r, body)
			return body, nil
		}
		if mayBeWritten && settle != nil && isRefusedRepetition(err) {
			if body, done := settle(ctx, err); done {
				notifyWriteObserver(ctx, r, body)
				return body, nil
			}
		}
		if r.writes() && mayHaveSucceeded(err) {
			mayBeWritten = true
		}
		if err := t.pause(ctx, err); err != nil {
			err = r.fail(c.final(ctx, r, err, mayBeWritten && !isRefusedRepetition(err)))
			if failed, isRequest := errors.AsType[*Error](err); isRequest {
				failed.followsLostAnswer = mayBeWritten
			}
			return nil, err
		}
	}
}

// final converts errors that callers have to recognise to their own types: a kind that
// isn't served, an API that can't be reached, and a write with an unknown outcome.
func (c *Client) final(ctx context.Context, r *request, err error, open bool) error {
	switch {
	case r.gk != noGroupKind && isNotServed(err):
		c.discovery.forget(ctx, r.gk)
		return &ErrNoKind{GroupKind: r.gk, Version: r.version}
	case r.gk != noGroupKind && isAggregatorRefusal(err):
		return &ErrUnavailable{GroupVersion: r.gk.WithVersion(r.version).GroupVersion(), Reason: "service unavailable"}
	case open:
		return &ErrOutcomeUnknown{Err: err}
	}
	return err
}

// isRefusedRepetition reports whether the error is typical for repeating a successful
// write: the object already exists, has changed, or doesn't exist any more.
func isRefusedRepetition(err error) bool {
	return apierrors.IsAlreadyExists(err) || apierrors.IsConflict(err) || apierrors.IsNotFound(err)
}

// doObject sends a request and decodes the object in the answer.
func (c *Client) doObject(
	ctx context.Context, r *request, settle func(context.Context, error) ([]byte, bool),
) (*unstructured.Unstructured, error) {
	body, err := c.do(ctx, r, settle)
	if err != nil {
		return nil, err
	}
	obj, err := decodeObject(body)
	if err != nil {
		return nil, r.fail(err)
	}
	return obj, nil
}

// decodeObject decodes an answer. Integers are int64 and other numbers are float64, as
// on the server.
func decodeObject(body []byte) (*unstructured.Unstructured, error) {
	var content map[string]any
	if err := utiljson.Unmarshal(body, &content); err != nil {
		return nil, fmt.Errorf("decode the server's response: %w", err)
	}
	if content == nil {
		return nil, errors.New("decode the server's response: not an object")
	}
	return &unstructured.Unstructured{Object: content}, nil
}

// isWithheld reports whether the server answered a read with 403 or 404, so that the client may
// remember the answer. A cancelled request returns the cause of its context instead of an answer.
// In a group of requests, that cause is the answer to another request.
func isWithheld(ctx context.Context, err error) bool {
	return ctx.Err() == nil && (apierrors.IsForbidden(err) || apierrors.IsNotFound(err))
}
