import { randomBytes } from 'node:crypto';
import { type HostView, type Secret, secret, type Task } from '../../../lib/index.ts';
import { withClusterAddresses } from '../../domain/cluster-address/resolve.ts';
import { failedError } from '../../domain/errors.ts';
import { bracketed, clientAddress } from '../../domain/haproxy/names.ts';
import { brokerJob, type Job } from '../../domain/migration/move/job.ts';
import type { ClusterState } from '../../domain/migration/report/cluster-state.ts';
import { permission } from '../../domain/rabbitmq/entities/permission.ts';
import { user, userAbsent } from '../../domain/rabbitmq/entities/user.ts';
import { brokerReader } from '../../domain/rabbitmq/erlang/reader.ts';
import { canMove, fullAccess, imported, MOVER } from './definitions.ts';
import { CONTINUE_OR_BACK, type Context, handoff, type Reading, type Switch } from './stage.ts';

const password = handoff<Secret>('password of the shovels');

/** Each run has a new one, which is stored nowhere. */
async function passwordOf(context: Reading): Promise<Secret> {
  const value = await context.received(password, () => secret(randomBytes(24).toString('hex')));
  context.handOff(password, value);
  return value;
}

/** Lets shovels into the virtual hosts of a cluster. `impersonator` keeps the `user_id` of messages. */
export async function moverAdded(context: Reading, vhosts: readonly string[]): Promise<readonly Task[]> {
  const login = user({ name: MOVER, password: await passwordOf(context), tags: ['impersonator'] });
  return imported('the user of the shovels', [
    login,
    ...vhosts.map((name) => permission(fullAccess(MOVER, name))),
  ]);
}

export const moverRemoved = (): readonly Task[] =>
  imported('the user of the shovels absent', [userAbsent(MOVER)]);

const askPorts = brokerReader<[], readonly number[]>('switching:amqp_ports', { name: 'the AMQP port' });

/** The other cluster, as shovels reach it. */
interface Destination {
  /** The URIs of its nodes, never of a proxy, with the login and without a virtual host. */
  readonly bases: readonly string[];
  readonly secrets: readonly Secret[];
}

export async function destinationOf(context: Context, hosts: readonly HostView[]): Promise<Destination> {
  const [ports, login] = await Promise.all([context.query(hosts, askPorts()), passwordOf(context)]);
  const bases = (await withClusterAddresses(context, hosts)).flatMap((host) => {
    const [port] = ports.get(host.name) ?? [];
    return port === undefined
      ? []
      : `amqp://${MOVER}:${login.reveal()}@${bracketed(clientAddress(host))}:${port}`;
  });
  if (bases.length > 0 || context.check) return { bases, secrets: [login] };
  throw failedError(
    `the shovels can't reach ${hosts.map(({ name }) => name).join(', ')}: no broker there listens for AMQP without TLS`,
    { next: 'start the brokers, and leave their plain port open until the migration has ended' },
  );
}

/** The queues whose messages the shovels move. */
export const movable = ({ queues }: Pick<ClusterState, 'queues'>) =>
  queues.filter((each) => canMove(each) && each.type !== 'stream');

/**
 * Moves all messages to the queues of the same names, in their order, until all are empty. These tasks run on one node of the source,
 * which must have no clients. If they fail, each message is in the source, in the destination, or in both.
 * @param id names the move for its counts. Use the same one when a run continues.
 */
export function moveMessages(
  id: string,
  from: Pick<ClusterState, 'queues'>,
  { bases, secrets }: Destination,
  job: Pick<Job, 'title' | 'next'>,
): readonly Task[] {
  const queues = movable(from).map(({ vhost, name }) => [vhost, name]);
  return brokerJob({ ...job, start: 'switching:move', data: { id, bases, queues }, secrets });
}

/** Logs in as the shovels will, so that a firewall or a limit shows before any client is disconnected. */
export function linksTried({ bases, secrets }: Destination, vhosts: readonly string[]): readonly Task[] {
  return brokerJob({
    title: 'reach the new cluster from the old one',
    start: 'switching:try_links',
    data: [bases, vhosts],
    secrets,
    next: `let the old brokers reach the AMQP port of the new brokers, without the PROXY protocol; then ${CONTINUE_OR_BACK}`,
  });
}

const shovelsRemoved = { start: 'switching:stop_moves', next: CONTINUE_OR_BACK } as const;

/** Waits for the move that a killed run has left at work in this cluster. Stopping it would make duplicates, and lose its counts. */
export const earlierMoveEnded = () =>
  brokerJob({ ...shovelsRemoved, title: 'let the move of an earlier run end' });

/** Ends that move on this node. For a run that goes back. */
export const stopMoves = () =>
  brokerJob({ ...shovelsRemoved, title: 'stop moving messages', interrupts: true });

/** Gives each queue with messages the exchange that moved messages name, if an earlier release has deleted it after the move. */
export function inletsAdded(progress: Switch | undefined): readonly Task[] {
  // That release recorded no `strays`.
  if (progress?.details.heldAt === undefined || progress.details.strays !== undefined) return [];
  const title = 'declare the exchanges of moved messages';
  return brokerJob({ title, start: 'switching:add_inlets', next: CONTINUE_OR_BACK }, { ignoreFailure: true });
}
