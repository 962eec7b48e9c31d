package views

// OutputEvents is the value of -o that prints events instead of the plan.
const OutputEvents = "events"

const OutputWide = "wide"

// outputName is the value of -o that only lists the changed objects.
const outputName = "name"

// These values of -o print a document for reviewers.
const (
	OutputMarkdown = "markdown"
	OutputHTML     = "html"
)
