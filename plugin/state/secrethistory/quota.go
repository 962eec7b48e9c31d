package secrethistory

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const (
	// maxQuotaDelay is how long a quota may take to notice that a copy has given way.
	maxQuotaDelay = 30 * time.Second
	quotaPause    = 250 * time.Millisecond
)

// QuotaClient writes the objects of a release. If a quota has no room for one of its Secrets, the copies of earlier
// values give way. It doesn't read quotas, so it needs no further right and sends no request while there is room.
type QuotaClient struct {
	*cluster.Client
	Keepers []*Keeper
	Clock   clock.Clock

	mu sync.Mutex
	// deadlines has the namespaces in which copies have given way, with the end of the wait for their quotas.
	deadlines map[string]time.Time
}

// Apply is like that of cluster.Client.
func (c *QuotaClient) Apply(
	ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.ApplyOptions,
) (*unstructured.Unstructured, error) {
	send := func() (*unstructured.Unstructured, error) { return c.Client.Apply(ctx, m, body, o) }
	return c.write(ctx, body, o.DryRun, send)
}

// Create is like that of cluster.Client.
func (c *QuotaClient) Create(
	ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions,
) (*unstructured.Unstructured, error) {
	send := func() (*unstructured.Unstructured, error) { return c.Client.Create(ctx, m, body, o) }
	return c.write(ctx, body, o.DryRun, send)
}

type request func() (*unstructured.Unstructured, error)

func (c *QuotaClient) write(
	ctx context.Context, body map[string]any, isDryRun bool, send request,
) (*unstructured.Unstructured, error) {
	answer, quotaErr := send()
	if !lacksRoomForOneSecret(quotaErr) {
		return answer, quotaErr
	}
	namespace := object.RefOf(body).Namespace
	if isDryRun {
		if !c.hasCopy(ctx, namespace) {
			return nil, quotaErr
		}
		return &unstructured.Unstructured{Object: object.Copy(body)}, nil // the quota is the server's last check
	}
	deadline, err := c.makeRoom(ctx, namespace)
	if deadline.IsZero() {
		klog.V(2).InfoS("no earlier secret values gave way", "namespace", namespace, "error", err)
		return nil, quotaErr
	}
	err = repeatWhileQuotaIsExceeded(ctx, c.Clock, deadline, func() (err error) {
		answer, err = send()
		return err
	})
	return answer, err
}

// hasCopy doesn't count a Secret that can't be read, since it can't give way.
func (c *QuotaClient) hasCopy(ctx context.Context, namespace string) bool {
	return slices.ContainsFunc(c.Keepers, func(k *Keeper) bool {
		_, live, err := k.get(ctx, namespace)
		return err == nil && live != nil
	})
}

// makeRoom deletes the copies in a namespace. The deadline is zero if none has given way, now or earlier in the run.
func (c *QuotaClient) makeRoom(ctx context.Context, namespace string) (deadline time.Time, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.deadlines == nil {
		c.deadlines = map[string]time.Time{}
	}
	var failed []error
	for _, k := range c.Keepers {
		hasGivenWay, err := k.giveWay(ctx, namespace)
		failed = append(failed, err)
		if hasGivenWay {
			c.deadlines[namespace] = c.Clock.Now().Add(maxQuotaDelay)
		}
	}
	return c.deadlines[namespace], errors.Join(failed...)
}

// repeatWhileQuotaIsExceeded returns the last error of write.
func repeatWhileQuotaIsExceeded(ctx context.Context, timer clock.Clock, deadline time.Time, write func() error) error {
	for {
		err := write()
		if !isQuotaExceeded(err) || !timer.Now().Before(deadline) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-timer.After(quotaPause):
		}
	}
}

func isQuotaExceeded(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
}

// secretCounts finds the numbers in the server's refusal. The resource is secrets or count/secrets.
var secretCounts = regexp.MustCompile(`used: \S*secrets=(\w+), limited: \S*secrets=(\w+)`)

// lacksRoomForOneSecret reports whether a quota for Secrets is exactly full. If its limit was lowered below the use, a
// copy would give way in vain, and couldn't return.
func lacksRoomForOneSecret(err error) bool {
	if !isQuotaExceeded(err) {
		return false
	}
	counts := secretCounts.FindStringSubmatch(err.Error())
	return counts != nil && counts[1] == counts[2]
}
