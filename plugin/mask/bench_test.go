package mask

import (
	"strings"
	"testing"
)

func BenchmarkContentHash(b *testing.B) {
	body := benchmarkBody(b)
	for b.Loop() {
		if _, err := (Hasher{}).Content(body); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkMaskPair(b *testing.B) {
	body := benchmarkBody(b)
	for b.Loop() {
		Masker{}.Pair(body, body)
	}
}

// BenchmarkScrub scrubs a log of 100 KiB and a single line. The Secret contains a
// configuration file.
func BenchmarkScrub(b *testing.B) {
	line := "2026-03-02T12:00:00Z connect to https://shop.example.com/a%20b failed: \"no route\"\n"
	secret := map[string]any{"kind": "Secret", "stringData": map[string]any{
		"password": "Kq7vXw2LpR9s", "config": strings.Repeat("server:\n  token: 4f6a2b9c1d\n  host: localhost\n---\n", 100),
	}}
	for name, text := range map[string]string{"line": line, "log": strings.Repeat(line, 100<<10/len(line))} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				Scrub(text, secret)
			}
		})
	}
}

func benchmarkBody(b *testing.B) map[string]any {
	b.Helper()
	b.ReportAllocs()
	return decode(b, `{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "labels": {"app": "web"}},
		"spec": {"replicas": 3, "template": {"spec": {"containers": [{"name": "main", "image": "demo:1",
		"ports": [{"containerPort": 8080}], "env": [{"name": "COLOUR", "value": "blue"}]}]}}}}`)
}
