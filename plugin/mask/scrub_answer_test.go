package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// If an object has hidden content, everything that the server quotes is hidden because
// of the form of the message. The result is the same whether or not the quote is
// related to the secret.
func TestScrubAnswerHidesByForm(t *testing.T) {
	secret := decode(t, `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"shop-login","namespace":"shop"},
		"type":"Opaque","stringData":{"password":"Kq7vXw2LpR9s","pin":"12"}}`)
	tests := map[string]struct{ text, want string }{
		"a value":                             {`data.password: Invalid value: "Kq7vX": must be longer`, `data.password: Invalid value: "<hidden>": must be longer`},
		"a value with quotes":                 {`x: Invalid value: "a\"b: c": must be longer`, `x: Invalid value: "<hidden>": must be longer`},
		"a number":                            {`spec.pin: Invalid value: 12: must be less`, `spec.pin: Invalid value: <hidden>: must be less`},
		"a map":                               {`spec: Invalid value: {"a":"b: c","d":[1, 2]}: must be less`, `spec: Invalid value: <hidden>: must be less`},
		"an enumeration":                      {`x: Unsupported value: "Kq7": supported values: "a", "b"`, `x: Unsupported value: "<hidden>": supported values: "a", "b"`},
		"duplicate values":                    {`x[1]: Duplicate value: "Kq7"`, `x[1]: Duplicate value: "<hidden>"`},
		"a name":                              {`metadata.name: Invalid value: "shop-login": must be short`, `metadata.name: Invalid value: "shop-login": must be short`},
		"an open field":                       {`type: Invalid value: "Opaque": field is immutable`, `type: Invalid value: "Opaque": field is immutable`},
		"a typed value":                       {`.spec.x: expected string, got &value.valueUnstructured{Value:map[string]interface {}{"a":"}Kq7"}}`, `.spec.x: expected string, got &value.valueUnstructured{Value:<hidden>}`},
		"the text around an error":            {`json: error found in #10 byte of ...|Kq7vX|..., bigger context ...|{"a":"Kq7vX|...`, `json: error found in #10 byte of ...|<hidden>|..., bigger context ...|<hidden>|...`},
		"the text after an invalid character": {`json: invalid character near Kq7vX"}`, `json: invalid character near <hidden>`},
		"a number in JSON":                    {`json: cannot unmarshal number 12.5 into Go struct field Secret.data`, `json: cannot unmarshal number <hidden> into Go struct field Secret.data`},
		"a value in YAML":                     {"line 2: cannot unmarshal !!str `Kq7vX...` into int", "line 2: cannot unmarshal !!str `<hidden>` into int"},
		"only a type":                         {`json: cannot unmarshal string into Go struct field Secret.data`, `json: cannot unmarshal string into Go struct field Secret.data`},
		"a parser's error with the value":     {`strconv.ParseInt: parsing "Kq7": invalid syntax`, `strconv.ParseInt: parsing "<hidden>": invalid syntax`},
		"a parser's error without the value":  {`error parsing the body: EOF`, `error parsing the body: EOF`},
		"a shortened value":                   {`the webhook refuses "Kq7vXw..." here`, `the webhook refuses "<hidden>" here`},
		"a quote without an end":              {`Invalid value: "Kq7vX`, `Invalid value: "<hidden>"`},
		"the whole value":                     {`the policy says no to Kq7vXw2LpR9s`, `the policy says no to <hidden>`},
		"no value":                            {`secrets "shop-login" is forbidden: User "me" cannot patch`, `secrets "shop-login" is forbidden: User "me" cannot patch`},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			got := ScrubAnswer(tt.text, secret)
			assert.Equal(t, tt.want, got)
			assert.Equal(t, got, ScrubAnswer(got, secret), "scrubbing a text twice changes nothing more")
		})
	}
	public := decode(t, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"},"data":{"a":"b"}}`)
	for _, tt := range tests {
		assert.Equal(t, tt.text, ScrubAnswer(tt.text, public), "an object without secrets hides nothing")
	}
}
