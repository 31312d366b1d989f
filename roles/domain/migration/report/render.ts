import { formatSize, type Report, sh } from '../../../../lib/index.ts';
import type { ClusterState } from './cluster-state.ts';
import type { Evaluation, Pause, Target, Verdict } from './model.ts';

const OUTCOMES = ['blocks', 'moves with a difference', 'stays classic', 'moves as it is'] as const;
const WIDTH = 110;

/** The report for people. It names every queue and client; those with the same remarks share one entry. */
export function reportOf(
  clusterState: ClusterState,
  target: Target,
  { verdicts, pauses }: Evaluation,
): Report {
  const count = (kind: Verdict['kind'], noun: string) => {
    const own = verdicts.filter((each) => each.kind === kind);
    const parts = OUTCOMES.flatMap((outcome) => {
      const { length } = own.filter((each) => each.outcome === outcome);
      return length > 0 ? `${outcome}: ${length}` : [];
    });
    return `${noun}: ${own.length}${parts.length > 0 ? ` (${parts.join(', ')})` : ''}`;
  };
  const free = target.disks.map(({ free, limit }) => Math.max(0, free - limit));
  const text = [
    ...OUTCOMES.flatMap((outcome) => section(outcome, verdicts)),
    count('queue', 'queues'),
    `${count('client', 'clients')}; clients that are not connected now are not checked`,
    `disk: ${free.length > 0 ? `${formatSize(Math.min(...free))} or more can be used on each node` : 'not known yet'}`,
    'messages that wait in a queue at the pause keep their routing key; consumers see the exchange ts-play.moved.QUEUE',
    ...pauses.map(pauseLine),
  ].join('\n');
  const { way, version } = target;
  return {
    title:
      way === 'in-place'
        ? `migration in place on ${version}`
        : `migration from ${clusterState.version} to ${version}`,
    text,
    data: { way, from: clusterState.version, to: version, verdicts, pauses },
  };
}

function pauseLine({ vhost, seconds, messages, bytes }: Pause): string {
  const whose = vhost === undefined ? '' : ` of the virtual host ${printable(vhost)}`;
  return `estimated pause${whose}: ${seconds} s, with a backlog of ${messages} messages (${formatSize(bytes)})`;
}

function section(outcome: Verdict['outcome'], verdicts: readonly Verdict[]): readonly string[] {
  const entries = new Map<string, string[]>();
  for (const { id, remarks, accepted } of verdicts.filter((each) => each.outcome === outcome)) {
    const lines = remarks.map(({ blocks, reason, remedy }) => {
      const mark = blocks ? (accepted ? 'accepted: ' : 'blocker: ') : '';
      return `\n    ${mark}${printable(reason)}\n      remedy: ${remedy}`;
    });
    const names = entries.get(lines.join('')) ?? [];
    names.push(printable(id));
    entries.set(lines.join(''), names);
  }
  if (entries.size === 0) return [];
  return [`${outcome}:`, ...[...entries].map(([remarks, names]) => `${wrapped(names)}${remarks}`)];
}

function wrapped(names: readonly string[]): string {
  const lines: string[] = [];
  for (const name of names) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + name.length < WIDTH) lines[lines.length - 1] = `${last}, ${name}`;
    else lines.push(`  ${name}`);
  }
  return lines.join(',\n');
}

/** Clients choose these names, and a terminal would obey their control characters. */
function printable(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, (found) => `\\x${found.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

/** Why the migration can't begin: one sentence for each blocker that is not accepted. */
export function blockersOf({ verdicts, unusedClassic }: Evaluation): readonly string[] {
  return [
    ...unusedClassic.map(
      (name) => `--classic ${name} names no queue, or several: use a name from the report`,
    ),
    ...verdicts
      .filter(({ outcome }) => outcome === 'blocks')
      .map(({ id, remarks }) => {
        const why = remarks
          .filter(({ blocks }) => blocks)
          .map(({ reason, remedy }) => `${reason}; ${remedy}`);
        return printable(`${id}: ${why.join('. Also, ')}. To continue anyway: ${sh`--accept ${id}`}`);
      }),
  ];
}
