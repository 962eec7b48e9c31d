package mask_test

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func ExampleMasker_Pair() {
	before := map[string]any{"apiVersion": "v1", "kind": "Secret", "data": map[string]any{"password": "b2xk", "user": "bWU="}}
	after := map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{"password": "new", "user": "me"}}
	b, a := mask.Masker{}.Pair(object.FoldStringData(before), object.FoldStringData(after))
	for _, body := range []map[string]any{b, a} {
		text, _ := yamlio.Encode(body)
		fmt.Printf("%s\n", text)
	}
	// Output:
	// apiVersion: v1
	// data:
	//   password: <-- value not shown (#1)
	//   user: <-- value not shown (#2)
	// kind: Secret
	//
	// apiVersion: v1
	// data:
	//   password: <-- value not shown (#3)
	//   user: <-- value not shown (#2)
	// kind: Secret
}

func ExampleScrub() {
	secret := map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{"password": "hunter22"}}
	fmt.Println(mask.Scrub(`admission webhook denied the request: "hunter22" is too short`, secret))
	// Output:
	// admission webhook denied the request: "<hidden>" is too short
}

func ExampleHasher_Matches() {
	body := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "a"}, "data": map[string]any{"x": "1"}}
	var h mask.Hasher
	stored, _ := h.Content(body)

	body["status"] = map[string]any{"observed": int64(1)}
	same, _ := h.Matches(body, stored)
	fmt.Println("after the server wrote its status:", same)

	body["data"] = map[string]any{"x": "2"}
	same, _ = h.Matches(body, stored)
	fmt.Println("after a change:", same)
	// Output:
	// after the server wrote its status: true
	// after a change: false
}
