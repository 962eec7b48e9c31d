package rules

import (
	"bytes"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// Encode writes the configuration as one document, which Parse reads back to the same rules. The
// kinds of rules are in the order of their documentation. Each path and each simple matcher is on
// one line.
func (c Config) Encode() []byte {
	doc := mappingNode().
		add("apiVersion", textNode(APIVersion)).
		add("kind", textNode(Kind)).
		text("minimumRequiredVersion", c.MinimumRequiredVersion)
	addRules(doc, "rebaseRules", c.RebaseRules, encodeRebaseRule)
	addRules(doc, "diffAgainstLastAppliedFieldExclusionRules", c.LastAppliedExclusions, encodeFieldRule)
	addRules(doc, "diffAgainstExistingFieldExclusionRules", c.ExistingExclusions, encodeFieldRule)
	addRules(doc, "injectionRules", c.InjectionRules, encodeFieldRule)
	addRules(doc, "diffMaskRules", c.MaskRules, encodeFieldRule)
	addRules(doc, "ownershipLabelRules", c.OwnershipLabelRules, encodeFieldRule)
	addRules(doc, "labelScopingRules", c.LabelScopingRules, func(r LabelScopingRule) node {
		return encodeFieldRule(r.FieldRule).truth("isDefault", r.IsDefault)
	})
	addRules(doc, "templateRules", c.TemplateRules, encodeTemplateRule)
	addRules(doc, "waitRules", c.WaitRules, encodeWaitRule)
	addRules(doc, "changeGroupBindings", c.ChangeGroupBindings, func(b ChangeGroupBinding) node {
		return mappingNode().text("name", b.Name).add("resourceMatchers", matcherNodes(b.Matchers))
	})
	addRules(doc, "changeRuleBindings", c.ChangeRuleBindings, encodeChangeRuleBinding)
	if len(c.AdditionalLabels) > 0 {
		labels := mappingNode()
		for _, key := range slices.Sorted(maps.Keys(c.AdditionalLabels)) {
			labels.add(key, textNode(c.AdditionalLabels[key]))
		}
		doc.add("additionalLabels", labels)
	}
	addRules(doc, "preflightRules", c.PreflightRules, encodePreflightRule)
	if len(c.ByHandManagers) > 0 {
		doc.add("byHandManagers", encodeByHandManagers(c.ByHandManagers))
	}
	return doc.bytes()
}

// addRules adds a list of rules unless it is empty.
func addRules[T any](doc node, key string, rules []T, encode func(T) node) {
	if len(rules) > 0 {
		doc.add(key, encodeList(rules, encode))
	}
}

func encodeList[T any](items []T, encode func(T) node) node {
	list := listNode()
	for _, item := range items {
		list.Content = append(list.Content, encode(item).Node)
	}
	return list
}

// node is a YAML node that is being built.
type node struct{ *yaml.Node }

func mappingNode() node { return node{&yaml.Node{Kind: yaml.MappingNode, Tag: yaml.NodeTagMap}} }
func listNode() node    { return node{&yaml.Node{Kind: yaml.SequenceNode, Tag: yaml.NodeTagSeq}} }

func plainNode(value, tag string) node {
	return node{&yaml.Node{Kind: yaml.ScalarNode, Tag: tag, Value: value}}
}

// textNode quotes a text that YAML could read as another type.
func textNode(value string) node {
	n := plainNode(value, yaml.NodeTagString)
	_, odd := yamlio.BoolWord(value)
	if odd || !plainText.MatchString(value) || value == "null" {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

var plainText = regexp.MustCompile(`^[A-Za-z_]([A-Za-z0-9_./ -]*[A-Za-z0-9])?$`)

// add appends a key to a mapping.
func (n node) add(key string, value node) node {
	n.Content = append(n.Content, textNode(key).Node, value.Node)
	return n
}

// text adds a text unless it is empty.
func (n node) text(key, value string) node {
	if value == "" {
		return n
	}
	return n.add(key, textNode(value))
}

// truth adds a boolean if it is true.
func (n node) truth(key string, value bool) node {
	if !value {
		return n
	}
	return n.add(key, plainNode("true", yaml.NodeTagBool))
}

// flow writes the node on one line.
func (n node) flow() node {
	n.Style |= yaml.FlowStyle
	return n
}

// valueNode converts a JSON value to a node.
func valueNode(value any) node {
	switch v := value.(type) {
	case map[string]any:
		n := mappingNode()
		for _, key := range slices.Sorted(maps.Keys(v)) {
			n.add(key, valueNode(v[key]))
		}
		return n
	case []any:
		return encodeList(v, valueNode)
	case string:
		return textNode(v)
	case bool:
		return plainNode(strconv.FormatBool(v), yaml.NodeTagBool)
	case int64:
		return plainNode(strconv.FormatInt(v, 10), yaml.NodeTagInt)
	case json.Number:
		return plainNode(v.String(), yaml.NodeTagFloat)
	}
	return plainNode("null", yaml.NodeTagNull)
}

// bytes encodes the document. It ignores errors: a buffer doesn't fail, and the encoder supports
// every node that this file creates.
func (n node) bytes() []byte {
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	encoder.CompactSeqIndent()
	_ = encoder.Encode(n.Node)
	_ = encoder.Close()
	return out.Bytes()
}
