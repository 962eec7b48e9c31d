package remote

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

// program is the command in the container of this project's controller.
const program = "kubectl-tazuna"

// AskCommand returns the arguments of the command that queries the socket in the container. The
// question is a line on standard input, because it may contain settings, and the API server
// logs commands.
func AskCommand() []string { return []string{"packages", "ask"} }

// Controller queries a controller in a container.
type Controller struct {
	Runner    Runner
	Container Container
	// Socket is the path of the controller's socket, or "" for the default.
	Socket string
	// Masker is that of the process.
	Masker mask.Masker
}

var _ debug.Transport = Controller{}

// Get runs "packages ask" in the container.
func (t Controller) Get(ctx context.Context, path string, query url.Values) (int, []byte, error) {
	question := path
	if len(query) > 0 {
		question += "?" + query.Encode()
	}
	command := append([]string{program}, AskCommand()...)
	if t.Socket != "" {
		command = append(command, "--socket="+t.Socket)
	}
	out, err := t.Runner.Run(ctx, t.Container, command, []byte(question+"\n"))
	if err != nil {
		return 0, nil, err
	}
	if out.Code != 0 {
		return 0, nil, fmt.Errorf("%s: %s", t.Container, strings.TrimPrefix(out.errorLine(t.Masker), "error: "))
	}
	status, body, err := readAnswer(out.Stdout)
	if err != nil {
		return 0, nil, fmt.Errorf("%s: %w", t.Container, err)
	}
	return status, body, nil
}

// maxQuestionBytes is the maximum size of a question in bytes.
const maxQuestionBytes = 1 << 20

// ReadQuestion reads a question of Controller: a path of the debug server, and its query.
func ReadQuestion(r io.Reader) (path string, query url.Values, err error) {
	line, err := bufio.NewReader(io.LimitReader(r, maxQuestionBytes)).ReadString('\n')
	if err != nil {
		return "", nil, errors.New("no query on standard input: wanted one line")
	}
	where, err := url.ParseRequestURI(strings.TrimSuffix(line, "\n"))
	if err != nil || !strings.HasPrefix(where.Path, debug.Prefix) { // the text may contain secrets
		return "", nil, fmt.Errorf("invalid query on standard input: wanted a path that begins with %s", debug.Prefix)
	}
	return where.EscapedPath(), where.Query(), nil
}

// WriteAnswer writes an answer for Controller.
func WriteAnswer(w io.Writer, status int, body []byte) error {
	answer := &http.Response{
		StatusCode:    status,
		ProtoMajor:    1,
		ProtoMinor:    1,
		Body:          io.NopCloser(bytes.NewReader(body)),
		ContentLength: int64(len(body)),
	}
	return answer.Write(w)
}

// readAnswer parses the output of WriteAnswer.
func readAnswer(data []byte) (status int, body []byte, err error) {
	answer, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(data)), nil)
	if err != nil {
		return 0, nil, errors.New("invalid response: wanted the output of \"packages ask\"")
	}
	defer answer.Body.Close()
	if answer.ContentLength < 0 {
		return 0, nil, errors.New("invalid response: Content-Length is missing")
	}
	if answer.ContentLength > debug.MaxAnswerBytes {
		return 0, nil, fmt.Errorf("the response is larger than %d bytes", debug.MaxAnswerBytes)
	}
	body, err = io.ReadAll(answer.Body)
	if err != nil {
		return 0, nil, fmt.Errorf("the response is truncated: wanted %d bytes, found %d",
			answer.ContentLength, len(body))
	}
	return answer.StatusCode, body, nil
}
