import { action, type Layout, lines, type StepContext, sh } from '../../../../lib/index.ts';
import { brokerWriter } from '../erlang/call.ts';
import { brokerReader } from '../erlang/reader.ts';
import { underLock } from '../node/commands.ts';
import { balancingMoves, imbalanceOf, type Leaders, type Move } from './plan.ts';

const askLeaders = brokerReader<[], Leaders>('leaders:read', {
  name: 'leaders of the queues',
  fresh: true,
})();
const moveAll = brokerWriter<[moves: readonly Move[]]>('leaders:move_all', { isPublic: true });

/** The task that moves leaders, for the first host. */
export async function balance<V>(context: StepContext<V>): Promise<Layout<V>> {
  const found = await leadersOf(context);
  const moves = found === undefined || missingIn(found).length > 0 ? [] : balancingMoves(found);
  // Check mode can't know where the restarts leave the leaders.
  const mayMove = context.check && found !== undefined && found.queues.length > 1;
  if (moves.length === 0 && !mayMove) return () => [];
  const task = action(
    {
      title: 'balance the queue leaders',
      run: moves.length === 0 ? sh`:` : lines(underLock, moveAll(moves)),
      changedWhen: () => true,
    },
    { timeLimit: 1800 },
  );
  return ({ name }) => (name === context.hosts[0]?.name ? [task] : []);
}

/** Whether a node leads no queue, and balancing would give it one. In check mode, one that has not joined yet may get one. */
export async function getsFirstLeader<V>(context: StepContext<V>, node: string): Promise<boolean> {
  const found = await leadersOf(context);
  if (found === undefined || found.queues.some(({ leader }) => leader === node)) return false;
  return found.members.includes(node) ? balancingMoves(found).some(({ to }) => to === node) : context.check;
}

/** Says why the leaders are not balanced. The cluster works all the same, so that is no failure. */
export async function warnOfImbalance<V>(context: StepContext<V>): Promise<void> {
  const why = reasonOf(await leadersOf(context));
  if (why !== undefined) context.warn(`the queue leaders are not balanced: ${why}`);
}

function reasonOf(found: Leaders | undefined): string | undefined {
  if (found === undefined) return 'the broker did not report them';
  const [counts, missing] = [imbalanceOf(found), missingIn(found)];
  if (missing.length > 0) return `${missing.join(', ')} is not in service`;
  return (
    counts &&
    `${counts}. A queue stays if it gets dead letters or has no synchronised replica on another broker, and a mirrored queue also stays if it is long or synchronises only by hand`
  );
}

async function leadersOf<V>({ hosts, query }: StepContext<V>): Promise<Leaders | undefined> {
  const [found] = (await query(hosts.slice(0, 1), askLeaders)).values();
  return found;
}

function missingIn({ members, serving }: Leaders): readonly string[] {
  return members.filter((node) => !serving.includes(node));
}
