package report

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// namePattern matches a value that could be a name, unlike a sentence, an expression or a duration.
var namePattern = regexp.MustCompile(`^[A-Za-z/][\w.:/-]{0,79}$`)

// listItem is an item in one version of a list.
type listItem struct {
	value any
	step  Step
	// name is the key, the flag or the title. It may be empty, and only a key is unique.
	name string
	// key is the field that names the item, with its value. It is nil in a list without keys.
	key map[string]any
	// text is the same for equal items of a list without keys.
	text string
	// label and flagValue are set for a flag. flagValue is the text after its equals sign.
	label     string
	flagValue fields.Value
	// flag is set for a word that follows a flag without an equals sign.
	flag *listItem
	// partner is the same item in the other version, or nil.
	partner *listItem
}

func listByKey(list []any, key string) []*listItem {
	items := make([]*listItem, len(list))
	for i, value := range list {
		name := itemName(value, key)
		items[i] = &listItem{
			value: withoutKey(value, key),
			step:  Step{Name: name, IsItem: true},
			name:  name,
			key:   map[string]any{key: asMap(value)[key]},
		}
	}
	return items
}

// listByPosition returns the items of a list without keys. titleKeys are from rankTitleKeys.
func listByPosition(list []any, titleKeys map[string]int) []*listItem {
	var items []*listItem
	seen := map[string]int{}
	for i, value := range list {
		item := &listItem{value: value, step: position(i), name: findTitle(asMap(value), titleKeys), text: encodeValue(value)}
		seen[item.name]++
		item.step.Title = numberRepeat(item.name, seen[item.name])
		items = append(items, item)
	}
	labelWords(items)
	return items
}

func (item *listItem) readText() string { return item.text }

// rankTitleKeys rates how well each field names the items of a list. A field that calls itself a name is best.
// Then comes the one with the most different values, and then the one that most items have.
func rankTitleKeys(list []any) map[string]int {
	type keyValue struct{ key, value string }
	seen := map[keyValue]bool{}
	ranks := map[string]int{}
	holders := map[string]int{}
	for _, item := range list {
		for key, text := range listTitles(asMap(item)) {
			holders[key]++
			if seen[keyValue{key, text}] {
				continue
			}
			seen[keyValue{key, text}] = true
			if ranks[key] == 0 && (key == "title" || strings.HasSuffix(strings.ToLower(key), "name")) {
				ranks[key] = len(list)
			}
			ranks[key]++
		}
	}
	for key, rank := range ranks {
		ranks[key] = rank*(len(list)+1) + holders[key]
	}
	return ranks
}

const (
	// nestingMark joins the keys on the way to a nested field. maxTitleDepth limits their number.
	nestingMark   = "\x00"
	maxTitleDepth = 4
	maxTitleBytes = 80
)

// listTitles returns the texts that could name an item, by their fields. It only looks below an item that has none itself.
// The first item of a nested list stands for that list.
func listTitles(item map[string]any) map[string]string {
	titles := map[string]string{}
	level := item
	for range maxTitleDepth {
		below := map[string]any{}
		for key, value := range level {
			text, _ := value.(string)
			isTitle := key == "title" && text != "" && len(text) <= maxTitleBytes && !strings.Contains(text, "\n") && !mask.HasPlaceholder(text)
			if isTitle || namePattern.MatchString(text) {
				titles[key] = text
			}
			if list := asList(value); len(list) > 0 {
				value = list[0]
			}
			for inner, nested := range asMap(value) {
				below[key+nestingMark+inner] = nested
			}
		}
		if len(titles) > 0 {
			break
		}
		level = below
	}
	return titles
}

// findTitle returns the value that names an item best, or "".
func findTitle(item map[string]any, ranks map[string]int) string {
	if name := fields.TextAt(item, "metadata", "name"); namePattern.MatchString(name) {
		return name
	}
	title := ""
	best := 0
	titles := listTitles(item)
	for _, key := range fields.SortedKeys(titles) {
		if ranks[key] > best {
			title = titles[key]
			best = ranks[key]
		}
	}
	return title
}

// nameItems returns a word for each item, to show their order.
func nameItems(items []*listItem) fields.Value {
	names := make([]any, len(items))
	for i, item := range items {
		switch {
		case !item.step.ByPosition:
			names[i] = item.name
		case asMap(item.value) != nil:
			names[i] = cmp.Or(item.step.Title, "#"+item.step.Name)
		default:
			names[i] = item.value
		}
	}
	return fields.Some(names)
}

func encodeValue(value any) string {
	text, err := object.EncodeJSON(value)
	if err != nil {
		return fmt.Sprint(value)
	}
	return string(text)
}
