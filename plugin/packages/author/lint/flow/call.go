package flow

import "text/template/parse"

// call returns the origin of a function's result.
func (f *frame) call(function *parse.IdentifierNode, nodes []parse.Node, arguments []value) value {
	switch function.Ident {
	case "tpl", "tpl_debug":
		return f.tpl(function, arguments)
	case "include", "include_debug":
		if len(arguments) == 2 && f.defined[arguments[0].text] != nil {
			return f.run(f.defined[arguments[0].text], arguments[1])
		}
		return value{}
	case "dict":
		return f.dict(arguments)
	case "set":
		return f.set(nodes, arguments)
	case "get", "index":
		return f.recordRead(function, f.index(arguments))
	}
	if isHarmless(function.Ident) {
		return value{}
	}
	return f.combine(arguments...)
}

func (f *frame) tpl(function *parse.IdentifierNode, arguments []value) value {
	if len(arguments) != 2 {
		return value{}
	}
	setting := f.findIn(arguments[0])
	if setting != "" && holdsCredentials(arguments[1]) {
		f.report(f.tree, function.Pos, setting)
	}
	return value{setting: setting}
}

// dict returns a dict with the values of constant keys.
func (f *frame) dict(arguments []value) value {
	v := value{fields: map[string]value{}}
	for i := 0; i+1 < len(arguments); i += 2 {
		if arguments[i].text == "" {
			return f.combine(arguments...)
		}
		v.fields[arguments[i].text] = arguments[i+1]
		v.height = max(v.height, arguments[i+1].height+1)
	}
	if v.height > highest {
		return f.combine(v)
	}
	return v
}

// set adds a value to a dict. If the dict is in a variable, it updates the variable.
func (f *frame) set(nodes []parse.Node, arguments []value) value {
	v := f.combine(arguments...)
	if len(nodes) == 0 {
		return v
	}
	target, ok := nodes[0].(*parse.VariableNode)
	if ok && len(target.Ident) == 1 && arguments[0].place == nil {
		f.assign(target.Ident[0], v)
	}
	return v
}

func (f *frame) index(arguments []value) value {
	if len(arguments) == 0 {
		return value{}
	}
	v := arguments[0]
	for _, key := range arguments[1:] {
		if key.text == "" {
			v = f.element(v)
			continue
		}
		v = v.field(key.text)
	}
	return v
}

// isHarmless reports whether the result of a function can never contain a template.
func isHarmless(function string) bool {
	switch function {
	case "eq", "ne", "lt", "le", "gt", "ge", "not", "len", "empty", "has", "hasKey", "contains", "hasPrefix", "hasSuffix",
		"int", "int64", "float64", "atoi", "add", "add1", "sub", "mul", "div", "mod", "max", "min", "ceil", "floor", "round",
		"kindOf", "kindIs", "typeOf", "typeIs", "typeIsLike", "regexMatch", "semverCompare",
		"sha1sum", "sha256sum", "sha512sum", "adler32sum", "b64enc", "b32enc", "bcrypt", "htpasswd", "lookup", "fail",
		"dump_debug", "printf_debug":
		return true
	}
	return false
}
