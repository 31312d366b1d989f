import assert from 'node:assert/strict';
import { errorOf, resultOf } from './support.ts';

describe('statements of templates', () => {
  const cases: [template: string, value: unknown][] = [
    ['{% if not on %}a{% endif %}', ''],
    ['{% set a, b = [1, 2] %}{{ a }}-{{ b }}', '1-2'],
    ['{% for i in numbers %}{{ loop.index }}{{ loop.revindex0 }} {% endfor %}', '12 21 30 '],
    ['{% for i in numbers %}{{ i }}<{{ loop.nextitem | default("end") }} {% endfor %}', '3<1 1<2 2<end '],
    ['{% for i in numbers %}{{ loop.previtem is defined }} {% endfor %}', 'False True True '],
    ['{% set x = 0 %}{% for i in words %}{% set x = i %}{% endfor %}{{ x }}', 0],
    ['a {% raw -%}  {{ x }}  {%- endraw %}', 'a {{ x }}'],
    ['{{ {"a": {"b": 1}}.a.b }}', 1],
    [String.raw`{% set x = "\u00e9\x41\U0010ffff\U00110000" %}{{ x }}`, `éA\u{10ffff}\\U00110000`],
  ];
  for (const [template, value] of cases) {
    it(`give ${JSON.stringify(value)} for ${template}`, () => assert.deepEqual(resultOf(template), value));
  }

  const refused: [template: string, error: RegExp][] = [
    ['{{ name }} {# note', /has a "\{#" that is never closed\nit is character 12/],
    ['{% if on %}a{% endif', /has a "\{%" that is never closed\nit is character 13/],
    ['{% for a in words %}{% elif on %}{% endfor %}', /has a "elif" in the wrong place/],
    ['{% if on %}{% endfor %}', /has a "endfor" in the wrong place/],
    ['{% for in words %}{% endfor %}', /expected "in", found "words"/],
  ];
  for (const [template, error] of refused) {
    it(`are refused in ${template}`, () => assert.match(errorOf(template), error));
  }
});
