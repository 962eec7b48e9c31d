package trace

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Patience limits the time of an export, so that an unreachable collector doesn't delay a command.
// The original tool has the same limit.
const Patience = 5 * time.Second

// exportPath is the method of OpenTelemetry's TraceService.
const exportPath = "/opentelemetry.proto.collector.trace.v1.TraceService/Export"

// Collector is the receiver of the spans.
type Collector struct {
	// Endpoint is HOST:PORT, or an http or https URL.
	Endpoint string
	// Insecure sends without TLS. It has no effect on a URL, whose scheme decides.
	Insecure bool
	// Headers has the format of OTEL_EXPORTER_OTLP_HEADERS: KEY=VALUE pairs, separated by commas.
	// Values may have % escapes. Messages never contain them, since they may be credentials.
	Headers string
	// Version is the version of this program.
	Version string
}

// Export sends all spans that have ended. It fails after Patience.
func (r *Recorder) Export(ctx context.Context, c Collector) error {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	if err := c.send(ctx, r.encode(c.Version)); err != nil {
		return fmt.Errorf("send the trace to %s: %w", c.name(), err)
	}
	return nil
}

// name returns the endpoint without credentials, for messages.
func (c Collector) name() string {
	at := strings.LastIndex(c.Endpoint, "@")
	if at >= 0 {
		return c.Endpoint[at+1:]
	}
	return c.Endpoint
}

func (c Collector) send(ctx context.Context, message []byte) error {
	request, err := c.request(ctx, message)
	if err != nil {
		return err
	}
	var protocols http.Protocols
	protocols.SetHTTP2(true)
	protocols.SetUnencryptedHTTP2(true)
	client := &http.Client{Transport: &http.Transport{Protocols: &protocols, Proxy: http.ProxyFromEnvironment}}
	defer client.CloseIdleConnections()
	response, err := client.Do(request)
	if err != nil {
		var wrapped *url.Error
		if errors.As(err, &wrapped) {
			err = wrapped.Err // the message already has the URL
		}
		return err
	}
	defer func() { _ = response.Body.Close() }()
	_, err = io.Copy(io.Discard, io.LimitReader(response.Body, 1<<20)) // trailers are available after the body was read
	if err != nil {
		return err
	}
	return verdict(response)
}

// request returns a unary gRPC call. Before the message are a byte for "not compressed" and the
// length.
func (c Collector) request(ctx context.Context, message []byte) (*http.Request, error) {
	endpoint := c.Endpoint
	if !strings.Contains(endpoint, "://") {
		scheme := "https://"
		if c.Insecure {
			scheme = "http://"
		}
		endpoint = scheme + endpoint
	}
	where, err := url.Parse(endpoint)
	if err != nil || where.Host == "" || (where.Scheme != "http" && where.Scheme != "https") {
		return nil, errors.New("wanted HOST:PORT, or a URL with http or https")
	}
	frame := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))) //nolint:gosec // spans are bounded
	body := strings.NewReader(string(frame) + string(message))
	to := url.URL{Scheme: where.Scheme, Host: where.Host, Path: exportPath}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, to.String(), body)
	if err != nil {
		return nil, err
	}
	for pair := range strings.SplitSeq(c.Headers, ",") {
		key, value, found := strings.Cut(pair, "=")
		if value, err := url.PathUnescape(strings.TrimSpace(value)); found && err == nil {
			request.Header.Set(strings.TrimSpace(key), value)
		}
	}
	request.Header.Set("Content-Type", "application/grpc")
	request.Header.Set("Te", "trailers")
	request.Header.Set("User-Agent", "kubectl-tazuna/"+c.Version)
	return request, nil
}

// verdict returns the gRPC status as an error. It is in the trailers, or in the headers if the
// response has no body.
func verdict(r *http.Response) error {
	status := r.Trailer.Get("Grpc-Status")
	message := r.Trailer.Get("Grpc-Message")
	if status == "" {
		status = r.Header.Get("Grpc-Status")
		message = r.Header.Get("Grpc-Message")
	}
	switch {
	case r.StatusCode != http.StatusOK:
		return fmt.Errorf("wanted an OTLP/gRPC collector, found a response with HTTP status %s", r.Status)
	case status == "":
		return errors.New("wanted an OTLP/gRPC collector, found a response without a gRPC status")
	case status != "0":
		return fmt.Errorf("the collector refused the trace: gRPC status %s: %s", status, message)
	}
	return nil
}
