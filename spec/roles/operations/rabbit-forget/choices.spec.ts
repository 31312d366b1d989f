import assert from 'node:assert/strict';
import { type NoVars, PlayError, type RoleHost, type StepContext } from '../../../../lib/index.ts';
import { askEvidence, type Evidence } from '../../../../roles/domain/rabbitmq/boot/evidence.ts';
import type { Health } from '../../../../roles/domain/rabbitmq/health/health.ts';
import { rabbitForget } from '../../../../roles/operations/rabbit-forget/index.ts';
import type { Params } from '../../../../roles/operations/rabbit-forget/params.ts';
import { context, known } from '../../domain/rabbitmq/nodes.ts';
import { a, b, c, health, queue } from '../../domain/rabbitmq/views.ts';

/** The node `rabbit@c` is to be forgotten. */
interface Cluster extends Partial<Params> {
  /** By host. Default: a stopped member of the cluster. */
  readonly disks: Readonly<Record<string, Partial<Evidence>>>;
  /** What the running brokers report; null if they don't. */
  readonly view?: Partial<Health> | null;
  /** The hosts that `--limit` leaves. */
  readonly limit?: string;
}

/** @returns the warnings, and each host with its tasks */
async function decided({ disks, view = {}, limit, ...params }: Cluster): Promise<string> {
  const playHosts = Object.keys(disks).map((name): RoleHost<NoVars> => ({ ...known(name, name), vars: {} }));
  const hosts = playHosts.filter(({ name }) => limit?.includes(name) ?? true);
  const answerOf = (host: string, fact: unknown): Evidence | Health | undefined => {
    const [node, members] = [`rabbit@${host}`, [a, b, c]];
    const stopped = {
      node,
      unit: 'inactive',
      running: false,
      members,
      disc: members,
      lastSeen: members,
      forced: false,
    };
    if (fact === askEvidence) return { ...stopped, store: 'mnesia', ...disks[host] };
    return disks[host]?.running && view ? health({ node, up: [node], ...view }) : undefined;
  };
  const query = (async (asked, fact) =>
    new Map(asked.map(({ name }) => [name, answerOf(name, fact)]))) as StepContext<NoVars>['query'];
  const made = context(hosts, {}, { playHosts, query });
  const done: string[] = [];
  for (const step of rabbitForget({ node: c, ...params }).steps) {
    const layout = await step(made.context);
    for (const host of hosts) {
      const titles = (layout?.(host) ?? []).map(({ title, options: { on } }) =>
        on ? `save on ${on}` : title,
      );
      if (titles.length > 0) done.push(`${host.name}: ${titles.join(', ')}`);
    }
  }
  return [...made.warnings, ...done].join('\n');
}

describe('where and when rabbit-forget acts', () => {
  const up = { running: true };
  const without = { members: [a, b] };
  const [khepri, offline] = [{ store: 'khepri' }, { offline: true }] as const;
  const on = (host: string, saved = host) =>
    new RegExp(
      `^${host}: ${[...saved].map((each) => `save on ${each}, `).join('')}no .* member on rabbit@c, rabbit@c forgotten[^\n]*$`,
    );
  const only = (members: string[], exclusive = false) => ({ queues: [queue({ members, exclusive })] });

  const ACTS: readonly (readonly [string, Cluster, RegExp])[] = [
    ['does nothing for a node that nobody knows', { disks: { a: up, b: {} }, node: 'd' }, /^$/],
    [
      'acts on a running broker that still knows the node',
      { disks: { a: { ...up, ...without }, b: up } },
      on('b', 'ab'),
    ],
    ['finds a node that only a running broker knows', { disks: { a: { ...up, ...without } } }, on('a')],
    [
      'finds a node that only a queue knows',
      { disks: { a: { ...up, ...without } }, view: { ...without, ...only([c, a]) } },
      on('a'),
    ],
    ['acts within --limit', { disks: { a: up, b: up }, limit: 'b' }, on('b')],
    ['acts on a broker that does not report its health', { disks: { a: up }, view: null }, on('a')],
    [
      'takes a majority on Khepri',
      { disks: { a: { ...up, ...khepri }, b: { ...up, ...khepri }, c: khepri } },
      on('a', 'ab'),
    ],
    ['loses an exclusive queue', { disks: { a: up }, view: only([c], true) }, on('a')],
    [
      'does not mind the only copy of a queue on another node',
      { disks: { a: up }, view: only([a]) },
      on('a'),
    ],
    [
      'forgets offline on the other node that stopped last, and warns',
      { disks: { c: { lastSeen: [c] }, a: {}, b: { lastSeen: [b, c] } }, ...offline },
      /^queues that are only on rabbit@c are lost\nb: .*stopped.*, forget rabbit@c, offline$/,
    ],
    [
      'forgets offline on the node that the operator names as the newest',
      { disks: { a: { lastSeen: [b, c] }, b: { lastSeen: [a, c] } }, newest: 'b', ...offline },
      /\nb: .*offline$/,
    ],
    ['does not warn again', { disks: { a: without, b: {} }, ...offline }, /^a: /],
  ];
  for (const [title, cluster, expected] of ACTS)
    it(title, async () => assert.match(await decided(cluster), expected));

  const REFUSES: readonly (readonly [string, Cluster, RegExp])[] = [
    ['a node that only its own host sees running', { disks: { a: up, c: up }, view: null }, /rabbit@c runs/],
    ['the loss of a queue', { disks: { a: up }, view: only([c]) }, /would be lost/],
    ['to act without a running broker', { disks: { a: {} } }, /no node can forget it/],
    [
      'to act offline beside a running broker',
      { disks: { a: up }, ...offline },
      /can't be forgotten offline/,
    ],
    [
      'to act offline if the disks do not tell which node is the newest',
      { disks: { a: { lastSeen: [b, c] }, b: { lastSeen: [a, c] } }, ...offline },
      /must be the newest/,
    ],
    [
      'to act offline if one disk has Khepri',
      { disks: { a: {}, b: khepri }, node: 'c', ...offline },
      /^rabbit@c can't .*Khepri/,
    ],
  ];
  for (const [title, cluster, what] of REFUSES)
    it(`refuses ${title}`, () =>
      assert.rejects(decided(cluster), { name: PlayError.name, kind: 'failed', what }));

  it('refuses a play without another member', () =>
    assert.rejects(decided({ disks: { c: {} }, ...offline }), /no member other than rabbit@c/));
});
