package flow

import (
	"slices"
	"text/template/parse"
)

// frame is the analysis of one template call.
type frame struct {
	*analysis
	tree      *parse.Tree
	variables []variable
}

type variable struct {
	name  string
	value value
}

// list analyses nodes and returns the origin of their output.
func (f *frame) list(l *parse.ListNode, dot value) value {
	if l == nil {
		return value{}
	}
	outer := len(f.variables)
	defer func() { f.variables = f.variables[:outer] }()
	var printed []value
	for _, node := range l.Nodes {
		printed = append(printed, f.node(node, dot))
	}
	return f.combine(printed...)
}

func (f *frame) node(node parse.Node, dot value) value {
	switch n := node.(type) {
	case *parse.ActionNode:
		v := f.pipe(n.Pipe, dot)
		if len(n.Pipe.Decl) == 0 {
			return v
		}
	case *parse.IfNode:
		return f.branch(&n.BranchNode, dot, func(value) value { return dot })
	case *parse.WithNode:
		return f.branch(&n.BranchNode, dot, func(v value) value { return v })
	case *parse.RangeNode:
		return f.branch(&n.BranchNode, dot, func(v value) value { return f.element(v) })
	case *parse.TemplateNode:
		tree := f.defined[n.Name]
		if tree != nil {
			return f.run(tree, f.pipe(n.Pipe, dot))
		}
	}
	return value{}
}

// branch analyses both branches. inner returns the dot for the first one.
func (f *frame) branch(b *parse.BranchNode, dot value, inner func(value) value) value {
	outer := len(f.variables)
	defer func() { f.variables = f.variables[:outer] }()
	v := inner(f.pipe(b.Pipe, dot))
	if b.NodeType == parse.NodeRange && len(b.Pipe.Decl) > 0 && !b.Pipe.IsAssign {
		f.variables[len(f.variables)-1].value = v // the last variable is the element
	}
	return f.combine(f.list(b.List, v), f.list(b.ElseList, dot))
}

// element returns an element of a list or mapping, as range does.
func (f *frame) element(v value) value {
	if v.place == nil && len(v.fields) > 0 {
		return f.combine(v)
	}
	return v.field(anything)
}

// pipe evaluates a pipeline and sets its variables.
func (f *frame) pipe(p *parse.PipeNode, dot value) value {
	if p == nil {
		return value{}
	}
	var last []value // the value that a command passes on
	for _, command := range p.Cmds {
		last = []value{f.command(command, dot, last)}
	}
	if len(last) == 0 {
		return value{}
	}
	for _, d := range p.Decl {
		if p.IsAssign {
			f.assign(d.Ident[0], last[0])
		} else {
			f.variables = append(f.variables, variable{d.Ident[0], last[0]})
		}
	}
	return last[0]
}

// assign adds a value to a variable. It keeps the earlier value too, because only one of
// several branches may run.
func (f *frame) assign(name string, v value) {
	for i, known := range slices.Backward(f.variables) {
		if known.name != name {
			continue
		}
		if f.findIn(known.value) != "" || holdsCredentials(known.value) {
			v = f.combine(known.value, v)
		}
		f.variables[i].value = v
		return
	}
}

func (f *frame) variable(name string) value {
	for _, known := range slices.Backward(f.variables) {
		if known.name == name {
			return known.value
		}
	}
	return value{}
}

// command evaluates a function call or a single value. piped has the result of the previous
// command.
func (f *frame) command(c *parse.CommandNode, dot value, piped []value) value {
	var arguments []value
	for _, node := range c.Args[1:] {
		arguments = append(arguments, f.operand(node, dot))
	}
	arguments = append(arguments, piped...)
	if function, ok := c.Args[0].(*parse.IdentifierNode); ok {
		return f.call(function, c.Args[1:], arguments)
	}
	if len(arguments) > 0 {
		return value{} // a method, such as .Files.Get
	}
	return f.operand(c.Args[0], dot)
}

func (f *frame) operand(node parse.Node, dot value) value {
	switch n := node.(type) {
	case *parse.DotNode:
		return dot
	case *parse.FieldNode:
		return f.recordRead(n, dot.at(n.Ident))
	case *parse.VariableNode:
		return f.recordRead(n, f.variable(n.Ident[0]).at(n.Ident[1:]))
	case *parse.ChainNode:
		return f.recordRead(n, f.operand(n.Node, dot).at(n.Field))
	case *parse.PipeNode:
		return f.pipe(n, dot)
	case *parse.StringNode:
		return value{text: n.Text}
	}
	return value{}
}
