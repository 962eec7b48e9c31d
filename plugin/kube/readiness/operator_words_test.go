package readiness

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWordsOfActiveWork(t *testing.T) {
	for text, want := range map[string]bool{
		"Provisioning": true, "CREATING": true, "BackupInProgress": true,
		"Pending": false, "Waiting": false, "Queued": false, "WaitingForInit": false,
		"NotReady": false, "ProvisioningComplete": false, "ProvisioningFailed": false, "": false,
	} {
		assert.Equal(t, want, namesWork(text), text)
	}
}
