package admission

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"time"

	certutil "k8s.io/client-go/util/cert"
	"k8s.io/utils/clock"
)

// CertificateAge is the lifetime of a certificate. It is replaced after half of that time.
const CertificateAge = 90 * 24 * time.Hour

// Certificates holds the certificate of the webhook. The authority that signs it exists
// only in this process, and nothing is stored. The server must write Bundle into the
// webhook configuration.
type Certificates struct {
	// Host is the name or address at which the API server connects.
	Host string
	// Names are additional DNS names.
	Names []string
	// Clock defaults to the real clock.
	Clock clock.Clock

	mu      sync.Mutex
	current *tls.Certificate
	bundle  []byte
	until   time.Time
}

// Get implements tls.Config.GetCertificate.
func (c *Certificates) Get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.current, nil
}

// Bundle returns the certificate authority in PEM, for the caBundle of the webhook
// configuration.
func (c *Certificates) Bundle() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.bundle
}

// Renew creates a new certificate and a new authority.
func (c *Certificates) Renew() error {
	var addresses []net.IP
	ip := net.ParseIP(c.Host)
	if ip != nil {
		addresses = append(addresses, ip)
	}
	bundle, key, err := certutil.GenerateSelfSignedCertKeyWithOptions(certutil.SelfSignedCertKeyOptions{
		Host:         c.Host,
		AlternateIPs: addresses,
		AlternateDNS: c.Names,
		MaxAge:       CertificateAge,
	})
	if err != nil {
		return fmt.Errorf("certificate of the webhook: %w", err)
	}
	made, err := tls.X509KeyPair(bundle, key)
	if err != nil {
		return fmt.Errorf("certificate of the webhook: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.until = c.clock().Now().Add(CertificateAge / 2)
	c.current = &made
	c.bundle = bundle
	return nil
}

func (c *Certificates) clock() clock.Clock {
	if c.Clock == nil {
		return clock.RealClock{}
	}
	return c.Clock
}

// Keep renews the certificate on time until the context ends. It calls renewed after each
// renewal, and retries every minute if that fails.
func (c *Certificates) Keep(ctx context.Context, renewed func(context.Context) error, failed func(error)) {
	for notified := true; ; {
		c.mu.Lock()
		wait := c.until.Sub(c.clock().Now())
		c.mu.Unlock()
		if !notified {
			wait = min(wait, time.Minute)
		}
		select {
		case <-ctx.Done():
			return
		case <-c.clock().After(wait):
		}
		err := c.renewDue()
		if err == nil {
			err = renewed(ctx)
		}
		notified = err == nil
		if err != nil && ctx.Err() == nil {
			failed(err)
		}
	}
}

// renewDue renews the certificate if half of its lifetime is over.
func (c *Certificates) renewDue() error {
	c.mu.Lock()
	due := !c.clock().Now().Before(c.until)
	c.mu.Unlock()
	if !due {
		return nil
	}
	return c.Renew()
}
