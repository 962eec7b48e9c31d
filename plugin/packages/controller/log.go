package controller

import (
	"context"
	"errors"
	"log/slog"

	"github.com/go-logr/logr"
)

// libraryLog returns the logger for controller-runtime. Its info messages are about its own
// internals, so they become debug messages.
func libraryLog(l *slog.Logger) logr.Logger {
	return logr.FromSlogHandler(quietHandler{l.Handler()})
}

// quietHandler turns info messages, and errors caused by a graceful stop, into debug messages.
type quietHandler struct{ slog.Handler }

func lowerLevel(level slog.Level) slog.Level {
	if level == slog.LevelInfo {
		return slog.LevelDebug
	}
	return level
}

// Enabled implements slog.Handler.
func (d quietHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return d.Handler.Enabled(ctx, lowerLevel(level))
}

// Handle implements slog.Handler.
func (d quietHandler) Handle(ctx context.Context, r slog.Record) error {
	r.Level = lowerLevel(r.Level)
	if isCausedByStop(r) {
		r.Level = slog.LevelDebug
	}
	if !d.Handler.Enabled(ctx, r.Level) {
		return nil
	}
	return d.Handler.Handle(ctx, r)
}

// isCausedByStop recognizes the errors that controller-runtime logs during a graceful stop: a canceled
// request, and the released Lease. If a running manager loses the Lease, Start returns that error.
func isCausedByStop(r slog.Record) bool {
	stopping := r.Message == "error received after stop sequence was engaged"
	found := false
	r.Attrs(func(a slog.Attr) bool {
		if err, ok := a.Value.Any().(error); ok {
			found = errors.Is(err, context.Canceled) || (stopping && err.Error() == "leader election lost")
		}
		return !found
	})
	return found
}

// WithAttrs implements slog.Handler.
func (d quietHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return quietHandler{d.Handler.WithAttrs(attrs)}
}

// WithGroup implements slog.Handler.
func (d quietHandler) WithGroup(name string) slog.Handler {
	return quietHandler{d.Handler.WithGroup(name)}
}
