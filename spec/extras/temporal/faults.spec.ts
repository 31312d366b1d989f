import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { packageRoot } from '../../../lib/util/package.ts';
import { localHosts, type Program, useFleet } from './support/fleet.ts';
import { ownWorker } from './support/own-worker.ts';
import { until } from './support/server.ts';

/** The middle task of each host waits for the file `go`: on h1 a command with a guard, on h2 an action if `-e second=action`. */
const PLAYBOOK = `import { action, command, definePlaybook, sh } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'work', hosts: 'all', tasks: ({ name, vars }) => {
  const out = String(vars['out']);
  const log = (title: string) => sh\`echo \${title} $WORKER >> \${out}/\${name}\`;
  const run = sh\`read -r pid _ </proc/self/stat; echo $pid > \${out}/\${name}.pid; : > \${out}/\${name}.begun; i=0; until [ -e \${out}/go ]; do [ $((i += 1)) -lt 2400 ]; sleep 0.1; done
\${log('middle')}; : > \${out}/\${name}.done\`;
  const isAction = name === 'h2' && vars['second'] === 'action';
  return [
    action({ title: 'first', run: log('first') }),
    isAction ? action({ title: 'middle', run }) : command({ run, creates: out + '/' + name + '.done' }, { title: 'middle' }),
    command({ run: sh\`\${log('last')}; : > \${out}/\${name}.last\`, creates: out + '/' + name + '.last' }, { title: 'last' }),
  ];
} }] });
`;
/** Each task before the middle would undo the work of a later one. A step that reads the host then has a new task, too. */
const UNDOING = `import { action, command, defineFact, file, playSteps, sh } from 'ts-play';
const at = ({ name, inventoryVars }, end) => inventoryVars.out + '/' + name + end;
const log = (host, word) => sh\`echo \${word} >> \${at(host, '')}\`;
const tidy = async ({ hosts, query }) => {
  const files = await query(hosts, defineFact({ name: 'files', script: sh\`ls \${hosts[0].inventoryVars.out}\`, parse: ({ stdout }) => stdout }));
  return (host) => files.get(host.name)?.includes(host.name + '.dump') ? [file({ path: at(host, '.dump'), state: 'absent' })] : [];
};
const tasks = (host) => [
  file({ path: at(host, '.dump'), state: 'absent' }, { title: 'remove' }),
  command({ run: sh\`\${log(host, 'stop')}; : > \${at(host, '.stopped')}\`, creates: at(host, '.stopped') }, { title: 'stop' }),
  action({ title: 'dump', run: sh\`echo new > \${at(host, '.dump')}\` }),
  file({ path: at(host, '.stopped'), state: 'absent' }, { title: 'start', notify: { name: 'tell', script: log(host, 'tell') } }),
];
const rest = (host) => [
  command({ creates: at(host, '.done'), run: sh\`: > \${at(host, '.begun')}
i=0; until [ -e \${host.inventoryVars.out}/go ]; do [ $((i += 1)) -lt 2400 ]; sleep 0.1; done; : > \${at(host, '.done')}\` }, { title: 'middle' }),
  action({ title: 'last', run: log(host, 'last') }),
];
export const sliced = { plays: [{ name: 'all', hosts: 'all', tasks: (host) => [...tasks(host), ...rest(host)] }] };
export const locked = { lock: { name: 'spec', hosts: 'all' }, plays: [
  { name: 'dump', hosts: 'all', roles: [playSteps('tidy', [tidy])], tasks },
  { name: 'rest', hosts: 'all', tasks: rest },
] };
`;
const HOSTS = ['h1', 'h2'];
/** Only a test that loses its worker waits for the timeout. In the others, a busy machine must not look like a loss. */
const TIMEOUT = { short: ['--worker-timeout', '8'], long: ['--worker-timeout', '60'] };

/** The letter that `ps` shows. Undefined if the process is gone. */
function stateOf(pid: number | string | undefined): string | undefined {
  try {
    return /\) (\w) /.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1];
  } catch {
    return undefined;
  }
}

