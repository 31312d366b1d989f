// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the code of playbooks
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { formatError, PlayError, parseInventory, prepare } from '../../lib/index.ts';
import { loadPlaybook } from '../../lib/load/load-playbook.ts';
import { typeCheck } from '../../lib/load/type-check.ts';
import { explained } from '../../lib/load/type-errors.ts';
import { Tree } from '../inventory/tree.ts';
import { PRELUDE, TYPED } from './mistakes/typed.ts';

describe('a mistake that the compiler finds @ci', () => {
  const first = PRELUDE.split('\n').length + 1;
  const SPREAD =
    "definePlay({ name: 'a', hosts: 'a', tasks: ({ vars }) => [\n  debug(1),\n  vars.a && debug(2),\n] });";
  let errors: ReturnType<typeof explained>;

  before(async () => {
    const tree = new Tree({ 'site.ts': [PRELUDE, ...TYPED.map(([code]) => `${code};`), SPREAD].join('\n') });
    try {
      await assert.rejects(typeCheck([tree.path('site.ts')], tree.path('cache')), /type errors/);
      errors = explained(readFileSync(tree.path('cache/types/errors.txt'), 'utf8'));
    } finally {
      tree.dispose();
    }
  });

  for (const [index, [code, what, next]] of TYPED.entries())
    it(`gets one sentence and the remedy: ${code}`, () => {
      const own = errors.filter(({ where }) => where.line === first + index);
      const shown = JSON.stringify(own);
      assert.equal(own.length, 1, shown);
      for (const error of own) {
        assert.ok(error.text.includes(what) && error.next?.includes(next), shown);
        assert.ok(error.text.length <= 80 && error.reasons.length === 0, shown);
      }
    });

  it('is shown at its item, not at the start of the list', () => {
    assert.equal(errors.at(-1)?.where.line, first + TYPED.length + 2);
    assert.equal(errors.length, TYPED.length + 1);
  });
});

describe('a mistake that no compiler finds @ci', () => {
  const inventory = parseInventory(
    "all: {hosts: {h: {ansible_connection: local, port: 80, db: {name: a}, users: [{name: a}], none: , js: '[object Date]'}}}",
    'hosts.yml',
  );
  const write = (content: string) => `file({ path: '/a', content: ${content} })`;

  /** The error or the warnings for a task on line 5. */
  async function said(task: string, { isStatic = false, roles = '', more = '' } = {}): Promise<string> {
    const tree = new Tree({
      'site.js': `import { action, apt, defineRole, file, line, secret, sh } from 'ts-play';
const settings = { a: 1 }; const name = 'a'; const version = () => 1; ${more}
export default { plays: [{ name: 'p', hosts: 'all', roles: [${roles}],
  tasks: ${isStatic ? '' : '({ vars }) => '}[
    ${task},
] }] };`,
    });
    try {
      const { playbook } = await loadPlaybook(tree.path('site.js'), tree.path('cache'), {
        modules: async () => ({}),
      });
      const { warnings } = await prepare(playbook, { inventory });
      return warnings.map(({ text }) => `warning: ${text}`).join('\n');
    } catch (thrown) {
      assert.ok(thrown instanceof PlayError, String(thrown));
      return `error: ${formatError(thrown)}`;
    } finally {
      tree.dispose();
    }
  }

  const table: readonly (readonly [task: string, expected: RegExp, isStatic?: boolean])[] = [
    [write('`${vars.db}`'), /^error: the variable db is a map.*JSON\.stringify/s],
    [write('`${vars.users} [object Object]`'), /^error: the variable users\.0 is a map/],
    [write('`${vars.none}`'), /^error: the variable none has no value.*\?\?/s],
    [write('`${settings}`'), /^error: .*"\[object Object\]".*one of its fields/s, true],
    [write('secret(`a=${settings}`)'), /^error: .*"\[object Object\]"/],
    [write('secret`${settings}`'), /^error: .*a value in a secret.*convert it/s],
    [write('`${Promise.resolve()}`'), /^error: .*"\[object Promise\]".*await/s],
    [write('`${name.trim}`'), /^error: .*write \(\)/s],
    [write('`${vars.port * vars.db.name}`'), /^error: .*"NaN".*calculated from/s],
    ["action({ title: 'a', run: sh`sleep ${name / 2}` })", /^error: .*"NaN"/],
    ["action({ title: 'a', run: sh`echo ${vars.db}` })", /^error: .*not object: convert it/],
    ["action({ title: 'a', run: 'echo hi' })", /^error: .*write run: sh`/s],
    ["file({ dest: '/a', content: '' })", /^error: .*"dest".*write path/s],
    ["apt({ name: 'a' })", /^error: ts-play has no "apt".*packages\(/s, true],
    ["file({ path: '/a', content: '' }, { when: false })", /^error: .*"when".*&& file/],
    [write("'port {{ port }}'"), /^error: .*write \$\{vars\.port\}/],
    ["action({ title: 'a', run: sh`echo {{ inventory_hostname }}` })", /^error: .*\$\{host\.name\}/, true],
    [write("'{{ ansible_hostname | upper }}'"), /^error: .*\$\{facts\./],
    [write("'${name}'"), /^error: .*\$\{name\} is not interpolated.*backticks/],
    [write('"${vars.port}"'), /^error: .*\$\{vars\.port\} is not interpolated/],
    [write('`${version}`'), /^error: .*\$\{version\(\)\}/],
    ["line({ path: '/a', match: '^port\\s+', line: 'port 1' })", /^error: .*write \\\\s/],
  ];
  for (const [task, expected, isStatic = false] of table)
    it(`gets its line and the remedy: ${task}`, async () => {
      const text = await said(task, { isStatic });
      assert.match(text, expected);
      assert.match(text, /site\.js:5\b/);
    });

  it("is found in Jinja in a role's default, and in a value for it", async () => {
    const roles =
      "defineRole({ name: 'r', defaults: { a: '{{ port }}', b: '', port: 1 } })({ b: 'x{{ a }}' })";
    assert.match(
      await said('false', { roles }),
      /port \}\} .* variable a of role r.*a \}\} .* variable b of role r/s,
    );
  });

  it('is found in code that reads files', async () => {
    assert.match(
      await said(write('`${settings}`'), { more: 'const read = (fs) => fs.readFileSync(0);' }),
      /^error: .*object Object/,
    );
  });

  it("is not seen in the user's own texts", async () => {
    const texts = [
      '\'x === "[object Object]" || NaN\'',
      '`${vars.js} ${vars.db.name} ${JSON.stringify(vars.none)} ${vars.none ?? null} ${version()}`',
      "'{{ $labels.job }} {{ unknown }} ${HOME} \\\\s \\n'",
      "String.raw`\\s` + /\\s'/.source",
    ];
    assert.equal(await said(write(`[${texts}].join()`)), '');
  });
});
