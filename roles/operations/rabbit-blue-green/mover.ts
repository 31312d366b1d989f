import { randomBytes } from 'node:crypto';
import {
  defineFact,
  defineHandoff,
  type HostView,
  PlayError,
  type Secret,
  secret,
  type Task,
} from '../../../lib/index.ts';
import { clientAddress } from '../../domain/haproxy/client-address.ts';
import { bracketed } from '../../domain/haproxy/names.ts';
import { brokerJob } from '../../domain/migration/move/job.ts';
import type { Destination } from '../../domain/migration/move/messages.ts';
import { SHOVEL_PROGRAM } from '../../domain/migration/move/shovel-program.ts';
import type { Survey } from '../../domain/migration/report/survey.ts';
import { permission } from '../../domain/rabbitmq/entities/permission.ts';
import { user, userAbsent } from '../../domain/rabbitmq/entities/user.ts';
import { erlangProbe, parseAnswer } from '../../domain/rabbitmq/erlang/ask-erlang.ts';
import { canMove, fullAccess, imported, MOVER } from './definitions.ts';
import { CONTINUE_OR_BACK, type Context, type Reading } from './stage.ts';

const password = defineHandoff<Secret>({
  name: 'password of the shovels',
  from: 'blue-green.ts',
  scope: 'run',
});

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

const askPort = defineFact<number | undefined>({
  name: 'the AMQP port',
  ...erlangProbe(
    'J = [element(6, L) || L <- try rabbit_networking:node_listeners(node()) catch _:_ -> [] end, element(3, L) =:= amqp],',
  ),
  parse: (reply) => parseAnswer<readonly number[]>(reply)?.[0],
});

/** The brokers of a group, as the shovels of the other cluster reach them. */
export async function destinationOf(context: Context, hosts: readonly HostView[]): Promise<Destination> {
  const ports = await context.query(hosts, askPort);
  const addresses = hosts.flatMap((host) => {
    const port = ports.get(host.name);
    return port === undefined ? [] : `${bracketed(clientAddress(host))}:${port}`;
  });
  if (addresses.length > 0 || context.check)
    return { addresses, user: MOVER, password: await passwordOf(context) };
  throw new PlayError({
    kind: 'failed',
    what: `the shovels can't reach ${hosts.map(({ name }) => name).join(', ')}: no broker there listens for AMQP without TLS`,
    next: 'start the brokers, and leave their plain port open until the migration has ended',
  });
}

/** The queues whose messages the shovels move. */
export const movable = ({ queues }: Survey) =>
  queues.filter((each) => canMove(each) && each.type !== 'stream');

/** Logs in as the shovels will, so that a firewall or a limit shows before any client is disconnected. */
export function linksTried(to: Destination, vhosts: readonly string[]): readonly Task[] {
  const bases = to.addresses.map((address) => `amqp://${to.user}:${to.password.reveal()}@${address}`);
  return brokerJob({
    title: 'reach the new cluster from the old one',
    program: `${SHOVEL_PROGRAM},
Run = fun([Bases, Vhosts]) ->
  Try = fun({Base, V}) -> {Connection, _} = Connect(Uris([{Base, <<>>}], V), V), unlink(Connection), amqp_connection:close(Connection) end,
  Each(Try, lists:usort([{Base, hd(Vhosts)} || Base <- Bases] ++ [{hd(Bases), V} || V <- Vhosts]))
end`,
    data: [bases, vhosts],
    secrets: [to.password],
    next: `let the old brokers reach the AMQP port of the new ones, without the PROXY protocol; then ${CONTINUE_OR_BACK}`,
  });
}

/** Waits for the move that a killed run has left at work in this cluster. Stopping it would make duplicates, and lose its counts. */
export function earlierMoveEnded(): readonly Task[] {
  const program = `${SHOVEL_PROGRAM},\nRun = fun(_) -> StopShovels() end`;
  return brokerJob({
    title: 'let the move of an earlier run end',
    program,
    data: null,
    next: CONTINUE_OR_BACK,
  });
}
