import assert from 'node:assert/strict';
import { decryptedScalar } from '../../lib/inventory/vars/decrypted-strings.ts';
import type { Scope } from '../../lib/template/scope.ts';
import { evaluateTemplate, renderFile } from '../../lib/template/template.ts';
import { inNewScope } from '../../lib/util/run-scope.ts';
import { recordPlainValue } from '../../lib/util/secrets/plain-values.ts';
import { reveal, secret } from '../../lib/util/secrets/secret.ts';
import { maskedTexts, maskedVersions } from '../../lib/util/secrets/template-diff.ts';

const FILES: Readonly<Record<string, string>> = {
  lib: '{% set up = pw | upper %}',
  base: 'base {% block b %}{% endblock %}',
  part: 'part {{ pw }} {{ zone }}',
  encrypted: 'hidden{% macro m() %}hidden{% endmacro %}',
};

/** The texts of the diff, before the run searches them for known secrets. */
function versions(text: string, before = '', hasCodeSecrets = false) {
  return inNewScope(() => {
    if (hasCodeSecrets) recordPlainValue('swordfish');
    const own = { computed: 'hsifdrows', workers: 4 };
    const vars: Readonly<Record<string, unknown>> = {
      ...own,
      pw: decryptedScalar('swordfish', ['pw']),
      code: decryptedScalar(4711, ['code']),
      owners: { k3y: decryptedScalar('ann', ['owners', 'k3y']) },
      marked: secret('swordfish'),
      zone: 'example.org',
    };
    const scope: Scope = {
      read: (name) => (name === 'size' ? evaluateTemplate('{{ pw | length }}', scope) : vars[name]),
      advice: () => undefined,
      file: () => 'from a file',
      template: (path) => ({ path, text: FILES[path] ?? '', isEncrypted: path === 'encrypted' }),
    };
    const result = renderFile({ path: 't', text }, scope, {}, own);
    const masked = maskedTexts.get(Object(result));
    assert.ok(masked);
    return maskedVersions(before, reveal(result), masked);
  });
}

describe('the diff of a template with a secret', () => {
  for (const [text, shown] of [
    ['a {{ pw }} b {{ zone | upper }}\n', 'a *** b EXAMPLE.ORG\n'],
    [
      '{{ pw | reverse }} {{ pw | length }} {{ pw[:2] }} {{ [pw] }} {{ {pw: 1} | to_json }}',
      '*** *** *** *** ***',
    ],
    ['{{ pw | replace("d", "\n") }};', '***\n***;'],
    [
      '{% set a = pw | upper %}{% set b = a %}{{ b }} {{ lookup("vars", "a") }} {{ zone }}',
      '*** *** example.org',
    ],
    ['{% set a = pw | upper %}{% set a = zone %}{{ a }}', 'example.org'],
    ['{% set a %}{{ pw }}{% endset %}a {{ a }}', 'a ***'],
    ['{% filter upper %}{{ pw }}{% endfilter %} b', '*** b'],
    ['{% with a = pw | upper %}{{ a }}{% endwith %} b', '*** b'],
    ['{% for c in pw %}{{ c }}-{% endfor %} b', '*** b'],
    ['{% for c in "swx" if c in pw %}{{ c }}{% endfor %} b', '*** b'],
    ['{% for z in [zone, pw] %}zone {{ z }};{% endfor %}', 'zone example.org;zone ***;'],
    ['{% if pw == "a" %}yes{% else %}no{% endif %} b', '*** b'],
    ['{% if pw is defined and pw %}auth {{ pw }}{% endif %}', 'auth ***'],
    ['{% set a = [] %}{% set b = a %}{% do a.extend(pw) %}{{ b }} {{ zone }}', '*** example.org'],
    ['{% set a = {} %}{{ a.update(k=pw | upper) }}{{ a.k }}', '***'],
    ['{% set n = namespace() %}{% set n.a = pw | upper %}{{ n.a }}', '***'],
    ['{% set c = cycler(1, 2) %}{% for x in pw %}{% do c.next() %}{% endfor %}{{ c.current }}', '***'],
    [
      '{% macro m(a) %}key {{ a }}{% endmacro %}{{ m(pw) }},{{ m(pw | upper) }},{{ m(pw) | upper }}',
      'key ***,***,***',
    ],
    ['{% macro m() %}{{ caller(pw | upper) }};{% endmacro %}{% call(a) m() %}{{ a }}{% endcall %}', '***;'],
    [
      '{% import "lib" as l with context %}{% from "lib" import up with context %}{{ l.up }} {{ up }}',
      '*** ***',
    ],
    ['{% extends "base" %}{% block b %}own {{ pw }}{% endblock %}', 'base own ***'],
    ['{% include "part" %},{{ lookup("template", "part") }}', 'part *** example.org,part *** example.org'],
    ['{% include "encrypted" %} a {% include "encrypted" %}', '*** a ***'],
    ['{% from "encrypted" import m %}a {{ m() }}', 'a ***'],
    ['password = "{{ pw }}";\napi_token = plain words', 'password = "***";\napi_token = ***'],
    ['{{ pw }} amqp://app:word@mq1 Tt55/Qq7 3f09c1d27ab4;', '*** amqp://app:***@mq1 *** ***;'],
    ['{{ pw }} /var/www/site1 mq01.example.org 192.0.2.1', '*** /var/www/site1 mq01.example.org 192.0.2.1'],
    ['{% extends "encrypted" %}', '***'],
    ['{{ pw }} {{ code }} {{ code + 1 }} {{ size }} {{ lookup("file", "f") }}', '*** *** *** *** ***'],
    ['{% for k, v in owners.items() %}{{ k }}: {{ v }}{% endfor %}', '***: ***'],
    ['{{ pw }} {{ computed }}\npassword = {{ zone }}', '*** hsifdrows\npassword = ***'],
  ] as const)
    it(`shows ${JSON.stringify(text)} as ${JSON.stringify(shown)}`, () => {
      assert.equal(versions(text).after, shown);
    });

  it('hides the strings that code may have computed from a secret', () => {
    const text = '{{ pw }} {% if computed %}a {{ computed | upper }}{% endif %} {{ workers }}';
    assert.equal(versions(text, '', true).after, '*** a *** 4');
    assert.equal(versions('{{ marked }} {{ computed }}').after, '*** ***');
  });

  for (const [text, old, shown] of [
    ['size {{ pw | length }};\nb', 'size 12;\nb\nport 80\nuser old', 'size ***;\nb\nport 80\nuser ***'],
    ['{{ pw }} allow\nb', 'oldword allow\nb', '*** allow\nb'],
    ['a {{ pw | upper }} {{ pw | length }}\nb', 'SWORDFISH x\nsize 9', '***\nsize ***'],
  ] as const)
    it(`shows the old text ${JSON.stringify(old)} as ${JSON.stringify(shown)}`, () => {
      assert.equal(versions(text, old).before, shown);
    });
});
