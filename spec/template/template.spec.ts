import assert from 'node:assert/strict';
import { isTemplate } from '../../lib/template/template.ts';
import { Secret } from '../../lib/util/secrets/secret.ts';
import { errorOf, resultOf } from './support.ts';

describe('a template', () => {
  /** The values of ansible-core with native types. */
  const cases: [template: string, value: unknown][] = [
    // One expression keeps its type.
    ['{{ port }}', 80],
    ['{{ on }}', true],
    ['{{ none_value }}', null],
    ['{{ numbers }}', [3, 1, 2]],
    ['{{ db }}', { host: 'db1', port: 5432, tags: ['x', 'y'] }],
    ['{{ "5" }}', '5'],
    ['{{ port }}\n', 80],
    ['{{ name }}\n', 'web01\n'],
    // Several pieces are text.
    ['http://{{ name }}:{{ port }}/', 'http://web01:80/'],
    ['{{ port }}{{ port }}', '8080'],
    [' {{ port }}', ' 80'],
    ['a {{ none_value }} b', 'a  b'],
    ['on: {{ on }}', 'on: True'],
    ['x {{ words }}', "x ['b', 'a', 'C', 'a']"],
    ['x {{ db }}', "x {'host': 'db1', 'port': 5432, 'tags': ['x', 'y']}"],
    ['text {# comment #}end', 'text end'],
    // Paths.
    ['{{ db.port }}', 5432],
    ['{{ db["port"] }}', 5432],
    ['{{ db.tags[0] }}', 'x'],
    ['{{ db.tags.1 }}', 'y'],
    ['{{ db.tags[-1] }}', 'y'],
    ['{{ users[1].name }}', 'bob'],
    ['{{ name[0] }}', 'w'],
    ['{{ name[:3] }}', 'web'],
    ['{{ name[3:] }}', '01'],
    ['{{ numbers[::-1] }}', [2, 1, 3]],
    ['{{ numbers[1:2] }}', [1]],
    // Arithmetic.
    ['{{ port + 1 }}', 81],
    ['{{ port - 1 * 2 }}', 78],
    ['{{ (port - 1) * 2 }}', 158],
    ['{{ 7 // 2 }}', 3],
    ['{{ 7 / 2 }}', 3.5],
    ['{{ 7 % 4 }}', 3],
    ['{{ -7 % 4 }}', 1],
    ['{{ 2 ** 3 }}', 8],
    ['{{ -port }}', -80],
    ['{{ "a" * 3 }}', 'aaa'],
    ['{{ [1] + [2] }}', [1, 2]],
    ['{{ "a" + "b" }}', 'ab'],
    ['{{ name ~ port }}', 'web0180'],
    ['{{ 1 ~ 2 }}', '12'],
    ['{{ "%s-%03d" % ("a", 7) }}', 'a-007'],
    ['{{ 0x10 + 1_000 }}', 1016],
    ['{{ 1.5e3 }}', 1500],
    // Comparison.
    ['{{ port == 80 }}', true],
    ['{{ port != 80 }}', false],
    ['{{ port > 79 and port <= 80 }}', true],
    ['{{ 1 < 2 < 3 }}', true],
    ['{{ 3 > 2 > 2 }}', false],
    ['{{ "a" in words }}', true],
    ['{{ "z" not in words }}', true],
    ['{{ "eb" in name }}', true],
    ['{{ "host" in db }}', true],
    ['{{ not on }}', false],
    ['{{ not port == 1 }}', true],
    ['{{ empty or "x" }}', 'x'],
    ['{{ name and port }}', 80],
    ['{{ [1, 2] == [1, 2] }}', true],
    ['{{ true == 1 }}', true],
    ['{{ "1" == 1 }}', false],
    // Choices.
    ['{{ "a" if on else "b" }}', 'a'],
    ['{{ "a" if not on else "b" if port else "c" }}', 'b'],
    ['{{ (1 if on else 2) + 1 }}', 2],
    // Literals.
    ['{{ [1, "a", none, true] }}', [1, 'a', null, true]],
    ['{{ {"a": {"b": 1}} }}', { a: { b: 1 } }],
    ['{{ (1, 2) }}', [1, 2]],
    ['{{ 1, 2 }}', [1, 2]],
    ["{{ 'it' 'em' }}", 'item'],
    [String.raw`{{ 'a\nb' }}`, String.raw`a\nb`],
    // Methods and functions.
    ['{{ name.upper() }}', 'WEB01'],
    ['{{ "a.b.c".split(".") }}', ['a', 'b', 'c']],
    ['{{ "a.b.c".split(".", 1)[1] }}', 'b.c'],
    ['{{ ",".join(words) }}', 'b,a,C,a'],
    ['{{ name.startswith("web") }}', true],
    ['{{ db.get("port") }}', 5432],
    ['{{ db.get("missing", 1) }}', 1],
    ['{{ db.keys() | list }}', ['host', 'port', 'tags']],
    ['{{ range(3) | list }}', [0, 1, 2]],
    ['{{ range(1, 6, 2) | list }}', [1, 3, 5]],
    ['{{ dict(a=1) }}', { a: 1 }],
    // Statements.
    ['{% if on %}yes{% else %}no{% endif %}', 'yes'],
    ['{% if not on %}a{% elif port == 80 %}b{% else %}c{% endif %}', 'b'],
    ['{% for n in numbers %}{{ n }}{% if not loop.last %},{% endif %}{% endfor %}', '3,1,2'],
    ['{% for k, v in db.items() if k != "tags" %}{{ k }}={{ v }} {% endfor %}', 'host=db1 port=5432 '],
    ['{% for n in [] %}x{% else %}none{% endfor %}', 'none'],
    ['{% set x = port + 1 %}{{ x }}', 81],
    ['{% if on %}{{ port }}{% else %}{{ name }}{% endif %}', 80],
    ['{% for n in [] %}x{% else %}{% set y = 1 %}y{{ y }}{% endfor %}', 'y1'],
    ['{% raw %}{{ x }}{% endraw %}', '{{ x }}'],
    // White space.
    ['a\n{% if on %}\nb\n{% endif %}\nc\n', 'a\nb\nc\n'],
    ['a  {{- port -}}  b', 'a80b'],
    ['a {%- if on %} b {% endif -%} c', 'a b c'],
    // Lookups.
    ["{{ lookup('file', 'a.txt') }}", 'content of a.txt'],
    ["{{ lookup('env', 'NO_SUCH_VARIABLE') }}", ''],
    ["{{ lookup('env', 'NO_SUCH_VARIABLE', default='x') }}", 'x'],
    ["{{ lookup('vars', 'na' ~ 'me') }}", 'web01'],
    ["{{ query('vars', 'name', 'port') }}", ['web01', 80]],
  ];
  for (const [template, value] of cases) {
    it(`evaluates ${JSON.stringify(template)}`, () => assert.deepEqual(resultOf(template), value));
  }

  const refused: [template: string, error: RegExp][] = [
    ['{{ nmae }}', /^"nmae" is not defined\nin \{\{ nmae \}\}\ndefine it, or give it a default/],
    ['a {{ db.hots }}', /^"db\.hots" is not defined\nin \{\{ db\.hots \}\}\ndefine it, or give it a default/],
    ['{{ nope.a.b }}', /^"nope" is not defined/],
    ['{{ numbers[7] }}', /^"numbers\[7\]" is not defined/],
    ['{{ [1, nope] }}', /^"nope" is not defined/],
    ['{{ nope == 1 }}', /^"nope" is not defined/],
    [
      '{% if nope %}a{% endif %}',
      /^"nope" is not defined\nin \{% if nope %\}\ndefine it, or give it a default/,
    ],
    ['{{ port + "1" }}', /"\+" does not work with a number and a string\n.*\n.*~/],
    ['{{ port < "1" }}', /can't compare a number with a string/],
    ['{{ "70" * 1.5 }}', /a string/],
    ['{{ 1 / 0 }}', /division by zero/],
    ['{{ a b }}', /syntax error: expected the end, found "b"\nin \{\{ a b \}\}/],
    ['{{ }}', /expected a value, found the end/],
    ['{{ (1 }}', /expected "\)"/],
    ['{{ "a }}', /quote is never closed/],
    ['a {{ b', /has a "\{\{" that is never closed\nit is character 3/],
    ['{{ a ? b }}', /can't be read at the character "\?"/],
    ['{% if a %}', /has no \{% endif %\}/],
    ['{% endif %}', /has a "endif" without an opening tag/],
    ['{% for a in b %}{% endif %}', /"endif" in the wrong place/],
    ['{{ name | lowr }}', /filter "lowr" is not supported\n.*\ndid you mean "lower"/],
    ['{{ name is definde }}', /test "definde" is not supported\n.*\ndid you mean "defined"/],
    ["{{ lookup('pipe', 'id') }}", /lookup "pipe" is not supported/],
    ['{{ now() }}', /function "now" is not supported/],
    ['{{ name | replace("a", "b", 1, 2) }}', /"replace" takes at most 3 arguments/],
    ['{{ name | trim(char="a") }}', /"trim" has no argument "char"\n.*\ndid you mean "chars"/],
  ];
  for (const [template, error] of refused) {
    it(`refuses ${JSON.stringify(template)}`, () => assert.match(errorOf(template), error));
  }

  it('that uses a secret gives a secret', () => {
    const revealed = (template: string): unknown => {
      const value = resultOf(template);
      return value instanceof Secret ? `secret ${value.reveal()}` : value;
    };
    assert.equal(revealed('{{ pw }}'), 'secret hunter2');
    assert.equal(revealed('postgres://app:{{ pw }}@{{ db.host }}'), 'secret postgres://app:hunter2@db1');
    assert.equal(revealed('{{ pw | b64encode }}'), 'secret aHVudGVyMg==');
    assert.equal(revealed('{{ pw | default("x") }}'), 'secret hunter2');
    assert.equal(revealed('{% if pw == "hunter2" %}a{% endif %}'), 'secret a');
    assert.equal(revealed('{{ pw is defined }}'), true);
    assert.equal(revealed('{{ name }}'), 'web01');
    const map = resultOf('{{ {"a": pw, "b": name} }}') as Record<string, unknown>;
    assert.ok(map['a'] instanceof Secret);
    assert.equal(map['b'], 'web01');
    assert.equal(JSON.stringify(resultOf('{{ [pw ~ "x", 1] }}')), '["***","***"]');
  });

  it('shows no secret in an error', () => {
    for (const template of [
      "{{ pw is version('1', '>') }}",
      '{{ 1 | hash(pw) }}',
      "{{ 'a' | regex_replace(pw ~ '(', '') }}",
    ]) {
      const error = errorOf(template);
      assert.match(error, /^an expression that uses a secret is invalid\nin \{\{ /);
      assert.doesNotMatch(error, /hunter/);
    }
    assert.match(errorOf('{{ pw ~ nope }}'), /^"nope" is not defined/);
  });

  it('is found by its braces', () => {
    for (const text of ['{{ a }}', '{% if a %}', 'a {# b #} c', '{{']) assert.ok(isTemplate(text), text);
    for (const text of ['a', '{ {', '{a}', 'a {# b', '}}']) assert.ok(!isTemplate(text), text);
  });
});
