package cluster

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

func newPodList(token string, names ...string) *corev1.PodList {
	list := &corev1.PodList{ListMeta: metav1.ListMeta{Continue: token}}
	for _, name := range names {
		list.Items = append(list.Items, corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "shop", CreationTimestamp: metav1.Unix(1e9, 0)},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Ports: []corev1.ContainerPort{{ContainerPort: 80}}}}},
		})
	}
	return list
}

func toProtobuf(tb testing.TB, list *corev1.PodList) string {
	tb.Helper()
	raw, err := list.Marshal()
	require.NoError(tb, err)
	data, err := (&runtime.Unknown{Raw: raw}).Marshal()
	require.NoError(tb, err)
	return string(protobufMark) + string(data)
}

func TestListEncodedEqualsList(t *testing.T) {
	m := Mapping{GVK: kinds.Pod.WithVersion("v1"), GVR: corev1.SchemeGroupVersion.WithResource("pods")}
	whole := answer(200, string(mustJSON(newPodList("", "a", "b", "c"))))
	want, err := connectTo(t, play(whole)).List(t.Context(), m, ListOptions{})
	require.NoError(t, err)
	for name, server := range map[string]*script{
		"JSON":     play(whole),
		"protobuf": play(answer(200, toProtobuf(t, newPodList("t1", "a", "b"))), answer(200, toProtobuf(t, newPodList("", "c")))),
	} {
		got, err := connectTo(t, server).ListEncoded(t.Context(), m, ListOptions{})
		require.NoError(t, err, name)
		require.Len(t, got, len(want), name)
		for i, item := range got {
			u, err := item.Decode(m)
			require.NoError(t, err, name)
			assert.Equal(t, want[i], u, name)
			assert.True(t, item.MayMention(u.GetName(), "shop"), name)
		}
	}
}

func TestCutPageIsNoShorterList(t *testing.T) {
	body := toProtobuf(t, newPodList("", "a", "b"))
	for end := range len(body) {
		var s pageSplitter
		_, err := s.read(strings.NewReader(body[:end]))
		if err == nil && s.page != nil {
			assert.Len(t, s.page.encoded, 2, "cut after %d bytes", end)
		}
	}
}

func FuzzPageSplitter(f *testing.F) {
	f.Add(toProtobuf(f, newPodList("t1", "a", "b")))
	f.Fuzz(func(t *testing.T, body string) {
		var s pageSplitter
		_, err := s.read(strings.NewReader(body))
		if err != nil || s.page == nil {
			return
		}
		for _, item := range s.page.encoded {
			assert.Contains(t, body, string(item.protobuf))
		}
	})
}

func TestMayMentionFindsWholeTexts(t *testing.T) {
	long := strings.Repeat("a", 200)
	for _, tt := range []struct {
		text, word string
		want       bool
	}{
		{"web", "web", true},
		{long, long, true},
		{"my-web", "web", false},
		{"web-1", "web", false},
		{"web", "shop", false},
		{"shop", "shop", true},
	} {
		data, err := newPodList("", tt.text).Items[0].Marshal()
		require.NoError(t, err)
		assert.Equal(t, tt.want, Encoded{protobuf: data}.MayMention(tt.word, "shop"), "%+v", tt)
	}
}
