package rules

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ChangeRule orders the changes of an object relative to a group, such as "upsert after upserting
// my-group".
type ChangeRule struct {
	// Deleting rules apply to the deletion of the object, the others to its creation or update.
	Deleting bool
	// Before orders the object's change before those of the group. Otherwise it comes after them.
	Before bool
	// GroupDeleting selects the deletions in the group. Otherwise the rule is about its creations
	// and updates.
	GroupDeleting bool
	// Group may contain placeholders, see ExpandGroupName.
	Group string
}

// ParseChangeRule reads the four words of a rule.
func ParseChangeRule(text string) (ChangeRule, error) {
	words := strings.Fields(text)
	if len(words) != 4 {
		return ChangeRule{}, fmt.Errorf("wanted four words such as \"upsert after upserting GROUP\", found %d",
			len(words))
	}
	var rule ChangeRule
	for i, choice := range []struct {
		is           *bool
		usual, other string
	}{
		{&rule.Deleting, "upsert", "delete"},
		{&rule.Before, "after", "before"},
		{&rule.GroupDeleting, "upserting", "deleting"},
	} {
		switch words[i] {
		case choice.usual:
		case choice.other:
			*choice.is = true
		default:
			return ChangeRule{}, fmt.Errorf("wanted %s or %s as word %d, found %q%s",
				choice.usual, choice.other, i+1, words[i], wording.Near(words[i], []string{choice.usual, choice.other}))
		}
	}
	rule.Group = words[3]
	return rule, CheckGroupName(rule.Group)
}

// String returns the rule in the format that ParseChangeRule reads.
func (r ChangeRule) String() string {
	pick := func(is bool, yes, no string) string {
		if is {
			return yes
		}
		return no
	}
	return strings.Join([]string{
		pick(r.Deleting, "delete", "upsert"),
		pick(r.Before, "before", "after"),
		pick(r.GroupDeleting, "deleting", "upserting"),
		r.Group,
	}, " ")
}

// ChangeRuleBinding applies rules to the matching objects.
type ChangeRuleBinding struct {
	At       Place
	Matchers []ResourceMatcher
	Rules    []ChangeRule
	// IgnoreIfCyclical drops a relation that would close a cycle.
	IgnoreIfCyclical bool
}

func (r *reader) changeRuleBinding(n *yamlio.Node, at string) ChangeRuleBinding {
	binding := ChangeRuleBinding{At: r.place(n, at)}
	r.strict(n, at, []yamlio.Field{
		{Key: "rules", Read: each(r, &binding.Rules, r.changeRule)},
		{Key: "ignoreIfCyclical", Read: func(v *yamlio.Node, at string) { binding.IgnoreIfCyclical = r.Bool(v, at) }},
		r.matchersField(&binding.Matchers),
	}, func() []string {
		return append(absent("rules", len(binding.Rules) == 0), absent("resourceMatchers", len(binding.Matchers) == 0)...)
	})
	return binding
}

func (r *reader) changeRule(n *yamlio.Node, at string) ChangeRule {
	before := r.Findings()
	text := r.Text(n, at)
	rule, err := ParseChangeRule(text)
	if err != nil && r.Findings() == before {
		r.Found(n, at, "%v", err)
	}
	return rule
}

func encodeChangeRuleBinding(b ChangeRuleBinding) node {
	return mappingNode().
		add("rules", encodeList(b.Rules, func(r ChangeRule) node { return textNode(r.String()) })).
		truth("ignoreIfCyclical", b.IgnoreIfCyclical).
		add("resourceMatchers", matcherNodes(b.Matchers))
}
