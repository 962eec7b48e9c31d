package state

import (
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	// shardLimit limits the cost of a ConfigMap, see entryCost. The API server accepts 1 MiB of
	// values, and etcd an object of 1.5 MiB.
	shardLimit = 900 << 10
	// unfinished is the start of a value without a hash. Its cost includes the hash, so that adding
	// it never exceeds the limit.
	unfinished = `{"contentHash":""`
	hashSize   = 64
	// entryOverhead covers the separators around a key in data and in
	// managedFields.
	entryOverhead = 16
)

// shard is the working copy of one ConfigMap of a record.
type shard struct {
	index int
	name  string
	// live is the ConfigMap in the last answer of the server, without its data; nil if it doesn't
	// exist yet.
	live *unstructured.Unstructured
	// liveSum is the checksum of that ConfigMap's data. Only the first shard has one.
	liveSum uint64
	// data is the data of the next write, with damaged entries.
	data map[string]string
	// dirty says that data differs from the ConfigMap in the cluster.
	dirty bool
	// missing says that the record counts this shard, but the cluster doesn't have it. It isn't
	// recreated unless the user accepts the loss.
	missing bool
	cost    int
}

// newShard returns an empty shard that the cluster doesn't have yet.
func newShard(manifest string, index int) *shard {
	return &shard{index: index, name: shardName(StateName(manifest), index), data: map[string]string{}}
}

// readShard builds a shard from a ConfigMap.
func readShard(index int, u *unstructured.Unstructured) *shard {
	s := &shard{index: index, name: u.GetName(), data: map[string]string{}}
	data, _, _ := unstructured.NestedStringMap(u.Object, "data") // the API server admits strings only
	for key, value := range data {
		s.data[key] = value
		s.cost += entryCost(key, value)
	}
	s.accept(u)
	return s
}

// accept notes the ConfigMap in an answer of the server. It leaves out the data, which the shard
// has already, and managedFields, which a write keeps if it doesn't contain them.
func (s *shard) accept(u *unstructured.Unstructured) {
	live := &unstructured.Unstructured{Object: maps.Clone(u.Object)}
	delete(live.Object, "data")
	live = live.DeepCopy()
	live.SetManagedFields(nil)
	s.live = live
	if s.index == 0 {
		s.liveSum = sumData(u)
	}
}

// put sets a value.
func (s *shard) put(dataKey, value string) {
	old, known := s.data[dataKey]
	if known && old == value {
		return
	}
	if known {
		s.cost -= entryCost(dataKey, old)
	}
	s.data[dataKey] = value
	s.cost += entryCost(dataKey, value)
	s.dirty = true
}

// remove deletes a key.
func (s *shard) remove(dataKey string) {
	old, known := s.data[dataKey]
	if !known {
		return
	}
	s.cost -= entryCost(dataKey, old)
	delete(s.data, dataKey)
	s.dirty = true
}

// annotation returns one of the ConfigMap's annotations, or "" if it is missing.
func (s *shard) annotation(name string) string {
	if s.live == nil {
		return ""
	}
	return s.live.GetAnnotations()[name]
}

// entryCost is the size of an entry in a ConfigMap, in bytes. The key counts twice, since the API
// server repeats it in managedFields.
func entryCost(dataKey, value string) int {
	cost := 2*len(dataKey) + len(value) + entryOverhead
	if strings.HasPrefix(value, unfinished) {
		cost += hashSize
	}
	return cost
}
