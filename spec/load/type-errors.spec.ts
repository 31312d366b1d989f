import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { typeErrors } from '../../lib/load/type-errors.ts';
import { formatError } from '../../lib/util/errors.ts';
import { Workplace } from '../cli/command.ts';

const NESTED = `play/site.ts(5,10): error TS2322: Type '() => Promise<never[]>' is not assignable to type 'readonly Task[]'.
  Type 'A' is not assignable to type 'B'.
    Type 'Promise<never[]>' is missing the following properties from type 'readonly Task[]': length, concat.`;

describe('type errors @ci', () => {
  const format = (output: string) => formatError(typeErrors(output, '/cache/errors.txt')).split('\n');

  it('shows one error with its text, place and reasons', () => {
    assert.deepEqual(format(NESTED), [
      "type error in the playbook: Type '() => Promise<never[]>' is not assignable to type 'readonly Task[]'.",
      '  at: /play/site.ts:5:10',
      "  why: Type 'A' is not assignable to type 'B'.",
      "         Type 'Promise<never[]>' is missing the following properties from type 'readonly Task[]': length, concat.",
    ]);
  });

  it('shows several errors, each with its place and reasons', () => {
    const output = `play/site.ts(4,86): error TS2345: The first.\n${NESTED}\nplay/roles/web.ts(1,2): error TS2304: The third.`;
    assert.deepEqual(format(output), [
      '3 type errors in the playbook',
      '  at: /play/site.ts:4:86',
      '  why: /play/site.ts:4:86: The first. (TS2345)',
      "       /play/site.ts:5:10: Type '() => Promise<never[]>' is not assignable to type 'readonly Task[]'. (TS2322)",
      "         Type 'A' is not assignable to type 'B'.",
      "           Type 'Promise<never[]>' is missing the following properties from type 'readonly Task[]': length, concat.",
      '       /play/roles/web.ts:1:2: The third. (TS2304)',
    ]);
  });

  it('shows at most ten errors, and the file with the others', () => {
    const lines = Array.from(
      { length: 12 },
      (_, i) => `play/site.ts(${i + 1},1): error TS1: Number ${i + 1}.`,
    );
    const text = format(lines.join('\n'));
    assert.equal(text[0], '12 type errors in the playbook');
    assert.ok(text.includes('       /play/site.ts:10:1: Number 10. (TS1)'));
    assert.equal(text.at(-1), '  next: fix these first; 2 more are in /cache/errors.txt');
    assert.equal(text.length, 13);
  });

  it('shortens many reasons to the outermost and the innermost', () => {
    const reasons = Array.from({ length: 6 }, (_, i) => `${'  '.repeat(i + 1)}Reason ${i + 1}.`);
    const text = format(`play/site.ts(1,1): error TS1: What.\n${reasons.join('\n')}`);
    assert.deepEqual(
      text.slice(2).map((line) => line.trim()),
      ['why: Reason 1.', '…', 'Reason 5.', 'Reason 6.'],
    );
  });

  it("shortens the type of a role's variables", () => {
    const output = `play/site.ts(1,1): error TS2561: 'a_tezt' does not exist in type 'GivenVars<{ readonly type: "object"; ... 15 more ...; }; }>'. Did you mean to write 'a_text'?`;
    assert.equal(
      format(output)[0],
      "type error in the playbook: 'a_tezt' does not exist in the role's variables. Did you mean to write 'a_text'?",
    );
  });

  it('lists misspelt variables that the compiler does not report first', () => {
    const text = 'unknown variable a_tezt for role a; did you mean a_text?';
    const where = { file: '/play/site.ts', line: 2, column: 3 };
    const error = typeErrors(NESTED, '/cache/errors.txt', [
      { name: 'a_tezt', text, where },
      { name: 'A', text: 'reported already' },
    ]);
    assert.equal(error.what, '2 type errors in the playbook');
    assert.equal(error.why?.split('\n')[0], `/play/site.ts:2:3: ${text}`);
  });

  it('shows errors without a place as the compiler prints them', () => {
    assert.deepEqual(format('error TS2688: Cannot find x.'), [
      'the playbook has type errors',
      '  why: error TS2688: Cannot find x.',
    ]);
  });
});

const ROLE = `import { defineRole, file } from 'ts-play';
import type { Settings } from './settings.ts';
export const settings: Settings = { port: 1 };
export const web = defineRole({
  name: 'web', description: 'web', prefix: 'web_', vars: { type: 'object', additionalProperties: false, properties: {} },
  steps: [() => () => [file({ path: '/x', content: CONTENT })]],
});
`;
const PLAYBOOK = `import { definePlaybook, file } from 'ts-play';
import { web } from './web.ts';
export default definePlaybook({
  plays: [
    { name: 'p', hosts: 'one', roles: [web()], tasks: [file({ path: PATH, content: 'x' })] },
  ],
});
`;

describe('the type check @ci', () => {
  const place = new Workplace();
  after(() => place.dispose());

  /** Writes a playbook, a role that it imports, and types that the role imports. */
  function write({ path = "'/x'", content = "'x'", port = 'number' } = {}): void {
    place.write({
      'hosts.yml': 'all: { hosts: { one: { ansible_connection: local } } }\n',
      'site.ts': PLAYBOOK.replace('PATH', path),
      'web.ts': ROLE.replace('CONTENT', content),
      'settings.ts': `export interface Settings { readonly port: ${port} }\n`,
    });
  }
  const check = () => place.run('site.ts', '-i', 'hosts.yml', '--list-hosts');

  it('reports the errors of all files, on every run', async () => {
    write({ path: '5', content: '7' });
    for (const time of ['first', 'second']) {
      const { code, stderr } = await check();
      assert.equal(code, 1, time);
      assert.match(stderr, /^2 type errors in the playbook\n {2}at: site\.ts:5:\d+\n/);
      assert.match(stderr, / site\.ts:5:\d+: Type 'number' is not assignable to type 'string'\./);
      assert.match(stderr, / web\.ts:6:\d+: Type 'number' is not assignable to type 'string \| Secret/);
    }
    const list = readFileSync(place.path('cache/types/errors.txt'), 'utf8');
    assert.equal(list.match(/error TS2322/g)?.length, 2);
  });

  it('accepts a corrected playbook, and checks again when an imported type changes', async () => {
    write();
    assert.equal((await check()).code, 0);
    assert.equal((await check()).code, 0);
    write({ port: 'string' });
    const { code, stderr } = await check();
    assert.equal(code, 1);
    assert.match(
      stderr,
      /^type error in the playbook: Type 'number' is not assignable to type 'string'\.\n {2}at: web\.ts:3:37\n/,
    );
    write();
    assert.equal((await check()).code, 0);
  });
});
