import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRun, undoRun } from '../../../roles/program/project.ts';
import { attachRun, runOnTemporal, startOnTemporal } from '../../../roles/program/temporal.ts';
import { useFleet, workInProject } from './support/fleet.ts';
import { freePort, until } from './support/server.ts';

const INVENTORY = `all:
  vars: { ansible_connection: box }
  hosts: { inner: , outer: { ts_play_queue: dmz } }
`;

/** Each host accepts only the worker with its name, as if it were behind a firewall. */
const playbook = (
  out: string,
  validate = ':',
  serial = 1,
) => `import { connectLocal, defineConnection, file, sh } from 'ts-play';
const box = defineConnection({ names: ['box'], prepare: ({ host }) => ({ user: 'user', async open() {
  if (process.env.WORKER !== host.name) throw new Error('blocked by the firewall');
  return connectLocal();
} }) });
const tasks = ({ name }) => [file({ path: '${out}/' + name, content: 'new\\n', validate: () => sh\`${validate}\` })];
export default { connections: [box], plays: [{ name: 'change', hosts: 'all', serial: ${serial}, tasks }] };`;

describe('undo of a run on Temporal @full', function () {
  this.timeout(600_000);
  const fleet = useFleet();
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
    assert.match(unasked.stderr, /restore: .*outer.*add --yes/s);
    assert.equal(contents(), 'new,new');
    // Earlier releases stored only the command line.
    await editJournal({ temporal: undefined });
    const { code, output } = await undo(['--yes']);
    assert.deepEqual([code, contents()], [0, 'old,old'], output);
  });

  it('rolls back an attached run from a program in another directory', async () => {
    const { journal } = await attachRun(await startOnTemporal(request, server()));
    assert.equal(journal?.file, (await readRun()).file);
    assert.equal(contents(), 'new,new');
    process.chdir(fleet().out);
    const { errors } = await undoRun(undefined, {}, { cwd: fleet().project }).finally(() =>
      process.chdir(fleet().project),
    );
    assert.deepEqual([errors, contents()], [[], 'old,old']);
  });

  it('does not select an older run instead of a detached run', async () => {
    await runOnTemporal({ ...request, limit: 'inner' }, server());
    const id = await startOnTemporal(request, server());
    await until('the run has changed both hosts', () => contents() === 'new,new');
    const early = await undo(['--yes']);
    assert.equal(contents(), 'new,new');
    assert.match(early.stderr, new RegExp(`has no complete journal.*ts-play attach ${id}`, 's'));
    await attachRun(id);
    await startOnTemporal({ ...request, check: true }, server());
    const { code, output } = await undo(['--yes']);
    assert.deepEqual([code, contents()], [0, 'new,old'], output);
  });

  for (const signal of ['SIGHUP', 'SIGKILL'] as const)
    it(`covers the hosts that changed after the client got ${signal}`, async () => {
      const { out } = fleet();
      const wait = `for i in $(seq 600); do [ -e ${out}/${signal} ] || sleep 0.1; done`;
      fleet().write({ [`${signal}.mjs`]: playbook(out, wait) });
      const client = fleet().submit([`${signal}.mjs`, '-i', 'hosts.yml', '--queue', 'core']);
      await until('the journal has the first change', async () => {
        const { start, events } = await readRun().catch(() => ({ start: undefined, events: [] }));
        return start?.playbook === `${signal}.mjs` && events.some(({ event }) => event.type === 'applying');
      });
      client.child.kill(signal);
      await client.ended;
      fleet().write({ [signal]: '' }, out);
      await until('the run has changed both hosts', () => contents() === 'new,new');
      for (const run of [[], [(await readRun()).file]]) {
        const early = await undo([...run, '--yes']);
        assert.equal(contents(), 'new,new');
        assert.match(early.stderr, new RegExp(`is incomplete.*ts-play attach ${client.id}`, 's'));
      }
      await attachRun(client.id);
      const { code, output } = await undo(['--yes']);
      assert.deepEqual([code, contents()], [0, 'old,old'], output);
      assert.match(output, /2 restored, 0 remaining/);
    });

  for (const stop of ['Ctrl-C', 'cancel', 'terminate'])
    it(`covers the changes of a lost worker after ${stop}`, async () => {
      const { out, server: temporal } = fleet();
      const worker = await fleet().worker('outer', ['--queue', stop]);
      // With two slices, events wait for a second. The worker freezes before it sends them.
      const freeze = `[ "$WORKER" = inner ] || kill -STOP ${worker.child.pid}`;
      fleet().write({
        'site.mjs': playbook(out, freeze, 2),
        'hosts.yml': INVENTORY.replace('dmz', stop),
      });
      const client = fleet().submit(`site.mjs -i hosts.yml --queue core --worker-timeout 6`.split(' '));
      await until('both hosts have changed', () => contents() === 'new,new');
      worker.child.kill('SIGKILL');
      const workflow = (command: string) => temporal.command('workflow', command, '-w', client.id);
      if (stop === 'Ctrl-C') {
        await until('the slice waits for a worker', () => /Attempt\s+2/.test(workflow('describe')));
        client.child.kill('SIGINT');
      } else workflow(stop);
      await client.ended;
      assert.equal(contents(), 'new,new');
      await attachRun(client.id);
      fleet().write({ 'hosts.yml': INVENTORY });
      // A terminated run can't release its hosts, so its leases must expire.
      const { code, output } = await undo(stop === 'terminate' ? ['--yes', '--wait'] : ['--yes']);
      assert.deepEqual([code, contents()], [0, 'old,old'], output);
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
