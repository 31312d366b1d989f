import { failedError } from '../../domain/errors.ts';
import { describeSplit, splitOf } from '../../domain/rabbitmq/membership/partition.ts';
import { isActive, type Live, type Snapshot } from '../../domain/rabbitmq/node/snapshot.ts';

/** The broker whose definitions are saved. */
export interface Source {
  readonly host: string;
  /** The members that don't run with it. */
  readonly missing: readonly string[];
}

/**
 * Chooses a running member that has all changes of the cluster.
 * @param nodes the brokers that answer, by host
 * @param among the hosts of this run
 * @throws PlayError `failed` if each of them may be on the stale side of a partition
 */
export function sourceOf(
  nodes: ReadonlyMap<string, Snapshot>,
  members: readonly string[],
  among: readonly string[],
): Source {
  const all = [...nodes.values()];
  const views = all.flatMap(({ live }) => (live?.running && members.includes(live.node) ? [live] : []));
  const missingFor = ({ up }: Live) => members.filter((node) => !up?.includes(node));
  const hasMajority = (view: Live) => missingFor(view).length < members.length / 2;
  const split = splitOf(views);

  const doubtOf = (view: Live): string | undefined => {
    if (split?.rival) return `a network partition has split the cluster into sides of the same size`;
    if (split?.stale.includes(view.node)) return describeSplit(split);
    // A broker that was frozen still believes in all others.
    if (views.some((other) => hasMajority(other) && missingFor(other).includes(view.node)))
      return `the majority has continued without ${view.node}`;
    if (hasMajority(view)) return undefined;
    const rivals = missingFor(view).filter((node) => {
      const other = all.find((each) => each.node === node);
      if (other?.live) return other.live.running;
      // Without an answer it may run. That matters only if such members can be a majority.
      return (other === undefined || isActive(other)) && missingFor(view).length > members.length / 2;
    });
    return rivals.length > 0
      ? `${view.node} is cut off from ${rivals.join(', ')}, which may be running`
      : undefined;
  };

  const candidates = among.flatMap((host) => {
    const view = views.find(({ node }) => node === nodes.get(host)?.node);
    return view ? [{ host, missing: missingFor(view), doubt: doubtOf(view) }] : [];
  });
  const source = candidates.find(({ doubt }) => doubt === undefined);
  if (source) return source;
  throw failedError(
    `the definitions of ${candidates.map(({ host }) => host).join(', ')} may be stale, so they are not saved`,
    {
      why: [...new Set(candidates.map(({ doubt }) => doubt))].join('\n'),
      next: 'run it without --limit, or repair the cluster: ts-play status.ts says how. To save the definitions anyway, run on that host: rabbitmqctl export_definitions FILE',
    },
  );
}
