// How an operator or a partition brings a broker into a state, and the way back that status.ts must advise.
import assert from 'node:assert/strict';
import { reactionOf } from '../../../roles/domain/rabbitmq/states/reactions.ts';
import type { BrokerState } from '../../../roles/domain/rabbitmq/states/state.ts';
import type { Status } from '../../../roles/rabbit-status/status.ts';
import { until } from '../../support/polling.ts';
import { on, type Played } from '../support/lab.ts';
import { underLoad } from '../support/load/load.ts';
import { assertRejected, endedWith, succeeded } from '../support/outcomes.ts';

/** A broker that is no proxy. */
export const TARGET = 'hadoop003';
export const STOP = 'systemctl stop rabbitmq-server';

export type Play = (playbook: string, args?: readonly string[]) => Promise<Played>;

export interface Situation {
  readonly state: BrokerState;
  enter(): Promise<unknown>;
  /** The exit code of a site.ts that cannot repair the broker, although the table lets it try. */
  readonly code?: number;
  /** More assertions after site.ts. */
  check?(site: Played): Promise<unknown> | undefined;
  /** Part of the next step in status.ts. Without it, site.ts must repair the cluster. */
  readonly advice?: string;
  /** Follows the advice. By default, it is a command of ts-play, or of the broker's host. */
  follow?(confirms: () => Promise<void>): Promise<unknown>;
  /** The most seconds that clients may wait. */
  readonly maxWait?: number;
}

/** Cuts or restores the links to the other brokers. The proxies still reach the broker, and would send clients to it. */
export const links = (verb: 'cut' | 'restore') =>
  on(
    TARGET,
    `for peer in 192.0.2.11 192.0.2.12; do for end in sport dport; do for port in 4369 25672; do
  ip rule ${verb === 'cut' ? 'add' : 'del'} to $peer ipproto 6 $end $port blackhole
done; done; done`,
  );

export async function assertClosedToClients(): Promise<void> {
  assert.equal(await on(TARGET, 'ss -Hltn sport = :5672'), '');
}

export async function statusOf(play: Play): Promise<Status> {
  const { events } = await play('status.ts');
  return (
    events.flatMap((event) => (event.type === 'report' ? (event.data as Status) : []))[0] ?? assert.fail()
  );
}

/** Waits for the state, and for exactly one cause in status.ts. */
export function untilState(play: Play, state: BrokerState): Promise<Status> {
  return until(
    () => statusOf(play),
    ({ nodes, causes = [] }) =>
      nodes.some(({ host, condition }) => host === TARGET && condition === state) && causes.length === 1,
    120,
    ({ nodes, causes }) => JSON.stringify({ nodes, causes }, null, 1),
  );
}

export async function untilHealthy(play: Play): Promise<void> {
  await until(
    () => statusOf(play),
    ({ wrong }) => wrong.length === 0,
    180,
    ({ causes }) => JSON.stringify(causes, null, 1),
  );
}

/** Under load: enters the state, runs site.ts, follows status.ts, and requires a healthy cluster with all confirmed messages. */
export async function survive(play: Play, situation: Situation): Promise<void> {
  const { state, advice, maxWait = 20 } = situation;
  const work = async (confirms: () => Promise<void>) => {
    await situation.enter();
    const { causes = [] } = await untilState(play, state);
    const site = await play('site.ts');
    if (reactionOf('site', state) === 'refuses') assertRejected(site);
    else endedWith(situation.code ?? 0, site);
    await situation.check?.(site);
    if (advice !== undefined) {
      assert.ok(causes[0]?.next?.includes(advice), JSON.stringify(causes));
      const [program, playbook = '', ...args] = advice.split(' ');
      if (situation.follow) await situation.follow(confirms);
      else if (program === 'ts-play') succeeded(await play(playbook, args));
      else await on(TARGET, advice);
    }
    await untilHealthy(play);
  };
  await underLoad(work, { maxWait });
}

/** With Mnesia. No playbook may open the minority to clients. */
export const paused = (play: Play): Situation => ({
  state: 'paused',
  enter: () => links('cut'),
  async check() {
    assertRejected(await play('start-cluster.ts'));
    await assertClosedToClients();
  },
  advice: 'restore the network',
  follow: () => links('restore'),
});
