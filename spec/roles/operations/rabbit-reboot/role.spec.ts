import assert from 'node:assert/strict';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import {
  action,
  type GateContext,
  type NoVars,
  type RoleHost,
  type StepContext,
  sh,
} from '../../../../lib/index.ts';
import { takeOut } from '../../../../roles/domain/markers/out-of-service.ts';
import { askIsDone, cycleRecord } from '../../../../roles/operations/rabbit-reboot/components.ts';
import {
  type RebootRoll,
  rabbitReboot,
  rebootRolling,
} from '../../../../roles/operations/rabbit-reboot/index.ts';
import { knownHost } from '../../../known-host.ts';
import { inEveryShell, look } from '../../../support/sandbox.ts';
import { context } from '../../domain/rabbitmq/nodes.ts';

const GROUPS = { both: ['brokers', 'proxies'], broker: ['brokers'], proxy: ['proxies'] };
const vars = { keepalived_vips: ['192.0.2.200'], keepalived_install: 'keep' };
const hosts = Object.entries(GROUPS).map(
  ([name, groups]): RoleHost<NoVars> => ({
    ...knownHost(name, { groups, vars: name === 'broker' ? {} : vars }),
    vars: {},
  }),
);
const groups = new Map([
  ['brokers', ['both', 'broker']],
  ['proxies', ['both', 'proxy']],
]);
const own = action({ title: 'update the firmware', run: sh`:` });
const UPDATES = 'upgrade of all packages except rabbitmq-server*, erlang*, esl-erlang*';
const NEEDED = { 'reboot if needed': '/run/reboot-required exists' };
const HAS_UPDATES = { [UPDATES]: 'manager|apt\nInst zlib [1] (2 Debian)' };

/** The output of each fact by its name, or by `HOST NAME`; null for a host that does not answer. */
type Answers = Readonly<Record<string, string | null>>;

function contextFor(name: string, answers: Answers, rest: Partial<StepContext<NoVars>> = {}) {
  const all: Answers = {
    'state of the proxy': 'haproxy\nkeepalived',
    'both state of the proxy': 'haproxy\nkeepalived\n inet 192.0.2.200/24',
    'proxy IPv4 addresses': '2: eth0    inet 192.0.2.200/24 scope global eth0',
    'readiness of Keepalived': '7 (keepalived) S',
    [UPDATES]: 'manager|apt',
    ...answers,
  };
  return context(
    hosts.filter((host) => host.name === name),
    {},
    {
      playHosts: hosts,
      group: (group) => hosts.filter((host) => host.groups.includes(group)),
      query: async (asked, fact) =>
        new Map(
          asked.flatMap(({ name: host }) => {
            const key = `${host} ${fact.name}`;
            const stdout = key in all ? all[key] : all[fact.name];
            // The record is that of this job.
            const job = stdout === 'done' && fact.name.startsWith('record');
            if (stdout === null) return [];
            return [
              [
                host,
                job ? (true as never) : fact.parse({ code: 0, stdout: stdout ?? '', stderr: '' }),
              ] as const,
            ];
          }),
        ),
      ...rest,
    },
  );
}

async function cycle(
  name: string,
  roll: RebootRoll,
  answers: Answers = {},
  rest: Partial<StepContext<NoVars>> = {},
) {
  const { context: made, warnings } = contextFor(name, answers, rest);
  const [role] = rebootRolling({ groups }, roll).plays.find(({ serial }) => serial === 1)?.roles ?? [];
  const titles: string[] = [];
  for (const step of role?.steps ?? [])
    titles.push(...made.hosts.flatMap(await step(made)).map(({ title }) => title));
  return { titles, warnings: warnings.join('\n') };
}

