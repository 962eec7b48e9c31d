package standin

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestExecReadsAllInputBeforeItReportsAFailure(t *testing.T) {
	input := strings.NewReader("question\n")
	e := &executor{pod: &corev1.Pod{}}

	err := e.ExecInContainer(t.Context(), "", "", "app", []string{"false"}, input, nil, nil, false, nil, 0)
	if err == nil {
		t.Error("the command succeeded")
	}
	if input.Len() != 0 {
		t.Errorf("%d bytes of input are unread", input.Len())
	}
}

// The container's PATH is searched, not the control plane's.
func TestLookPathUsesContainerPath(t *testing.T) {
	dir := t.TempDir()
	program := filepath.Join(dir, "ask")
	for name, mode := range map[string]os.FileMode{"ask": 0o755, "text": 0o644} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, mode); err != nil {
			t.Fatal(err)
		}
	}
	env := []string{"PATH=/nowhere", "HOME=/", "PATH=/elsewhere:" + dir}
	if got, err := lookPath("ask", env); err != nil || got != program {
		t.Errorf("got %q, %v, want %q", got, err, program)
	}
	if got, err := lookPath("/bin/ask", env); err != nil || got != "/bin/ask" {
		t.Errorf("a path: got %q, %v", got, err)
	}
	for _, missing := range []string{"text", "sh", "nothing"} {
		if got, err := lookPath(missing, env); err == nil || !strings.Contains(err.Error(), "executable file not found in $PATH") {
			t.Errorf("%s: got %q, %v", missing, got, err)
		}
	}
}
