package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestGracefulStopLogsNoError(t *testing.T) {
	const stopping = "error received after stop sequence was engaged"
	var out strings.Builder
	log := libraryLog(slog.New(slog.NewTextHandler(&out, nil)))
	log.Error(errors.New("leader election lost"), stopping)
	log.Error(fmt.Errorf("get: %w", context.Canceled), "Reconciler error")
	assert.Empty(t, out.String())
	log.Error(errors.New("disk full"), stopping)
	assert.Contains(t, out.String(), "level=ERROR")
}
