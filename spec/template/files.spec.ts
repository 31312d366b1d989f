import assert from 'node:assert/strict';
import type { Scope } from '../../lib/template/scope.ts';
import { renderFile } from '../../lib/template/template.ts';
import { filePlace, type PlayError } from '../../lib/util/errors.ts';
import { vars } from './support.ts';

function rendered(text: string): unknown {
  const files: Readonly<Record<string, string>> = {
    t: text,
    lib: '{% macro m() %}\n {{ nope }}{% endmacro %}',
  };
  const scope: Scope = {
    read: (name) => vars[name],
    advice: () => undefined,
    file: () => '',
    template: (path) => (files[path] === undefined ? undefined : { path, text: files[path] }),
  };
  return renderFile({ path: 't', text }, scope, {});
}

describe('a template file', () => {
  const refused: [text: string, error: RegExp][] = [
    ['a\n b {{ name', /^t:2:4 .*never closed/],
    ['{{ name }\n# $', /^t:1:1 .*never closed/],
    ['\n{{ a ? b }}', /^t:2:6 .*character "\?"/],
    ['{% raw %}', /"raw" that is never closed/],
    ['\n{% if on %}\n', /^t:2:1 .*no \{% endif/],
    ['{% if 0 %}\n{% elif nope %}{% endif %}', /^t:2:1 "nope"/],
    ['{% import "lib" as l %}{{ l.m() }}', /^lib:2:2 "nope"/],
    ['{% include "none" %}', /^t:1:1 there is no template "none"/],
    ['{{ lookup("template", "none") }}', /no template "none"/],
    ['{% trans %}', /statement "trans" is not supported/],
    ['#jinja2: trim: True\n', /^t:1:1 the option "trim"/],
    ['#jinja2: trim_blocks: no\n', /invalid value/],
    ['{% macro m(a) %}{% endmacro %}{{ m(b=1) }}', /no argument "b"/],
    ['{% macro m(a) %}{% endmacro %}{{ m(1, 2) }}', /at most 1 arg/],
    ['{% macro m(a) %}{% endmacro %}{{ m }}', /used as a value/],
    ['{% block a %}{% endblock %}{% block a %}{% endblock %}', /two blocks/],
    ['{% block a %}{{ super() }}{% endblock %}', /does not override a parent block/],
    ['{% extends "lib" %}{% extends "lib" %}', /extends two/],
    ['{% for k, v in db %}{% endfor %}', /expected 2 values/],
    ['{% set db.port = 1 %}', /namespace/],
    ['{{ [].pop() }}', /no such item/],
    ['{{ db.pop("x") }}', /no key "x"/],
    ['{{ "{".format() }}', /single/],
    ['{{ "{}".format() }}', /no value/],
    ['{{ "{:g}".format(1) }}', /not supported/],
    ['\n{{ pw | human_to_bytes }}', /^t:2:1 an expression that uses a secret is invalid$/],
    ['{% include "t" %}', /^t:1:1 .*more than 200 levels/],
    ['{% extends "t" %}', /^t:1:1 .*more than 200 levels/],
    ['{{ lookup("template", "t") }}', /^t:1:1 .*too deeply/],
    ['{% macro m() %}{{ m() }}{% endmacro %}{{ m() }}', /^t:1:16 .*too deeply/],
    ['{% macro m(n) %}{{ m(n - 1) ~ m(n - 1) if n else "a" * 9999 }}{% endmacro %}{{ m(40) }}', /too large/],
    ['{% do words.append(words) %}{{ words | to_json }}', /too deeply/],
    ['{% for i in range(40) %}{% do words.extend(words) %}{% endfor %}', /too large/],
    ['{% set a = [] %}{% set b = [a] * 9999 %}{% do a.append("a" * 99999) %}{{ b | string }}', /too large/],
  ];
  for (const [text, expected] of refused) {
    it(`is refused: ${JSON.stringify(text)}`, () =>
      assert.throws(
        () => rendered(text),
        ({ where, what }: PlayError) => {
          assert.match(`${filePlace(where)} ${what}`, expected);
          return true;
        },
      ));
  }

  it('changes only its own copy of a variable', () => {
    const text = '{% do db.tags.append("z") %}{{ db.tags | join }}';
    assert.deepEqual([rendered(text), rendered(text)], ['xyz', 'xyz']);
  });
});
