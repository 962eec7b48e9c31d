apiVersion: v1
data:
  "8080": key
  'a: b': key
  address: 10.0.0.1
  bell: "\x07"
  blank last line: "one\n  "
  bom: "\ufeff"
  bool: "true"
  carriage return: "one\r\ntwo\r\n"
  clock: "12:30:45"
  colon: 'a: b'
  colon at the end: 'a:'
  dash: '-'
  dashes: '---'
  date: "2026-01-02"
  double: say "hi"
  emoji: 😀
  empty: ""
  flag: --level=debug
  float: "1e3"
  hash: 'a #b'
  hex: "0x1f"
  json: '{"a":1}'
  latin: é
  lines: |
    one
    two
  lines, blank inside: |
    one

    two
  lines, empty first: |2

    one
  lines, indented: |2
      one
    two
  lines, more ends: |+
    one


  lines, no end: |-
    one
    two
  lines, tab first: |2
    	one
    two
  lines, trailing blanks: |
    one  
    two
  merge: "<<"
  nel: "\x85"
  no hash: a#b
  "null": "null"
  number: "8080"
  octal: "0644"
  "on": key
  only line ends: "\n\n"
  plain: hello world
  quantity: 100m
  quote: it's
  separator: "\u2028"
  space after: 'a '
  space before: ' a'
  star: '*'
  tab: "a\tb"
  tilde: "~"
  under: "1_000"
  url: http://a.b:80/c
  version: 1.2.3
  word: "off"
  "y": "y"
kind: ConfigMap
metadata:
  labels: {}
  list: []
  name: styles
nested:
- - 1
  - - 2
    - a: []
      b: {}
- c:
  - d: |-
      x
      y
- null
- true
- |
  a
  b
nothing: null
numbers:
- 0
- -1
- 9007199254740993
- 9223372036854775807
- 18446744073709551615
- 123456789012345678901234567890
- 1.1
- 0.1234567890123456789
- 1e-7
- 1e+300
- 250000000000000000000
"yes": false