describe('a run through workers, with faults @full', function () {
  this.timeout(600_000);
  const fleet = useFleet();
  let worker: Program;
  let name = '';
  const nextWorker = async () => {
    name += 'w';
    worker = await fleet().worker(name);
  };
  before(async () => {
    fleet().write({ 'work.ts': PLAYBOOK, 'inventory.yml': localHosts(2) });
    fleet().write({ 'undoing.mjs': UNDOING });
    for (const kind of ['sliced', 'locked'])
      fleet().write({ [`${kind}.mjs`]: `export { ${kind} as default } from './undoing.mjs';` });
    await nextWorker();
  });
  beforeEach(() => fleet().clear());

  const hasBegun = () => HOSTS.every((host) => existsSync(join(fleet().out, `${host}.begun`)));
  const go = () => fleet().write({ go: '' }, fleet().out);
  const results = ({ events }: Program, host: string) =>
    events.flatMap((event) =>
      event.type === 'task' && event.host === host ? `${event.task} ${event.status}` : [],
    );
  const ALL_CHANGED = ['first changed', 'middle changed', 'last changed'];

  /** Starts a run, and waits until both hosts are in the middle task and the server knows it. */
  async function begun(playbook = 'work.ts', ...more: readonly string[]): Promise<Program> {
    const timeout = more.includes('--worker-timeout') ? [] : TIMEOUT.long;
    const args = ['-i', 'inventory.yml', '-e', `out=${fleet().out}`, '--output', 'json', ...timeout];
    const client = fleet().submit([playbook, ...args, ...more]);
    const isInMiddle = (host: string) =>
      existsSync(join(fleet().out, `${host}.begun`)) &&
      client.events.some(
        (event) => event.type === 'applying' && event.host === host && event.task === 'middle',
      );
    await until('the hosts are in the middle', () => HOSTS.every(isInMiddle) || client.code !== undefined);
    assert.equal(client.code, undefined, client.output);
    return client;
  }

  it('keeps the result of a slice that takes longer than the worker timeout', async () => {
    const client = await begun('work.ts', ...TIMEOUT.short);
    // The SDK's own heartbeat timer expires five seconds after the timeout.
    await sleep(16_000);
    go();
    await client.ended;
    assert.equal(client.code, 0, client.output);
    assert.doesNotMatch(client.output, /worker was lost/);
    for (const host of HOSTS) assert.deepEqual(results(client, host), ALL_CHANGED);
  });

  it('continues on another worker after one is killed, and gets the result of a running action from the host @ci', async () => {
    const [client, lost] = [await begun('work.ts', '-e', 'second=action', ...TIMEOUT.short), name];
    worker.child.kill('SIGKILL');
    await nextWorker();
    await until('the next attempt has begun', () => client.stdout.includes('continues its hosts'));
    go();
    await client.ended;
    assert.equal(client.code, 0, client.output);
    for (const host of HOSTS) {
      assert.deepEqual(fleet().lines(host), [`first ${lost}`, `middle ${lost}`, `last ${name}`]);
      assert.deepEqual(results(client, host), ALL_CHANGED);
    }
  });

  it('ends while the first worker is frozen, which changes nothing when it continues', async () => {
    const [client, frozen, lost] = [await begun('work.ts', ...TIMEOUT.short), worker, name];
    frozen.child.kill('SIGSTOP');
    await until('the worker is frozen', () => stateOf(frozen.child.pid) === 'T');
    go();
    await nextWorker();
    await client.ended;
    assert.equal(client.code, 0, client.output);
    // It ends only after its activity.
    for (const signal of ['SIGCONT', 'SIGTERM'] as const) frozen.child.kill(signal);
    await frozen.ended;
    for (const host of HOSTS) {
      assert.deepEqual(fleet().lines(host), [`first ${lost}`, `middle ${lost}`, `last ${name}`]);
      assert.deepEqual(results(client, host), ALL_CHANGED);
    }
  });

  it('lets a worker that is stopped finish its action, and leave the rest', async () => {
    const [client, leaving, left] = [await begun('work.ts', '-e', 'second=action'), worker, name];
    leaving.child.kill('SIGTERM');
    await until('the worker stops', () => leaving.stderr.includes('stopping'));
    go();
    await Promise.all([nextWorker(), leaving.ended, client.ended]);
    assert.deepEqual([leaving.code, client.code], [0, 0], client.output + leaving.output);
    assert.deepEqual(fleet().lines('h2'), [`first ${left}`, `middle ${left}`, `last ${name}`]);
    assert.deepEqual(results(client, 'h2'), ALL_CHANGED);
  });

  for (const [kind, signal] of [
    ['sliced', 'SIGTERM'],
    ['locked', 'SIGKILL'],
  ] as const) {
    it(`changes nothing again that has finished: ${kind}, after ${signal}`, async () => {
      const timeout = signal === 'SIGKILL' ? TIMEOUT.short : [];
      const [client, lost] = [await begun(`${kind}.mjs`, ...timeout), worker];
      lost.child.kill(signal);
      await until('the worker stops', () => lost.code !== undefined || lost.stderr.includes('stopping'));
      go();
      await Promise.all([nextWorker(), client.ended]);
      assert.equal(client.code, 0, client.output);
      assert.match(client.stdout, /continues its hosts/);
      for (const host of HOSTS) {
        assert.deepEqual(fleet().lines(`${host}.dump`), ['new']);
        assert.deepEqual(
          fleet().lines(host),
          kind === 'locked' ? ['stop', 'tell', 'last'] : ['stop', 'last', 'tell'],
        );
        const changed = results(client, host).flatMap((each) => /(.*) changed$/.exec(each)?.[1] ?? []);
        assert.deepEqual(changed.sort(), ['dump', 'last', 'middle', 'start', 'stop', 'tell']);
      }
    });
  }

  it('survives its client and the server, also if an action ends meanwhile', async () => {
    const client = await begun('work.ts', '-e', 'second=action');
    const attached = fleet().start(['attach', client.id, '--output', 'json']);
    await until('the second client follows', () => attached.stdout.includes('applying'));
    client.child.kill('SIGHUP');
    await client.ended;
    assert.match(client.stdout, /the run continues without this client/);
    await fleet().server.kill();
    go();
    await until('the action has ended', () => existsSync(join(fleet().out, 'h2.done')));
    await fleet().server.start();
    await attached.ended;
    assert.equal(attached.code, 0, attached.output);
    for (const host of HOSTS) {
      assert.deepEqual(fleet().lines(host), [`first ${name}`, `middle ${name}`, `last ${name}`]);
      assert.deepEqual(results(attached, host), ALL_CHANGED);
    }
  });

  it('lets a worker that is stopped leave a wait to the next one', async () => {
    const probe = `touch ${fleet().out}/h1.begun; ls ${fleet().out}`;
    fleet().write({
      'wait.mjs': `import { sh, until } from 'ts-play';
export default { plays: [{ name: 'wait', hosts: 'h1', tasks: [
  until({ that: 'go', probe: sh\`${probe}\`, holds: ({ stdout }) => /^go$/m.test(stdout) || 'no', within: 1800, every: 1 }),
] }] };`,
    });
    const client = fleet().submit(['wait.mjs', '-i', 'inventory.yml']);
    await until('the host waits', () => existsSync(join(fleet().out, 'h1.begun')));
    worker.child.kill('SIGTERM');
    assert.equal((await worker.ended).code, 0);
    go();
    await Promise.all([nextWorker(), client.ended]);
    assert.equal(client.code, 0, client.output);
  });

  /** Waits until no process runs the middle task. */
  const stopped = () => {
    const isOver = (host: string) => (stateOf(fleet().lines(`${host}.pid`)[0]) ?? 'Z') === 'Z';
    return until('the scripts are stopped', () => HOSTS.every(isOver));
  };

  it('stops its scripts if it is terminated, and says why', async () => {
    const client = await begun();
    fleet().server.command('workflow', 'terminate', '-w', client.id, '--reason', 'change freeze');
    await Promise.all([client.ended, stopped()]);
    assert.match(client.stderr, /^the workflow was terminated: change freeze$/m);
  });

  it('says who has cancelled it', async () => {
    const client = await begun();
    fleet().server.command('workflow', 'cancel', '-w', client.id);
    await Promise.all([client.ended, stopped()]);
    assert.equal(client.code, 130, client.output);
    assert.match(client.stderr, /^the workflow was cancelled by \S+/m);
  });

  let users: Program | undefined;
  const ownRequest = () => ({ playbook: 'work.ts', inventory: 'inventory.yml', vars: { out: fleet().out } });
  async function ownBegun(id: string, type: string, more: unknown): Promise<void> {
    users ??= ownWorker(fleet());
    const input = [ownRequest(), more].flatMap((each) => ['--input', JSON.stringify(each)]);
    fleet().server.command('workflow', 'start', '-w', id, '--type', type, '--task-queue', 'own', ...input);
    await until('the scripts run', () => hasBegun() || users?.code !== undefined);
    assert.equal(users?.code, undefined, users?.output);
  }

  for (const [how, title] of [
    ['scope', 'the scope of runPlaybook is cancelled'],
    ['complete', 'the workflow of runPlaybook completes without it'],
  ] as const)
    it(`stops its scripts if ${title}`, async () => {
      await ownBegun(how, 'leave', how);
      fleet().server.command('workflow', 'signal', '-w', how, '--name', 'end');
      await stopped();
      assert.deepEqual(fleet().lines('h1'), [`first ${name}`]);
    });

  it("stops its scripts if a user's worker with createActivities shuts down", async () => {
    const program = `import { createRequire } from 'node:module';
import { createActivities } from '${packageRoot}/dist/bundle/temporal.js';
const { NativeConnection, Worker } = createRequire('${packageRoot}/')('@temporalio/worker');
const connection = await NativeConnection.connect({ address: process.argv[1] });
await (await Worker.create({ connection, taskQueue: 'activities', activities: createActivities() })).run();
await connection.close();`;
    const activities = fleet().node(['--input-type=module', '-e', program, fleet().server.address], {
      env: { WORKER: 'own' },
    });
    await ownBegun('shutdown', 'release', { taskQueue: 'activities' });
    activities.child.kill('SIGTERM');
    await Promise.all([stopped(), activities.ended]);
    assert.deepEqual([activities.code, fleet().lines('h1').length], [0, 1], activities.output);
  });

  it("is cancelled with a user's workflow that calls runPlaybook", async () => {
    for (const type of ['TRY_CANCEL', 'WAIT_CANCELLATION_COMPLETED']) {
      fleet().clear();
      const workflow = (...args: readonly string[]) =>
        fleet().server.command('workflow', ...args, '-w', type);
      await ownBegun(type, 'release', { cancellationType: type });
      workflow('cancel');
      await stopped();
      const status = () => JSON.parse(workflow('describe', '--output', 'json')).workflowExecutionInfo.status;
      await until('the workflow has ended', () => !/RUNNING/.test(status()));
      assert.match(status(), /CANCELED/);
    }
  });

  it('is cancelled by Ctrl-C, and names the interrupted tasks', async () => {
    const client = await begun();
    client.child.kill('SIGINT');
    await client.ended;
    assert.equal(client.code, 130, client.output);
    const recap = client.events.at(-1);
    assert.ok(recap?.type === 'recap');
    assert.deepEqual(recap.interrupted?.map(({ host, task }) => `${host} ${task}`).sort(), [
      'h1 middle',
      'h2 middle',
    ]);
    assert.match(
      fleet().server.command('workflow', 'describe', '-w', client.id, '--output', 'json'),
      /STATUS_CANCELED/,
    );
    assert.deepEqual(fleet().lines('h1'), [`first ${name}`]);
  });
});
