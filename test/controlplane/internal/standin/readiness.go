package standin

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

const (
	// probeEvery is the time between two probes. The Pod's setting is ignored, since tests wait for
	// the probes.
	probeEvery = 200 * time.Millisecond
	// probeTimeout and failures are generous, so that probes don't fail on a busy machine.
	probeTimeout = 5 * time.Second
	failures     = 3
)

// watchReadiness tracks the readiness probe of a local process until ctx ends. Probes other than
// HTTP always pass.
func (p *processes) watchReadiness(ctx context.Context, own *process, pod *corev1.Pod, changed func()) {
	url := probeURL(&pod.Spec.Containers[0], own.around.address)
	client := &http.Client{Timeout: probeTimeout, Transport: &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // a kubelet does not check it either
	}}
	failed := 0
	for {
		ready := url == "" || answers(ctx, client, url)
		if failed++; ready {
			failed = 0
		}
		p.mu.Lock()
		news := own.state.Running && own.state.Ready != ready && (ready || failed >= failures)
		if news {
			own.state.Ready = ready
		}
		p.mu.Unlock()
		if news {
			changed()
		}
		if url == "" {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(probeEvery):
		}
	}
}

func answers(ctx context.Context, client *http.Client, url string) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return false
	}
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	_ = response.Body.Close() // the body isn't used
	return response.StatusCode >= http.StatusOK && response.StatusCode < http.StatusBadRequest
}

// probeURL returns the URL of a container's HTTP readiness probe, or "" without such a probe.
func probeURL(container *corev1.Container, address string) string {
	probe := container.ReadinessProbe
	if probe == nil || probe.HTTPGet == nil {
		return ""
	}
	scheme := "http"
	if probe.HTTPGet.Scheme == corev1.URISchemeHTTPS {
		scheme = "https"
	}
	host := net.JoinHostPort(address, strconv.Itoa(portNumber(container, probe.HTTPGet.Port)))
	return scheme + "://" + host + "/" + strings.TrimPrefix(probe.HTTPGet.Path, "/")
}

// portNumber resolves a port number or the name of a container port. It returns 0 for an unknown
// name.
func portNumber(container *corev1.Container, port intstr.IntOrString) int {
	if port.Type == intstr.Int {
		return port.IntValue()
	}
	i := slices.IndexFunc(container.Ports, func(p corev1.ContainerPort) bool { return p.Name == port.StrVal })
	if i < 0 {
		return 0
	}
	return int(container.Ports[i].ContainerPort)
}
