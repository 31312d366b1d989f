import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRun, undoRun } from '../../roles/project.ts';
import { attachRun, runOnTemporal, startOnTemporal } from '../../roles/temporal.ts';
import { UNBUNDLED, useFleet, workInProject } from './support/fleet.ts';
import { freePort } from './support/server.ts';

const INVENTORY = `all:
  vars: { ansible_connection: box }
  hosts: { inner: , outer: { ts_play_queue: dmz } }
`;

/** Each host accepts only the worker with its name, as if it were behind a firewall. */
const playbook = (out: string) => `import { connectLocal, defineConnection, file } from 'ts-play';
const box = defineConnection({ names: ['box'], prepare: ({ host }) => ({ user: 'user', async open() {
  if (process.env.WORKER !== host.name) throw new Error('blocked by the firewall');
  return connectLocal();
} }) });
const tasks = ({ name }) => [file({ path: '${out}/' + name, content: 'new\\n' })];
export default { connections: [box], plays: [{ name: 'change', hosts: 'all', serial: 1, tasks }] };`;

describe('undo of a run on Temporal', function () {
  this.timeout(600_000);
  const fleet = useFleet(UNBUNDLED);
  before(() => {
    const { env, folder } = fleet();
    Object.assign(env, { TS_PLAY_JOURNAL: join(folder, 'runs'), TS_PLAY_UNDO: join(folder, 'undo') });
    return Promise.all([
      fleet().worker('inner', ['--queue', 'core']),
      fleet().worker('outer', ['--queue', 'dmz']),
    ]);
  });
  workInProject(fleet);
  beforeEach(() => {
    fleet().write({ 'hosts.yml': INVENTORY, 'site.mjs': playbook(fleet().out) });
    fleet().write({ inner: 'old\n', outer: 'old\n' }, fleet().out);
  });

  const request = { playbook: 'site.mjs', inventory: 'hosts.yml' };
  const server = () => ({ address: fleet().server.address, queue: 'core' });
  const contents = () => ['inner', 'outer'].flatMap((name) => fleet().lines(name)).join();
  const undo = (args: readonly string[], env = {}) => fleet().start(['undo', ...args], { env }).ended;

  async function editJournal(changes: object): Promise<void> {
    const { file, start } = await readRun();
    writeFileSync(file, readFileSync(file, 'utf8').replace(/.*/, JSON.stringify({ ...start, ...changes })));
  }

  it("uses the run's zones and connections, and asks first", async () => {
    await fleet().submit(['site.mjs', '-i', 'hosts.yml', '--queue', 'core']).ended;
    const unasked = await undo([]);
    assert.match(unasked.stderr, /restore .*outer.*add --yes/s);
    assert.equal(contents(), 'new,new');
    // Earlier releases stored only the command line.
    await editJournal({ temporal: undefined });
    const { code, output } = await undo(['--yes']);
    assert.deepEqual([code, contents()], [0, 'old,old'], output);
  });

  it('rolls back an attached run from a program in another directory', async () => {
    await attachRun(await startOnTemporal(request, server()));
    assert.equal(contents(), 'new,new');
    process.chdir(fleet().out);
    const { errors } = await undoRun(undefined, {}, { cwd: fleet().project }).finally(() =>
      process.chdir(fleet().project),
    );
    assert.deepEqual([errors, contents()], [[], 'old,old']);
  });

  it('contacts a zone directly only on request', async () => {
    await runOnTemporal({ ...request, limit: 'outer' }, server());
    await assert.rejects(
      undoRun(undefined, { vars: { ts_play_queue: 'empty' } }),
      /no worker serves the task queue "empty"/,
    );
    await editJournal({ temporal: { address: `127.0.0.1:${await freePort()}` } });
    assert.match(
      (await undo(['--yes'], { WORKER: 'outer' })).stderr,
      /can't reach a Temporal server.*--no-temporal/s,
    );
    assert.equal(contents(), 'old,new');
    const { code, output } = await undo(['--yes', '--no-temporal'], { WORKER: 'outer' });
    assert.deepEqual([code, contents()], [0, 'old,old'], output);
  });

  it('warns and connects directly if the server is down and no host is in a zone', async () => {
    await runOnTemporal({ ...request, limit: 'inner' }, server());
    assert.equal(contents(), 'new,old');
    await editJournal({ temporal: { address: `127.0.0.1:${await freePort()}` } });
    const { code, output } = await undo(['--yes'], { WORKER: 'inner' });
    assert.match(output, /warning: the run used Temporal, but undo connects from this machine/);
    assert.deepEqual([code, contents()], [0, 'old,old'], output);
  });
});
