import assert from 'node:assert/strict';
import { type FirewallWant, firewall } from '../../../lib/index.ts';
import type { Predicted } from '../../../lib/model/task.ts';
import { isOpen } from '../../../lib/tasks/system/firewall/rules.ts';
import { chainsFor, type Firewall } from '../../../lib/tasks/system/firewall/state.ts';

const zone = 'public (default, active)\n  target: default\n\n';
const HOSTS = {
  ufw: '== ufw\nENABLED=yes\nrunning\n== IPv4\n\n== services\nhttp 80/tcp www\n',
  firewalld: `== firewalld\nenabled\nDefaultZone=public\n== running\n${zone}== permanent\n${zone}== /usr/lib\nhttp.xml:<port protocol="tcp" port="80"/>\n`,
};

function orders<T>(items: readonly T[]): readonly (readonly T[])[] {
  if (items.length < 2) return [items];
  return items.flatMap((item, at) => orders(items.toSpliced(at, 1)).map((rest) => [item, ...rest]));
}

/** Runs the tasks twice in memory. @returns the rules after the first run */
function converged(stdout: string, wants: readonly FirewallWant[]): readonly Firewall[] {
  const tasks = wants.map((want) => firewall(want));
  const step = () => tasks.flatMap(({ resources = [] }) => resources);
  let state: Predicted | undefined;
  const run = () =>
    tasks.flatMap((task) => {
      const { changes, after } = task.assess({ code: 0, stdout, stderr: '' }, [], state, step);
      state = after?.();
      return changes;
    });
  run();
  assert.deepEqual(run(), [], JSON.stringify(wants));
  return state?.state as readonly Firewall[];
}

describe('firewall tasks in any order', () => {
  const [NET, INNER, NEAR, FAR] = ['10.0.0.0/8', '10.0.0.5', '10.0.0.6', '192.0.2.9'];
  const state = 'closed';
  /** The tasks, and who reaches port 80 or 81 then. */
  const cases: readonly (readonly [string, readonly FirewallWant[], string])[] = [
    ['ban a sender', [{ port: 80 }, { port: 80, from: INNER, state }], `${NEAR}:80 ${FAR}:80`],
    ['ban all of its traffic', [{ port: 80 }, { protocol: 'all', from: NET, state }], `${FAR}:80`],
    [
      'spare a sender',
      [{ port: 80, from: NET, state }, { port: 80, from: INNER }, { port: 80 }],
      `${INNER}:80 ${FAR}:80`,
    ],
    [
      'spare a port of a banned network',
      [
        { protocol: 'all', from: NET, state },
        { port: 80, from: INNER },
      ],
      `${INNER}:80`,
    ],
    ['close a port of a range', [{ port: '80-81' }, { port: 80, state }], `${INNER}:81 ${NEAR}:81 ${FAR}:81`],
    [
      'keep a port of a range for one sender',
      [{ port: '80-81' }, { port: 80, from: INNER, exclusive: true }],
      `${INNER}:80 ${INNER}:81 ${NEAR}:81 ${FAR}:81`,
    ],
  ];
  const reached = ([own]: readonly Firewall[]) =>
    [80, 81]
      .flatMap((port) =>
        [INNER, NEAR, FAR].map((from) => ({ protocol: 'tcp', ports: [port, port] as const, from })),
      )
      .filter((each) => own && chainsFor(own, each.from).every((chain) => isOpen(chain, each)))
      .map(({ from, ports }) => `${from}:${ports[0]}`)
      .join(' ');

  for (const [backend, host] of Object.entries(HOSTS)) {
    for (const [title, wants, expected] of cases)
      it(`${title} (${backend})`, () => {
        for (const order of orders(wants))
          assert.equal(reached(converged(host, order)), expected, JSON.stringify(order));
      });

    it(`are refused if they contradict each other (${backend})`, () => {
      for (const other of [{ service: 'http' }, { protocol: 'all', from: NET }] as const)
        for (const order of orders<FirewallWant>([other, { port: 80, state }]))
          assert.throws(() => converged(host, order), /contradict each other/);
    });
  }

  it('keep a port closed when the policy opens', () => {
    for (const order of orders<FirewallWant>([{ port: 80, state }, { policy: 'open' }]))
      assert.equal(reached(converged(HOSTS.ufw, order)), `${INNER}:81 ${NEAR}:81 ${FAR}:81`);
  });
});