describe('a rolling reboot', () => {
  it('leaves a host alone that needs nothing', async () => {
    for (const name of Object.keys(GROUPS))
      assert.deepEqual(await cycle(name, { upgrade: true }), { titles: [], warnings: '' });
  });

  it('drains a host that is broker and proxy before anything else, and puts its broker back before its clients', async () => {
    const { titles } = await cycle('both', { always: true, upgrade: true, tasks: [own] });
    assert.deepEqual(
      titles.filter((title) => !title.includes('HAProxy of proxy')),
      [
        'wait until the cluster can do without this broker',
        'wait until the HAProxy of both can do without both',
        'record that the broker restarts',
        'take out keepalived',
        'take out both behind the HAProxy of both',
        'other brokers lead the queues that get dead letters',
        "take out the broker's clients (maintenance mode)",
        UPDATES,
        'update the firmware',
        'record the turn of the host',
        'take out the broker',
        'take out keepalived',
        'record that HAProxy runs',
        'reboot',
        'put back HAProxy',
        'put back the broker',
        "put back the broker's clients (maintenance mode)",
        'wait until both has no alarm',
        'put back both behind the HAProxy of both',
        'wait until the HAProxy of both sees both up',
        'put back keepalived',
        'remove the record of the restart',
      ],
    );
  });

  it('touches no broker on a proxy, and stops its Keepalived first although it only stands by', async () => {
    const { titles } = await cycle('proxy', {}, NEEDED);
    assert.deepEqual([titles[0], titles.at(-1)], ['take out keepalived', 'put back keepalived']);
    assert.doesNotMatch(titles.join(), /broker|behind/);
  });

  const DONE = { 'record of an unfinished rolling reboot': 'done' };
  const CASES: Readonly<Record<string, readonly [RebootRoll, Answers, readonly string[]]>> = {
    'reboots a host that asks for it': [{}, NEEDED, ['reboot if needed']],
    'reboots a host whose dnf asks for it': [
      {},
      { 'reboot if needed': 'dnf needs-restarting reports updated core packages' },
      ['reboot if needed'],
    ],
    'installs updates without a needless reboot': [{ upgrade: true }, HAS_UPDATES, [UPDATES]],
    'installs no updates unasked': [{}, HAS_UPDATES, []],
    'runs only the tasks if no host may reboot': [{ tasks: () => [own], reboot: false }, NEEDED, [own.title]],
    'does not repeat what an interrupted run has done': [{ always: true, tasks: [own] }, DONE, []],
    'repeats that with anew': [{ always: true, anew: true }, DONE, ['reboot']],
    'reboots a host again that needs it again': [
      { tasks: [own] },
      { ...DONE, ...NEEDED },
      ['reboot if needed'],
    ],
  };
  const workIn = (titles: readonly string[]) => titles.filter((title) => /^(reboot|up)/.test(title));
  for (const [title, [roll, answers, work]] of Object.entries(CASES))
    it(title, async () => {
      const { titles } = await cycle('broker', roll, answers);
      assert.deepEqual(workIn(titles), work);
      assert.equal(titles.includes("take out the broker's clients (maintenance mode)"), work.length > 0);
    });

  it('does not claim in check mode to know what updates will need', async () => {
    const predicted = async (answers: Answers) =>
      workIn((await cycle('broker', { upgrade: true }, answers, { check: true })).titles);
    assert.deepEqual(await predicted(HAS_UPDATES), [UPDATES, 'reboot if the updates need it']);
    assert.deepEqual(await predicted({}), [UPDATES]);
  });

  it('warns that the only proxy is away', async () => {
    const { warnings } = await cycle(
      'both',
      { always: true },
      {},
      { group: () => hosts.slice(0, 1), check: true },
    );
    assert.match(warnings, /both is the only proxy: no client can connect/);
  });

  it('takes a proxy down only if it can come back, and another one is ready', async () => {
    const reasons = async (name: string, answers: Answers) => {
      const { context: made } = contextFor(name, answers);
      const gate: GateContext = { ...made, moment: 'before', next: made.hosts, roles: [] };
      return (await Promise.all((rabbitReboot().gates ?? []).map(({ check }) => check(gate))))
        .flat()
        .join('\n');
    };
    const lost = { 'proxy state of the proxy': null };
    assert.deepEqual([await reasons('both', {}), await reasons('broker', lost)], ['', '']);
    assert.match(await reasons('both', lost), /^proxy can't be reached/);
    assert.match(
      await reasons('both', { 'proxy state of the proxy': 'keepalived' }),
      /^HAProxy of proxy does not run/,
    );
    assert.match(
      await reasons('both', { 'readiness of Keepalived': '' }),
      /^Keepalived of proxy does not run/,
    );
    const byHand = { 'services of the proxy that were started by hand': 'haproxy' };
    assert.match(await reasons('both', byHand), /^both: haproxy was started by hand/);
  });

  it('has plays for proxies only if there are any, and refuses options that make no sense', () => {
    const patterns = (inventory: typeof groups) =>
      rebootRolling({ groups: inventory }).plays.map((play) => play.hosts);
    assert.deepEqual(patterns(groups).slice(-2), ['proxies:!brokers', 'brokers:proxies']);
    assert.deepEqual([...new Set(patterns(new Map([['brokers', ['a']]])))], ['brokers']);
    assert.throws(() => rebootRolling({ groups }, { proxy_group: 'lbs' }), /not a group of the inventory/);
    assert.throws(
      () => rebootRolling({ groups }, { always: true, reboot: false }),
      /always reboots every host/,
    );
  });
});

inEveryShell('the record of a turn in a rolling reboot', (box) => {
  const boot = (id: string) => writeFileSync(box().path('proc/sys/kernel/random/boot_id'), `${id}\n`);
  const isDone = async (job: string) => askIsDone(job).parse(await box().run(askIsDone(job).script));
  const record = async (isBeforeReboot: boolean) => {
    const task = takeOut(cycleRecord('job', isBeforeReboot));
    await box().run((await look(box(), task)).apply().script, { setE: true });
    assert.deepEqual((await look(box(), task)).changes, []);
  };

  it('counts for the same job, for a day, and not before the reboot has happened', async () => {
    box().rebase('/var/lib/ts-play/', '/proc/sys/kernel/random/');
    mkdirSync(box().path('proc/sys/kernel/random'), { recursive: true });
    boot('first');
    await record(true);
    assert.equal(await isDone('job'), false);
    boot('second');
    assert.deepEqual([await isDone('job'), await isDone('other')], [true, false]);
    utimesSync(box().path('var/lib/ts-play/rabbitmq/out/rebooted'), 1, 1);
    assert.equal(await isDone('job'), false);
    await record(false);
    assert.equal(await isDone('job'), true);
  });
});
