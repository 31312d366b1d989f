// `pruned` with the commands that keep state between runs.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Workplace } from './command.ts';

describe('pruned blocks on the command line @ci', function () {
  this.timeout('3m');
  let place: Workplace;
  /** The blocks get their own names, because root's records belong to the machine. */
  const [first, second] = ['first', 'second'].map((name) => `${name}-${process.pid}`);
  const site = (people: string, names = [first, second]) => `import * as t from 'ts-play';
import hasAccounts from './accounts.mjs';
const at = (name) => new URL('out/' + name, import.meta.url).pathname;
const account = t.defineTask({
  name: 'account',
  title: ({ name }) => 'account ' + name,
  resources: ({ name }) => [{ kind: 'account', id: name, state: 'present' }],
  fact: ({ name }) => ({ name, script: t.sh\`test -e \${at(name)} && echo yes || :\`, parse: ({ stdout }) => stdout === 'yes' }),
  diff: (exists) => (exists ? [] : [{ what: 'account' }]),
  apply: ({ name }) => t.sh\`touch \${at(name)}\`,
  removal: ({ name }) => ({ script: t.sh\`test ! -e \${at(name + '.unit')}; rm -f \${at(name)}\`, exists: (exists) => exists }),
});
const people = [...'${people}'];
const file = (name) => t.file({ path: at(name), content: 'x' });
export default { plays: [
  { name: 'accounts', hosts: 'all', tasks: t.pruned({ name: '${names[0]}', tasks: people.map((name) => [hasAccounts && account({ name }), file(name + '.key')]) }) },
  { name: 'apps', hosts: 'all', tasks: t.pruned({ name: '${names[1]}', tasks: people.map((name) => file(name + '.unit')) }) },
] };`;
  const out = () => readdirSync(place.path('out')).sort().join(' ');
  async function run(expected: number, ...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await place.run(...args);
    assert.equal(code, expected, stdout + stderr);
    return stdout + stderr;
  }
  const start = (hasAccounts = false) => {
    place = new Workplace({ typeCheck: false });
    mkdirSync(place.path('out'));
    place.write({
      'ts-play.config.json': JSON.stringify({ inventory: 'hosts' }),
      'package.json': '{ "name": "box" }',
      'accounts.mjs': `export default ${hasAccounts};`,
      hosts: 'a ansible_connection=local',
      'box.mjs': site('ab'),
    });
    return run(0, 'box.mjs');
  };
  const setting = process.env['TS_PLAY_UNDO'];
  beforeEach(() => {
    process.env['TS_PLAY_UNDO'] = join(tmpdir(), `ts-play-undo-${process.pid}`);
  });
  afterEach(async () => {
    for (const name of [first, second, `new-${first}`])
      await place.run('pruned-blocks', 'a', '--forget', String(name));
    rmSync(String(process.env['TS_PLAY_UNDO']), { recursive: true, force: true });
    process.env['TS_PLAY_UNDO'] = setting;
    place.dispose();
  });

  it('takes an applied plan as consent, and retries its removal after a later play', async () => {
    await start(true);
    place.write({ 'box.mjs': site('') });
    await run(2, 'box.mjs');
    assert.match(await run(0, 'plan', 'box.mjs', '-o', 'plan.json'), /removes more than maxRemoved/);
    assert.match(await run(0, 'apply', 'plan.json'), /tried again/);
    assert.equal(out(), '');
  });

  it('rolls back a removal that has taken two runs', async () => {
    await start();
    const before = out();
    place.write({ 'box.mjs': site('') });
    await run(2, 'box.mjs', '--confirm-removal', String(first));
    await run(0, 'box.mjs', '--confirm-removal', String(second));
    await run(0, 'undo', '--yes');
    assert.equal(out(), before);
  });

  it('leaves a block to the playbook with the same name in another package', async () => {
    await start();
    place.write({ 'package.json': '{ "name": "other" }', 'box.mjs': site('', [`new-${first}`, 'zz']) });
    assert.doesNotMatch(await run(0, 'drift', 'box.mjs'), /resources of pruned/);
  });

  it('names a block that was renamed together with its playbook', async () => {
    await start();
    place.write({ 'new-box.mjs': site('a', [`new-${first}`, second]) });
    assert.doesNotMatch(await run(0, 'new-box.mjs'), /orphaned-block/);
    renameSync(place.path('box.mjs'), place.path('box.old'));
    assert.match(await run(2, 'drift', 'new-box.mjs'), new RegExp(`resources of pruned "${first}"`));
    await run(0, 'pruned-blocks', 'a', '--remove', String(first));
    assert.equal(out(), 'a.key a.unit');
    await run(0, 'drift', 'new-box.mjs');
  });
});
