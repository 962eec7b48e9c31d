package admission

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"time"
)

// shutdown limits how long running requests may take to finish.
const shutdown = 10 * time.Second

// Serve answers reviews over TLS until the context ends. It calls register once the server
// answers, and after each renewal of the certificate. register writes the webhook
// configuration. If the first call fails, Serve returns the error. Later errors go to
// failed, and register is retried.
func Serve(
	ctx context.Context,
	l net.Listener,
	f Reader,
	c *Certificates,
	register func(context.Context) error,
	failed func(error),
) error {
	if err := c.Renew(); err != nil {
		return errors.Join(err, l.Close())
	}
	s := &http.Server{
		Handler:           Handler(f),
		ReadHeaderTimeout: Timeout,
		ReadTimeout:       2 * Timeout,
		WriteTimeout:      2 * Timeout,
		IdleTimeout:       time.Minute,
		ErrorLog:          log.New(io.Discard, "", 0), // failed handshakes of clients aren't logged
	}
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(tls.NewListener(l, tlsConfig(c))) }()
	keeping, stop := context.WithCancel(ctx)
	kept := make(chan struct{})
	go func() {
		defer close(kept)
		c.Keep(keeping, register, failed)
	}()
	err := register(ctx)
	if err == nil {
		select {
		case err = <-ended:
		case <-ctx.Done():
		}
	}
	stop()
	<-kept
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdown)
	defer cancel()
	closeErr := s.Shutdown(closing)
	if err == nil {
		err = closeErr
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("webhook: %w", err)
	}
	return nil
}

func tlsConfig(c *Certificates) *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: c.Get, NextProtos: []string{"http/1.1"}}
}
