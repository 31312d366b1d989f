import {
  action,
  block,
  flushHandlers,
  type Layout,
  PlayError,
  type StepContext,
  sh,
  type Task,
} from '../../../../lib/index.ts';
import { virtualAddresses } from '../../keepalived/instances.ts';
import { addressFact, awaitVips, failoverSeconds } from '../../keepalived/vip.ts';
import { askVrrpLines, routerIds } from '../../keepalived/vrrp-lines.ts';
import type { ServiceName } from '../../markers/proxy-backup.ts';
import { ALWAYS, failAfterRollback, failing, returnToService, rollingSequence } from '../sequence.ts';
import { backUp, discardBackup, restoreBackup } from './backup.ts';
import { isDue, type ProxyBefore, type ProxyChange, type ProxyTurn } from './change.ts';

interface Planned<V> extends ProxyBefore<V> {
  readonly turn: ProxyTurn;
  /** Whether it changes only after the other proxies have passed their tests. */
  readonly isLast: boolean;
}

/** Decides the order: proxies with a virtual IP change last. If every proxy has one, the first proxy serves as the test. */
export async function planRollout<V>(
  context: StepContext<V>,
  service: ServiceName,
  proxies: readonly ProxyBefore<V>[],
  change: ProxyChange<V>,
): Promise<Rollout<V>> {
  const held = await heldVips(context);
  const heldBy = ({ host }: ProxyBefore<V>) => held.get(host.name) ?? [];
  const due = proxies.filter(isDue);
  const active = due.filter((proxy) => heldBy(proxy).length > 0);
  const isAllAlike = due.length > 1 && (active.length === 0 || active.length === due.length);
  const last = isAllAlike && !change.isSimultaneous ? due.slice(1) : active;
  const planned = proxies.map((proxy) => ({
    ...proxy,
    turn: change.turnOf(proxy, heldBy(proxy)),
    isLast: last.includes(proxy),
  }));
  const all = [...held.values()].flat();
  return new Rollout(
    service,
    planned,
    change,
    all.filter((vip) => all.indexOf(vip) === all.lastIndexOf(vip)),
  );
}

/** The virtual IPs that each proxy has now, including the ones that have left the inventory. */
async function heldVips<V>({
  query,
  playHosts,
}: StepContext<V>): Promise<ReadonlyMap<string, readonly string[]>> {
  const [seen, configured] = await Promise.all([
    query(playHosts, addressFact),
    query(playHosts, askVrrpLines),
  ]);
  return new Map(
    [...seen].map(([host, addresses]) => {
      const vips = [...virtualAddresses(playHosts), ...routerIds(configured.get(host) ?? []).keys()];
      return [host, addresses.map(({ address }) => address).filter((address) => vips.includes(address))];
    }),
  );
}

/** A change of one service on all proxies, with one method for each step. If any proxy fails, all of them roll back. */
export class Rollout<V> {
  readonly #service: ServiceName;
  readonly #proxies: readonly Planned<V>[];
  readonly #change: ProxyChange<V>;
  /** The virtual IPs that had exactly one holder before the change. */
  readonly #vips: readonly string[];

  constructor(
    service: ServiceName,
    proxies: readonly Planned<V>[],
    change: ProxyChange<V>,
    vips: readonly string[],
  ) {
    this.#service = service;
    this.#proxies = proxies;
    this.#change = change;
    this.#vips = vips;
  }

  changeStandby({ check }: StepContext<V>): Layout<V> {
    return this.#layout((proxy) => (proxy.isLast ? [] : this.#turn(proxy, check)));
  }

  changeActive(context: StepContext<V>): Promise<Layout<V>> {
    const changed = this.#proxies
      .filter((proxy) => isDue(proxy) && !proxy.isLast && !proxy.isDrained)
      .map(({ host }) => host);
    return this.#continue(
      context,
      (proxy) => (proxy.isLast ? this.#turn(proxy, context.check) : []),
      () => (changed.length > 0 ? this.#change.observe?.(context, changed, this.#vips) : undefined),
    );
  }

  resume(context: StepContext<V>): Promise<Layout<V>> {
    return this.#continue(context, (proxy) => {
      const { resume = [] } = proxy.turn;
      return resume.length === 0
        ? []
        : returnToService({ resume, rollback: this.#rollback(proxy, context.check) });
    });
  }

  /** Watches the virtual IPs for as long as a failover takes, and then discards the backups. */
  commit(context: StepContext<V>): Promise<Layout<V>> {
    return this.#continue(
      context,
      (proxy) => (isDue(proxy) && !context.check ? [discardBackup(this.#service, proxy.host.name)] : []),
      () => awaitVips(context, this.#change.vips ?? this.#vips, failoverSeconds(context.playHosts)),
    );
  }

  #turn(proxy: Planned<V>, check: boolean): readonly Task[] {
    const { paths, drain = [], change = [], verify = [] } = proxy.turn;
    if (check) return [...drain, ...change];
    if (!isDue(proxy)) return [...drain, ...change, ...this.#testAfterStart(proxy)];
    const backup = backUp(this.#service, proxy.host.name, paths);
    return rollingSequence({
      drain: [backup, ...drain],
      change,
      verify,
      rollback: this.#rollback(proxy, check),
    });
  }

  /** A service that was stopped has no files that are known to work. If it fails its test, it stops again, so that it gets no clients. */
  #testAfterStart({ host, isRunning, isDrained, turn: { verify = [] } }: Planned<V>): readonly Task[] {
    if (isRunning || isDrained || verify.length === 0) return [];
    return returnToService({
      verify,
      rollback: [
        action({ title: `stop ${this.#service} again`, run: sh`systemctl stop ${this.#service}` }, ALWAYS),
        failAfterRollback(`${this.#service} stays stopped on ${host.name}, with the new configuration`),
      ],
    });
  }

  #rollback(proxy: Planned<V>, check: boolean): readonly Task[] {
    if (check || !isDue(proxy)) return [];
    const { name } = proxy.host;
    return [
      restoreBackup(this.#service, name, proxy.turn.activate),
      // A reload that has failed would stay pending for the next run.
      ...block({
        tasks: [flushHandlers(ALWAYS)],
        always: [failAfterRollback(`${name} keeps its previous configuration of ${this.#service}`)],
      }),
    ];
  }

  /** The next tasks, or the rollback if a proxy or the test has failed. */
  async #continue(
    context: StepContext<V>,
    tasksOf: (proxy: Planned<V>) => readonly Task[],
    test?: () => Promise<void> | undefined,
  ): Promise<Layout<V>> {
    try {
      this.#requireAll(context);
      if (!context.check) await test?.();
      return this.#layout(tasksOf);
    } catch (error) {
      if (!(error instanceof PlayError) || error.kind !== 'failed') throw error;
      const verify = [failing('check that all proxies work', () => error)];
      return this.#layout((proxy) =>
        returnToService({ verify, rollback: this.#rollback(proxy, context.check) }),
      );
    }
  }

  #requireAll({ hosts }: StepContext<V>): void {
    const failed = this.#proxies
      .map(({ host }) => host.name)
      .filter((name) => !hosts.some((host) => host.name === name));
    if (failed.length === 0) return;
    throw new PlayError({
      kind: 'failed',
      what: `the change of ${this.#service} failed on ${failed.join(', ')}`,
      next: `correct the error of ${failed.join(', ')}, and run this again`,
    });
  }

  #layout(tasksOf: (proxy: Planned<V>) => readonly Task[]): Layout<V> {
    return ({ name }) => this.#proxies.filter(({ host }) => host.name === name).flatMap(tasksOf);
  }
}
