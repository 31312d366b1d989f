import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { loadInventory } from '../../lib/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from './command.ts';

describe('the way of starting a run @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace();
    place.write({ 'hosts.yml': 'all: { hosts: { a: { ansible_connection: local } } }' });
  });
  afterEach(() => place.dispose());

  const playbook = (script: string) =>
    `import { action, definePlaybook, sh } from 'ts-play';
const tasks = [action({ title: 't', run: sh\`cd ${place.folder}; ${script}\` })];
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] });`;

  /** Runs shell code in which `"$@"` starts the playbook. */
  function inShell(code: string): string {
    const { argv, options } = place.commandLine('p.mjs', '-i', 'hosts.yml');
    const { status, stderr } = spawnSync('sh', ['-c', code, 'sh', ...argv], options);
    return `${status} ${stderr}`;
  }

  describe('with SIGHUP during a script', () => {
    beforeEach(() =>
      place.write({
        'p.mjs': playbook('kill -HUP "$(cat pid)"; sleep "$(cat seconds)"; touch finished'),
        start: 'echo $$ >pid; exec "$@"',
      }),
    );

    it('continues under nohup', () => {
      assert.equal(inShell('echo 1 >seconds; nohup sh start "$@" >out 2>&1'), '0 ');
      assert.ok(existsSync(place.path('finished')));
    });

    it('stops on a terminal', () => {
      assert.match(inShell('echo 20 >seconds; script -qec "sh start $* >out" /dev/null'), /^129 /);
      assert.ok(!existsSync(place.path('finished')));
    });
  });

  it('explains a uid without an account', () => {
    place.write({ 'p.mjs': playbook(':') });
    for (const [call, missing] of [
      ['userInfo', 'user name'],
      ['homedir', 'home directory'],
    ]) {
      place.write({ 'os.cjs': `require('node:os').${call} = () => { throw new Error('ENOENT'); };` });
      assert.match(
        inShell('TS_PLAY_STATE= XDG_STATE_HOME= NODE_OPTIONS="-r ./os.cjs" "$@"'),
        new RegExp(`^1 .*has no account.*no ${missing}`),
      );
    }
  });

  it('explains an installation without optional dependencies', () => {
    const modules = readdirSync(join(packageRoot, 'node_modules')).filter(
      (name) => !name.includes('typescript'),
    );
    for (const path of ['package.json', 'lib/launch', 'dist/bundle', 'node_modules/typescript'])
      cpSync(join(packageRoot, path), place.path(`copy/${path}`), { recursive: true, dereference: true });
    for (const path of ['dist/lib', ...modules.map((name) => `node_modules/${name}`)])
      symlinkSync(join(packageRoot, path), place.path(`copy/${path}`));
    place.write({
      'p.ts': playbook(':'),
      'bin.mjs':
        "process.exit(await (await import('./copy/lib/launch/start.mjs')).start(['p.ts', '-i', 'hosts.yml']));",
    });
    assert.match(inShell('"$1" bin.mjs'), /^1 .*the type check needs the package.*--include=optional/s);
  });

  it('does not resume an older run after a detached run', async () => {
    place.write({ 'p.mjs': playbook('printf x >>calls; false') });
    await place.run('p.mjs', '-i', 'hosts.yml');
    mkdirSync(place.path('state/temporal'));
    const detached = { version: 1, cwd: place.folder, unrecorded: { started: new Date().toISOString() } };
    place.write({ 'state/temporal/later.json': JSON.stringify(detached) });
    assert.match((await place.run('resume')).stderr, /ts-play attach later, then ts-play resume;.* resume 1/);
    assert.equal(readFileSync(place.path('calls'), 'utf8'), 'x');
  });

  it("warns if the playbook's group_vars override an inventory's values", async () => {
    for (const path of ['group_vars', 'live/group_vars']) mkdirSync(place.path(path), { recursive: true });
    place.write({
      'group_vars/all.yml': '{ db: a, pw: !secret one, inline: a, same: [1], own: a, of_host: a }',
      'live/group_vars/all.yml': '{ db: b, pw: !secret two, same: [1] }',
      'live/hosts.yml': 'all: { vars: { inline: b }, hosts: { a: { of_host: b } } }',
      'hosts.yml': 'all: { vars: { inline: b }, hosts: { a: } }',
    });
    const names = async (path: string) =>
      (await loadInventory(place.path(path), { playbookFolder: place.folder })).warnings?.map(
        (text) => text.split(' ')[0],
      );
    assert.deepEqual([await names('live/hosts.yml'), await names('hosts.yml')], [['db', 'pw', 'inline'], []]);
  });
});
