import assert from 'node:assert/strict';
import type { FileOrigin, GateContext } from '../../../lib/index.ts';
import { onlyOwnFiles } from '../../../roles/domain/own-files.ts';
import { knownHost } from '../../known-host.ts';

const PATH = '/etc/app.conf';
const hosts = ['a', 'b', 'c'].map((name) => knownHost(name));

/** The reasons of the gate, with the origin of the file on each host. */
async function reasons(origins: Readonly<Record<string, FileOrigin>>, adopted: readonly string[] = []) {
  const asked: string[] = [];
  const gate = onlyOwnFiles({
    variable: 'app_adopt',
    files: () => ({ written: [PATH], adopted }),
    keep: () => 'to keep its lines, copy them to app_lines',
    content: () => '# Written by ts-play\nport = 2\npassword = y8\n',
  });
  const context = {
    next: hosts,
    query: async (of: typeof hosts) => {
      asked.push(...of.map(({ name }) => name));
      return new Map(of.map(({ name }) => [name, new Map([[PATH, origins[name]]])]));
    },
  } as unknown as GateContext;
  return { found: await gate.check(context), asked, at: gate.at };
}

describe('the gate for files of others', () => {
  const unmanaged = (text: string): FileOrigin => ({ origin: 'foreign', text });

  it('accepts files that are missing, ours, or ours with changes, before the run', async () => {
    const { found, at } = await reasons({
      a: { origin: 'unused' },
      b: { origin: 'ours' },
      c: { origin: 'edited' },
    });
    assert.deepEqual([found, at], [[], ['preflight']]);
  });

  it('refuses a foreign file once for all hosts that have it, with what to type and a diff', async () => {
    const same = unmanaged('port = 1\npassword = x7\n');
    const { found } = await reasons({ a: same, b: same, c: unmanaged('port = 3\n') });
    assert.equal(found.length, 2);
    const [sentence = '', ...diff] = (found[0] ?? '').split('\n');
    assert.match(sentence, /^\/etc\/app\.conf on a, b was not written by ts-play/);
    assert.match(sentence, /copy them to app_lines/);
    assert.match(sentence, /add: -e '\{"app_adopt":\["\/etc\/app\.conf"\]\}'$/);
    assert.ok(diff.includes('-port = 1') && diff.includes('+port = 2') && diff.includes(' password = ***'));
  });

  it('does not query a file that was adopted', async () => {
    const { found, asked } = await reasons({ a: unmanaged('x') }, [PATH]);
    assert.deepEqual([found, asked], [[], []]);
  });
});
