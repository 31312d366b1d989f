import assert from 'node:assert/strict';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { seededBytes } from '../../support/seeded-bytes.ts';
import { type Program, useFleet } from './support/fleet.ts';
import { until } from './support/server.ts';

describe('a run across two zones @full', function () {
  this.timeout(900_000);
  const fleet = useFleet('--dynamic-config-value', 'limit.historyCount.suggestContinueAsNew=100');
  const startWest = (name: string) => fleet().worker(name, ['--queue', 'west']);
  let west: Program;
  let main: Program;
  before(async () => {
    fleet().write({ cloud: `#!/bin/sh\ncat ${fleet().folder}/machines\n` });
    chmodSync(join(fleet().project, 'cloud'), 0o755);
    [west, main] = await Promise.all([startWest('west'), fleet().worker('main')]);
  });
  beforeEach(() => {
    fleet().clear();
    listInWest('w1', 'w2');
  });

  function listInWest(...hosts: readonly string[]): void {
    const groups = {
      all: { vars: { ansible_connection: 'local' } },
      east: { hosts: ['e1'] },
      west: { hosts, vars: { ts_play_queue: 'west' } },
    };
    fleet().write({ machines: JSON.stringify({ ...groups, _meta: { hostvars: {} } }) }, fleet().folder);
  }

  function submit(plays: string, env = {}): Program {
    fleet().write({
      'site.mjs': `import { action, file, sh, template, withResult } from 'ts-play';
const out = '${fleet().out}';
let answer = 'nothing';
const log = (title, options, then = sh\`:\`) => action({ title, run: sh\`echo \${title} $WORKER | tee -a \${out}/log; \${then}\` }, options);
export default { plays: [${plays}] };`,
    });
    return fleet().submit(['site.mjs', '-i', 'cloud', '--worker-timeout', '300'], { env });
  }

  it('keeps a shared variable and a large file intact on one worker', async () => {
    const large = seededBytes(600_000).toString('hex');
    fleet().write({ large });
    const { code, output } = await submit(`
      { name: 'ask', hosts: 'e1', tasks: withResult(log('ask'), ({ stdout }) => { answer = stdout; return []; }) },
      { name: 'use', hosts: 'w1', tasks: () => [log(answer), file({ source: 'large', path: out + '/large' })] }`)
      .ended;
    assert.deepEqual([code, fleet().lines('log')], [0, ['ask main', 'ask main west']], output);
    assert.match(output, /unsliced .* site\.mjs:6 modifies a variable/);
    assert.ok(readFileSync(join(fleet().out, 'large'), 'utf8') === large);
  });

  it('names the task that differs from the client, and changes no host', async () => {
    const { code, output } = await submit(
      `{ name: 'release', hosts: 'e1,w1', tasks: [log('by-' + (process.env.WORKER ?? 'client'))] }`,
    ).ended;
    assert.deepEqual([code, fleet().lines('log')], [1, []], output);
    assert.match(output, /the task "by-main" on e1 differs .* reads WORKER from the environment.* with -e/s);
  });

  it("gives all zones the values of the first worker if they are the client's", async () => {
    const play = `{ name: 'release', hosts: 'e1,w1', tasks: [log('by-' + process.env.WORKER)] }`;
    const { code, output } = await submit(play, { WORKER: 'main' }).ended;
    assert.deepEqual([code, fleet().lines('log').toSorted()], [0, ['by-main main', 'by-main west']], output);
    assert.match(output, /unsliced .* other values on a worker of the task queue "west"/);
  });

  it('gives each zone the values of its worker if they may differ', async () => {
    const play = `{ name: 'release', hosts: 'e1,w1', allow: ['temporal-values'], tasks: [log('by-' + (process.env.WORKER ?? 'client'))] }`;
    const { code, output } = await submit(play).ended;
    assert.deepEqual([code, fleet().lines('log').toSorted()], [0, ['by-main main', 'by-west west']], output);
  });

  it("changes nothing if the first worker's inventory lacks a host of the client's", async () => {
    const cloud = readFileSync(join(fleet().project, 'cloud'), 'utf8');
    fleet().write({
      cloud: `${cloud.trimEnd()} | if [ "$WORKER" = main ]; then sed 's/,"w2"//'; else cat; fi\n`,
    });
    const { code, output } = await submit(`{ name: 'east', hosts: 'e1', tasks: [log('e1')] }`).ended;
    fleet().write({ cloud });
    assert.deepEqual([code, fleet().lines('log')], [1, []], output);
    assert.match(output, /lacks hosts of your inventory: w2/);
  });

  it('leaves all slices to the worker whose process id the run has', async () => {
    // A worker loads the playbook in a child process. The client must have the value of the first worker.
    const pid = `(process.argv.includes('--worker-timeout') ? ${main.child.pid} : process.ppid)`;
    const wait = `sh\`until [ -e \${out}/go ]; do sleep 0.2; done\``;
    const plays = [1, 2, 3, 4, 5, 6].map(
      (at) => `{ name: 'p${at}', hosts: 'e1', tasks: [log('at-' + ${pid}, {}, ${wait})] }`,
    );
    const run = submit(plays.join());
    await until('the first play runs', () => fleet().lines('log').length > 0 || run.code !== undefined, 400);
    const second = await fleet().worker('second');
    fleet().write({ go: '' }, fleet().out);
    const { code, output } = await run.ended;
    second.child.kill('SIGTERM');
    await second.ended;
    const workers = fleet()
      .lines('log')
      .map((line) => line.split(' ')[1]);
    assert.deepEqual([code, workers.length, new Set(workers).size], [0, 6, 1], output);
  });

  it('keeps its hosts and finishes a relayed action if a worker restarts with another inventory', async () => {
    fleet().write({ 'hosts.j2': "{{ groups.west | join(' ') }}\n" });
    const run = submit(`
      { name: 'relayed', hosts: 'e1', tasks: [log('slow', { on: 'w1' }, sh\`until [ -e \${out}/go ]; do sleep 0.2; done\`)] },
      { name: 'direct', hosts: 'west', tasks: ({ name }) => [log(name), template({ source: 'hosts.j2', path: out + '/hosts' })] }`);
    await until('the action runs', () => fleet().lines('log').length > 0 || run.code !== undefined, 400);
    listInWest('w0', 'w1');
    west.child.kill('SIGTERM');
    await startWest('new');
    fleet().write({ go: '' }, fleet().out);
    const { code, output } = await run.ended;
    assert.deepEqual(
      [code, fleet().lines('log'), fleet().lines('hosts')],
      [4, ['slow west', 'w1 new'], ['w1 w2']],
      output,
    );
    assert.match(output, /w2.*inventory does not list it/s);
    assert.match(output, /warning: the run started with hosts .* does not list: w2\./);
    assert.equal((await west.ended).code, 0);
    await until(
      'no relay is left',
      () => !fleet().server.command('workflow', 'list', '--output', 'json').includes('RUNNING'),
    );
  });
});
