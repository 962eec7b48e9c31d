package traffic

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// bodyPeek limits the size of delete options. Real ones are far smaller.
const bodyPeek = 64 << 10

// protobufPrefix starts every protobuf body of the API.
const protobufPrefix = "k8s\x00"

// dryRun reports whether the request is a dry run. A deletion may have this option only in its
// body, so dryRun reads the body and restores it for the server.
func dryRun(r *http.Request) bool {
	if slices.Contains(r.URL.Query()["dryRun"], metav1.DryRunAll) {
		return true
	}
	if r.Method != http.MethodDelete || r.Body == nil || r.ContentLength == 0 {
		return false
	}
	head, err := io.ReadAll(io.LimitReader(r.Body, bodyPeek))
	r.Body = &rejoined{Reader: io.MultiReader(bytes.NewReader(head), r.Body), Closer: r.Body}
	if err != nil {
		return false
	}
	return slices.Contains(deleteOptions(head).DryRun, metav1.DryRunAll)
}

// deleteOptions parses JSON or protobuf. Any other body has no options, since the server will
// refuse it.
func deleteOptions(raw []byte) metav1.DeleteOptions {
	var options metav1.DeleteOptions
	if !bytes.HasPrefix(raw, []byte(protobufPrefix)) {
		if err := json.Unmarshal(raw, &options); err != nil {
			return metav1.DeleteOptions{}
		}
		return options
	}
	var envelope runtime.Unknown
	if err := envelope.Unmarshal(raw[len(protobufPrefix):]); err != nil {
		return options
	}
	if err := options.Unmarshal(envelope.Raw); err != nil {
		return metav1.DeleteOptions{}
	}
	return options
}

// rejoined is a body whose beginning was read ahead.
type rejoined struct {
	io.Reader
	io.Closer
}
