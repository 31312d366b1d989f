import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import type { RunRequest } from '../../../lib/model/results/run-request.ts';
import { type RequestResult, runRequest } from '../../../roles/program/project.ts';
import { runOnTemporal } from '../../../roles/program/temporal.ts';
import { caseCount } from '../../support/sample.ts';
import { type Case, caseOf, INVENTORY, leftoverCaseOf, PLAYBOOK, SEPARATE, ZONES } from './support/cases.ts';
import { localHosts, useFleet, workInProject } from './support/fleet.ts';
import { until } from './support/server.ts';

const FIRST = Number(process.env['TS_PLAY_FLEET_SEED'] ?? 1);
const CASES = caseCount('TS_PLAY_FLEET_CASES', 5);
/** With it, Temporal suggests a new history after a few parts. */
const SHORT_HISTORIES = ['--dynamic-config-value', 'limit.historyCount.suggestContinueAsNew=60'];
/** The warnings about limited parallelism, which a local run does not have, and the warning that depends on the hosts' speed. */
const LIMIT = /unsliced|hosts at a time|other hosts still change/;

/** The worker that judges a pending handler does not know the title of its task. */
const comparable = (text: string) => text.replace(/because ".*" no longer/, 'because its task no longer');

describe('a run through workers @full', function () {
  this.timeout(600_000);
  const fleet = useFleet(...SHORT_HISTORIES);
  workInProject(fleet);
  before(async () => {
    fleet().write({
      'random.ts': PLAYBOOK,
      'inventory.yml': INVENTORY,
      'zones.yml': ZONES,
      'separate.yml': SEPARATE,
      'peer.j2': "{{ hostvars.h2.ansible_system | default('unknown') }}",
      'hosts.j2': '{{ ansible_play_hosts | join }}',
    });
    await Promise.all([fleet().worker('a'), fleet().worker('b'), fleet().worker('c', ['--queue', 'west'])]);
  });

  /** All that must be the same, and the reasons for unsliced plays. */
  async function outcome(
    given: Case,
    perform: (request: RunRequest, onEvent: (event: RunEvent) => void) => Promise<RequestResult>,
  ) {
    const { out } = fleet();
    fleet().clear();
    const events: RunEvent[] = [];
    const request = {
      playbook: 'random.ts',
      inventory: 'inventory.yml',
      vars: { out },
      journal: false as const,
    };
    if (given.before) {
      const state = join(fleet().folder, 'hosts');
      rmSync(state, { recursive: true, force: true });
      for (const host of ['h1', 'h3', 'h5']) mkdirSync(join(state, host), { recursive: true });
      fleet().write({ 'case.json': JSON.stringify({ plays: given.before }) }, fleet().folder);
      await runRequest({ ...request, inventory: ['inventory.yml', 'separate.yml'] });
      fleet().write({ repaired: '' }, state);
    }
    fleet().write({ 'case.json': JSON.stringify(given) }, fleet().folder);
    const result = await perform({ ...request, ...given.request }, (event) => events.push(event));
    const warnings = events.flatMap((event) => (event.type === 'warning' ? event.text : []));
    const log = fleet().lines('log');
    const isLinear = (step: string) => given.plays[Number(step[1])]?.['strategy'] === undefined;
    const steps = log
      .map((line) => line.split(' ')[0] ?? '')
      .map((step) => (isLinear(step) ? step : step.slice(0, 2)));
    const files = readdirSync(out, { recursive: true, withFileTypes: true }).filter(
      ({ name }) => name !== 'log',
    );
    const same = {
      exitCode: result.exitCode,
      hosts: Object.entries(result.hosts).map(([host, { roundTrips: _, ...counts }]) => [host, counts]),
      tasks: result.tasks
        .toSorted((one, other) => one.host.localeCompare(other.host))
        .map(({ host, play, role, task, status, changes, error, code, stdout }) => [
          host,
          play,
          role,
          task,
          status,
          changes,
          error && comparable(error.what),
          code,
          stdout,
        ]),
      plays: events.filter(
        (event) =>
          ['run', 'play', 'play-end'].includes(event.type) && !('play' in event && event.play === 'idle'),
      ),
      // Locally, hosts are named in the order in which they have failed.
      warnings: events
        .flatMap((event) => (event.type === 'warning' && !LIMIT.test(event.text) ? event : []))
        .map(({ code, host, text }) => `${code} ${host} ${comparable(text).split(/\W+/).sort().join(' ')}`)
        .sort(),
      log: log.toSorted(),
      order: steps.filter((step, at) => step !== steps[at - 1]),
      files: files
        .map((file) => join(file.parentPath, file.name))
        .map((path, at) => `${path} ${files[at]?.isFile() ? readFileSync(path, 'utf8') : ''}`)
        .sort(),
    };
    return { same, unsliced: warnings.filter((text) => text.includes('unsliced')), warnings };
  }

  async function compare(given: Case) {
    const local = await outcome(given, (request, onEvent) => runRequest(request, { onEvent }));
    // A busy machine must not look like a lost worker.
    const options = { address: fleet().server.address, slice: given.slice, workerTimeout: 300 };
    const spread = await outcome(given, (request, onEvent) => runOnTemporal(request, options, { onEvent }));
    assert.deepEqual(JSON.parse(JSON.stringify(spread.same)), JSON.parse(JSON.stringify(local.same)));
    return spread;
  }

  const item = (kind: string, ...on: readonly string[]) => ({ kind, on });
  const fixed = (plays: Case['plays'], request: Case['request'] = {}): Case => ({
    plays,
    request,
    isParallel: false,
    slice: 2,
  });

  for (let seed = FIRST; seed < FIRST + CASES; seed += 1)
    it(`has the result of a local run, for the random playbook ${seed}`, async () => {
      await compare(caseOf(seed));
    });

  for (let seed = FIRST; seed < FIRST + CASES; seed += 1)
    it(`has the verdict of a local run on leftovers, for the random playbook ${seed}`, async () => {
      await compare(leftoverCaseOf(seed));
    });

  it('finds a deleted block and a deleted handler as drift, but not those of a later play', async () => {
    const [team, jobs] = [item('pruned', 'team', 'ann'), item('pruned', 'jobs', 'job')];
    const { same } = await compare({
      ...fixed([{ hosts: 'h1,h3' }, { hosts: 'h1,h3', tasks: [jobs] }], {
        drift: true,
        inventory: ['inventory.yml', 'separate.yml'],
      }),
      before: [
        { hosts: 'h1,h3', tasks: [team, jobs] },
        { hosts: 'h3', tasks: [item('conf', 'reload')] },
      ],
      slice: 1,
    });
    assert.deepEqual(
      [same.exitCode, same.warnings.map((text) => text.split(' ', 2).join(' '))],
      [2, ['orphaned-block h1', 'orphaned-block h3', 'orphaned-handler h3']],
    );
  });

  it('lets all hosts finish a step before the next, also across new histories', async () => {
    const play = { hosts: 'up', steps: [[item('log')], [item('fail', 'h3')]], tasks: [item('log')] };
    const { same, unsliced } = await compare(fixed([play, play]));
    assert.deepEqual(same.order, ['p0s0', 'p0s1', 'p0own', 'p1s0', 'p1s1', 'p1own']);
    assert.deepEqual(unsliced, []);
    // The list follows the histories with a delay.
    const listed = () => fleet().server.command('workflow', 'list', '--output', 'json');
    await until('the run has had a new history', () => listed().includes('CONTINUED_AS_NEW'));
  });

  it('shows a task with once that the tags exclude for only one host', async () => {
    const play = { hosts: 'up', serial: 4, tasks: [item('once'), item('tagged')] };
    const { same, unsliced } = await compare(fixed([play], { tags: ['some'] }));
    assert.deepEqual(
      same.tasks.filter((task) => task.includes('skipped')).map(([host]) => host),
      ['h1'],
    );
    assert.deepEqual(unsliced, []);
  });

  it('stops the other slices and batches after a task with once has failed', async () => {
    const play = (failing: string) => ({
      hosts: 'up',
      serial: 4,
      maxFailed: 6,
      tasks: [item('migrate', failing), item('log')],
    });
    const { same, unsliced } = await compare(fixed([play('none'), play('h1')]));
    assert.equal(same.log.filter((line) => line.startsWith('p0own')).length, 7);
    assert.deepEqual(
      same.log.filter((line) => line.startsWith('p1own')),
      ['p1own h1 migrate'],
    );
    assert.deepEqual(unsliced, []);
  });

  it('fails a task with once only if the first host lacks it, whatever its title is', async () => {
    const { same, warnings } = await compare(
      fixed([{ hosts: 'up', steps: [[item('own')]], tasks: [item('own', 'h1')] }]),
    );
    const failed = same.tasks.filter((task) => task.includes('failed'));
    assert.deepEqual(
      failed.map(([host, , , task]) => `${host} ${task}`),
      ['h2', 'h3', 'h4', 'h5', 'h6'].map((host) => `${host} p0own.0 own`),
    );
    for (const task of failed) assert.match(task.join(), /the first host has not run it/);
    assert.deepEqual([same.exitCode, same.log, warnings], [2, ['p0s0 h1 own'], []]);
  });

  it('gives a task with once to the first host that reaches its step, in any batch or slice', async () => {
    const { same } = await compare({
      ...fixed([
        { hosts: 'up', serial: 2, only: 'h3 h4 h5', steps: [[item('once')]] },
        { hosts: 'odd', tasks: [item('facts', 'h1', 'h2')] },
        { hosts: 'odd', strategy: 'free', steps: [[item('fail', 'h1')]], tasks: [item('once')] },
      ]),
      slice: 1,
    });
    assert.deepEqual(
      same.log.filter((line) => !line.endsWith('fail')),
      ['p0s0 h3 once', 'p1own h1 facts', 'p2own h3 once'],
    );
  });

  it('starts all slices together if their facts lead to no task with once', async () => {
    const { out } = fleet();
    fleet().clear();
    fleet().write({
      'two.yml': localHosts(2),
      'meet.mjs': `import { file, sh, until } from 'ts-play';
export default { plays: [{ name: 'meet', hosts: 'all', tasks: ({ name, facts }) => [
  file({ path: '${out}/up-' + name, content: facts.os.id }),
  until({ that: 'both are up', probe: sh\`ls ${out} | grep -c ^up-\`, holds: ({ stdout }) => stdout === '2' || stdout, within: 60 }),
] }] };`,
    });
    const { code, output } = await fleet().submit(['meet.mjs', '-i', 'two.yml', '--slice', '1']).ended;
    assert.equal(code, 0, output);
  });

  it('stops all hosts for anyErrorsFatal', async () => {
    const play = { hosts: 'odd', anyErrorsFatal: true, tasks: [item('fail', 'h1')] };
    assert.deepEqual((await compare(fixed([play], { forks: 1 }))).same.log, ['p0own h1 fail']);
  });

  it('ends after a play in which every host has failed, unless the play allows that', async () => {
    const failing = (host: string) => ({ hosts: host, tasks: [item('fail', host)] });
    const last = { hosts: 'h3', tasks: [item('log')] };
    const plays = [
      { ...failing('h1'), allow: ['failed-play'] },
      failing('h2'),
      last,
      { ...last, always: true },
    ];
    const { same } = await compare(fixed(plays));
    assert.deepEqual(same.log, ['p0own h1 fail', 'p1own h2 fail', 'p3own h3 log']);
  });

  it('changes no host if more than maxFailed are unreachable, and starts no slice after too many failures', async () => {
    const absent = await compare(fixed([{ hosts: 'all', maxFailed: 0, tasks: [item('log')] }]));
    assert.deepEqual(absent.same.log, []);
    const failing = await compare(
      fixed([{ hosts: 'up', maxFailed: 0, tasks: [item('fail', 'h3')] }], { forks: 1 }),
    );
    assert.deepEqual(failing.same.log, ['p0own h1 fail', 'p0own h2 fail', 'p0own h3 fail']);
    assert.match(failing.warnings[0] ?? '', /about 2 hosts at a time .* because maxFailed is 0/);
  });

  it('continues without an unreachable host, omits it from ansible_play_hosts, and stops at a failure', async () => {
    const play = {
      hosts: 'all',
      order: 'reverse_inventory',
      serial: 3,
      maxFailed: 0,
      ignoreUnreachable: true,
    };
    const { same, unsliced } = await compare(
      fixed([{ ...play, tasks: [item('hosts'), item('fail', 'h2')] }], { forks: 1 }),
    );
    assert.deepEqual(
      same.files.map((file) => file.replace(/.*\//, '')),
      [2, 3, 4, 5, 6].map((host) => `h${host}-hosts h6h5h4h3h2h1`),
    );
    assert.deepEqual(unsliced, []);
  });

  it('predicts in check mode what earlier plays would have made', async () => {
    const plays = [item('folder'), item('line', 'h1'), item('line', 'h1')].map((task) => ({
      hosts: 'up',
      tasks: [task],
    }));
    const { same } = await compare(fixed(plays, { check: true }));
    assert.deepEqual(
      same.tasks.slice(0, 3).map((task) => task[4]),
      ['would change', 'would change', 'ok'],
    );
  });

  it('slices once, on, withResult, queries and the facts of another host across zones', async () => {
    const plays = [
      {
        hosts: 'all',
        order: 'reverse_inventory',
        only: 'h2 h3',
        steps: [[item('once')]],
        tasks: [item('ask', 'h1', 'h2')],
        hasQuery: true,
      },
      { hosts: 'odd', tasks: [item('count'), item('peer')] },
    ];
    const { same, unsliced } = await compare(fixed(plays, { inventory: ['inventory.yml', 'zones.yml'] }));
    assert.deepEqual(unsliced, []);
    assert.deepEqual(
      same.log.filter((line) => line.endsWith('once')),
      ['p0s0 h3 once'],
    );
    assert.deepEqual(
      same.files.map((file) => file.replace(/.*\//, '')),
      ['count 3\n', 'h1-peer Linux', 'h3-peer Linux', 'h5-peer Linux'],
    );
  });

  it('can be rolled back completely after its workflow has continued as new', async () => {
    const { out, folder } = fleet();
    const names = Array.from({ length: 16 }, (_, index) => `conf${index}`);
    const contents = () => [...new Set(names.flatMap((name) => fleet().lines(name)))];
    fleet().write(Object.fromEntries(names.map((name) => [name, 'old\n'])), out);
    fleet().write({
      'one.yml': localHosts(1),
      'long.mjs': `import { file } from 'ts-play';
const play = (name) => ({ name, hosts: 'all', tasks: [file({ path: '${out}/' + name, content: 'new\\n' })] });
export default { plays: ${JSON.stringify(names)}.map(play) };`,
    });
    const env = { TS_PLAY_JOURNAL: join(folder, 'runs'), TS_PLAY_UNDO: join(folder, 'undo') };
    await fleet().worker('recording', ['--queue', 'recording'], { env });
    const args = ['long.mjs', '-i', 'one.yml', '-e', 'ts_play_queue=recording'];
    const run = await fleet().submit(args, { env }).ended;
    assert.deepEqual([run.code, contents()], [0, ['new']], run.output);
    const undo = await fleet().start(['undo', '--yes'], { env }).ended;
    assert.deepEqual([undo.code, contents()], [0, ['old']], undo.output);
    const stored = readdirSync(env.TS_PLAY_UNDO).filter((name) => /^[0-9a-f]{12}$/.test(name));
    assert.equal(stored.length, 1, stored.join());
  });

  it('runs what ties hosts together on one worker, and says why', async () => {
    const { unsliced } = await compare(
      fixed([
        { hosts: 'up', tasks: [item('peer')] },
        { hosts: 'up', tasks: [item('facts'), item('peer')] },
        { hosts: 'up', handoff: true },
        { hosts: 'odd', tasks: [item('log')] },
        { hosts: 'odd', handoff: true },
      ]),
    );
    assert.deepEqual(unsliced, [
      'play "p0" runs unsliced on one worker, because play "p0" reads the facts of other hosts that it also changes',
      'the plays "p2", "p3", "p4" run unsliced on one worker, because play "p2" has the role role, whose steps can read other hosts and use handoffs',
      // Only the facts reveal this reason.
      'play "p1" runs unsliced on one worker, because play "p1" reads the facts of other hosts that it also changes',
    ]);
  });
});
