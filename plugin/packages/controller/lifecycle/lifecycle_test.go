package lifecycle

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDecide(t *testing.T) {
	base := func() Desired {
		return Desired{
			Repository: "main", Package: "store", Version: "v1.0.0", Source: "https", Settings: map[string]any{"replicas": int64(2)},
		}
	}
	for name, tt := range map[string]struct {
		change func(d *Desired)
		want   []Event
	}{
		"no change":                  {func(*Desired) {}, nil},
		"equal settings":             {func(d *Desired) { d.Settings = map[string]any{"replicas": int64(2)} }, nil},
		"settings":                   {func(d *Desired) { d.Settings["replicas"] = int64(3) }, []Event{NewSpec}},
		"no settings":                {func(d *Desired) { d.Settings = nil }, []Event{NewSpec}},
		"maintenance":                {func(d *Desired) { d.Maintenance = true }, []Event{NewSpec}},
		"version":                    {func(d *Desired) { d.Version = "v1.1.0" }, []Event{NewVersion}},
		"edited files":               {func(d *Desired) { d.Edit = "2" }, []Event{NewVersion}},
		"another package":            {func(d *Desired) { d.Package = "shop" }, []Event{NewVersion}},
		"another repository":         {func(d *Desired) { d.Repository = "other" }, []Event{NewVersion}},
		"another repository address": {func(d *Desired) { d.Source = "http" }, []Event{NewSource}},
		"address and settings":       {func(d *Desired) { d.Source, d.Settings = "http", nil }, []Event{NewSource, NewSpec}},
		"version and settings":       {func(d *Desired) { d.Version, d.Settings = "v1.1.0", nil }, []Event{NewVersion}},
	} {
		t.Run(name, func(t *testing.T) {
			before, now := base(), base()
			tt.change(&now)
			var got []Event
			for _, o := range Decide(&before, now) {
				got = append(got, o.Event)
			}
			assert.Equal(t, tt.want, got)
		})
	}
	assert.Equal(t, []Occurrence{{NewVersion, string(DesiredChanged)}}, Decide(nil, base()), "a new application")
	assert.Empty(t, Decide(&Desired{}, Desired{Settings: map[string]any{}}))
}

// TestCancellationsNameTheirCause: errors.Is also matches them with context.Canceled.
func TestCancellationsNameTheirCause(t *testing.T) {
	var o Operations
	ended := func(ctx context.Context, cause Cause) {
		t.Helper()
		require.ErrorIs(t, ctx.Err(), context.Canceled)
		require.EqualError(t, context.Cause(ctx), string(cause))
		require.ErrorIs(t, context.Cause(ctx), context.Canceled)
	}
	start := func(f func(context.Context) (context.Context, bool)) context.Context {
		t.Helper()
		ctx, ok := f(t.Context())
		require.True(t, ok)
		require.NoError(t, ctx.Err())
		return ctx
	}
	update, first := start(o.Update), start(o.Reconcile)
	second := start(o.Reconcile)
	ended(first, "reconciliation superseded")
	require.NoError(t, update.Err(), "a reconciliation doesn't cancel an update")
	third := start(o.Suspend)
	ended(second, "suspension started")
	other := start(o.Update)
	ended(update, "update superseded")
	ended(third, "update started")
	fourth := start(o.Reconcile)
	assert.False(t, o.IsRemoving())
	removal := start(o.Remove)
	ended(other, "removal started")
	ended(fourth, "removal started")
	assert.True(t, o.IsRemoving())
	o.End(Stopped)
	ended(removal, "controller stopped")
}

// TestRemovalIsFinal: later operations neither start nor affect the removal.
func TestRemovalIsFinal(t *testing.T) {
	var o Operations
	removal, ok := o.Remove(t.Context())
	require.True(t, ok)
	for range 3 {
		again, ok := o.Remove(t.Context())
		assert.False(t, ok)
		assert.Equal(t, removal, again)
		for _, f := range []func(context.Context) (context.Context, bool){o.Update, o.Reconcile, o.Suspend} {
			_, ok = f(t.Context())
			assert.False(t, ok)
		}
	}
	assert.NoError(t, removal.Err())
}
