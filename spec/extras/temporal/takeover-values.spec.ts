import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { localHosts, type Program, useFleet } from './support/fleet.ts';
import { ownWorker } from './support/own-worker.ts';
import { until } from './support/server.ts';

describe('a value that only a callback uses, on Temporal @full', function () {
  this.timeout(600_000);
  const fleet = useFleet();
  const workers: Program[] = [];
  const start = async (name: string, env = {}) => void workers.push(await fleet().worker(name, [], { env }));
  const stopAll = () => {
    for (const { child } of workers) child.kill('SIGTERM');
    return Promise.all(workers.splice(0).map(({ ended }) => ended));
  };
  afterEach(stopAll);

  /** Each of four plays logs the value and its worker. The third one waits for the file `go`. */
  function write(value: string): void {
    const { out } = fleet();
    fleet().clear();
    fleet().write({
      'inventory.yml': localHosts(2),
      'site.mjs': `import { action, sh, until, withResult } from 'ts-play';
const release = String(${value});
const log = () => withResult(action({ title: 'ask', run: sh\`:\` }), () => [action({ title: 'log', run: sh\`echo \${release} $WORKER >> ${out}/log\` })]);
const wait = until({ that: 'go', probe: sh\`touch ${out}/begun; ls ${out}\`, holds: ({ stdout }) => /^go$/m.test(stdout) || 'no', within: 600, every: 1 });
export default { plays: [1, 2, 3, 4].map((at) => ({ name: 'p' + at, hosts: 'all', tasks: at === 3 ? [wait, log()] : [log()] })) };`,
    });
  }
  const submit = () => fleet().submit(['site.mjs', '-i', 'inventory.yml', '--slice', '1']);
  const begun = () => until('a host waits', () => existsSync(join(fleet().out, 'begun')), 200);
  const go = () => fleet().write({ go: '' }, fleet().out);
  const column = (at: number) =>
    new Set(
      fleet()
        .lines('log')
        .map((line) => line.split(' ')[at]),
    );

  it('is the same timestamp on two workers, and after their restart', async () => {
    write('Date.now() + process.env.SUFFIX');
    await Promise.all([start('a', { SUFFIX: 'x' }), start('b', { SUFFIX: 'x' })]);
    const client = submit();
    await begun();
    await stopAll();
    go();
    await start('other', { SUFFIX: 'y' });
    await until('the client warns', () => /other values/.test(client.output) || client.code !== undefined);
    await start('restarted', { SUFFIX: 'x' });
    const { code, output } = await client.ended;
    assert.deepEqual([code, fleet().lines('log').length, column(0).size], [0, 8, 1], output);
    assert.deepEqual([column(1).has('restarted'), column(1).has('other')], [true, false]);
  });

  it("is a program's first output after a restart", async () => {
    write("process.getBuiltinModule('node:child_process').execSync('printf %s $REVISION')");
    await start('a', { REVISION: 'one' });
    const client = submit();
    await begun();
    await stopAll();
    go();
    await start('restarted', { REVISION: 'two' });
    const { code, output } = await client.ended;
    assert.deepEqual([code, [...column(0)], [...column(1)]], [0, ['one'], ['a', 'restarted']], output);
  });

  it("fails for the client's variable that only a task with facts uses", async () => {
    fleet().write({
      'inventory.yml': localHosts(1),
      'group_vars/all.yml': `version: "{{ lookup('env', 'VERSION') }}"`,
      'version.j2': '{{ ansible_hostname }} {{ version }}',
      'site.mjs': `import { template } from 'ts-play';
export default { plays: [{ name: 'p', hosts: 'all', tasks: [template({ source: 'version.j2', path: '${fleet().out}/version' })] }] };`,
    });
    await start('a');
    const { code, output } = await fleet().submit(['site.mjs', '-i', 'inventory.yml'], {
      env: { VERSION: '1.5' },
    }).ended;
    assert.deepEqual([code, existsSync(join(fleet().out, 'version'))], [2, false], output);
    assert.equal(
      output.match(/variable VERSION differs between your machine and the worker.*? with -e/gs)?.length,
      1,
      output,
    );
  });

  it('is the same ansible_date_time in all steps', async () => {
    fleet().clear();
    fleet().write({
      'inventory.yml': localHosts(2),
      'site.mjs': `import { action, sh } from 'ts-play';
const log = ({ vars }) => [action({ title: 'log', run: sh\`sleep 1; echo \${vars.ansible_date_time.epoch} >> ${fleet().out}/log\` })];
export default { plays: [{ name: 'p', hosts: 'all', preTasks: log, tasks: log }] };`,
    });
    await start('a');
    const { code, output } = await submit().ended;
    assert.deepEqual([code, fleet().lines('log').length, column(0).size], [0, 4, 1], output);
    assert.ok(Math.abs(Number(fleet().lines('log')[0]) - Date.now() / 1000) < 3600);
  });

  it('keeps the run on one of two workers if it is random', async () => {
    write('crypto.randomUUID()');
    go();
    await Promise.all([start('a'), start('b')]);
    const { code, output } = await submit().ended;
    assert.deepEqual(
      [code, fleet().lines('log').length, column(0).size, column(1).size],
      [0, 8, 1, 1],
      output,
    );
  });

  it('is the same timestamp after a restart during runPlaybook', async () => {
    write('Date.now()');
    ownWorker(fleet());
    await start('a');
    const workflow = (...args: readonly string[]) => fleet().server.command('workflow', ...args, '-w', 'own');
    const input = JSON.stringify({ playbook: 'site.mjs', inventory: 'inventory.yml' });
    workflow('start', '--type', 'release', '--task-queue', 'own', '--input', input);
    await begun();
    await stopAll();
    go();
    await start('restarted');
    await until(
      'the workflow has ended',
      () => !/STATUS_RUNNING/.test(workflow('describe', '--output', 'json')),
    );
    const result = workflow('result', '--output', 'json');
    assert.match(result, /"exitCode": ?0/);
    assert.deepEqual(
      [fleet().lines('log').length, column(0).size, [...column(1)]],
      [8, 1, ['a', 'restarted']],
      result,
    );
  });
});
