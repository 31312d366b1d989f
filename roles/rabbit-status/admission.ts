import { few } from '../domain/few.ts';
import type { Named } from '../domain/rabbitmq/entities/entities.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { queueTitle } from '../domain/rabbitmq/health/health.ts';
import { type Problem, withStep } from './causes.ts';

/** For each scope of a limit: what has it, and where it is set. */
const SCOPES = {
  vhost: ['virtual hosts', 'the limits of rabbit_entities_vhosts'],
  user: ['users', 'the limits of rabbit_entities_users'],
  node: ['nodes', 'rabbit_config_settings'],
  files: ['nodes', 'rabbit_nofile'],
} as const;

interface Reached {
  readonly scope: keyof typeof SCOPES;
  readonly limit: string;
  readonly name: string;
}

/** Why a running broker would refuse a client or a message. A list is null if its query failed. */
export interface Admission {
  /** Ports whose listeners are suspended. */
  readonly suspended: readonly number[] | null;
  /** The watchdog has suspended them, because the broker has lost links to other brokers. */
  readonly isClosedByWatchdog?: boolean;
  /** Virtual hosts that don't run on this node. */
  readonly stopped: readonly string[] | null;
  /** Classic queues on this node whose process has ended. */
  readonly stoppedQueues?: readonly Named[] | null;
  /** Limits that allow no further connection, channel, queue or exchange. */
  readonly reached: readonly Reached[] | null;
  /** Full queues on this node that reject messages. */
  readonly rejecting: readonly Named[] | null;
}

/** Undefined when the broker does not answer. */
export const askAdmission = brokerReader<[], Admission>('admission:read', {
  name: 'whether the broker admits clients',
  fresh: true,
})();

/** One problem for each reason. @param answers by host */
export function refusals(answers: ReadonlyMap<string, Admission | undefined>): readonly Problem[] {
  const problems = [...answers].flatMap(([host, answer]) => {
    const { suspended = [], stopped = [], stoppedQueues = [], reached = [], rejecting = [] } = answer ?? {};
    return [
      (!suspended || !stopped || !stoppedQueues || !reached || !rejecting) &&
        withStep(
          `it is unknown whether the broker of ${host} admits clients, because a query failed`,
          'see its log',
        ),
      suspended?.length &&
        withStep(
          `the broker of ${host} has suspended port ${suspended.join(', ')}`,
          answer?.isClosedByWatchdog
            ? 'restore its links to the other brokers, and the watchdog reopens the ports'
            : 'rabbitmqctl resume_listeners',
        ),
      stopped?.length &&
        withStep(
          `virtual hosts are down on ${host}: ${few(stopped)}`,
          'rabbitmqctl restart_vhost -p NAME',
          '; ',
        ),
      stoppedQueues?.length && {
        text: `queues have stopped on ${host}, and accept no messages: ${few(stoppedQueues.map(queueTitle).sort())}`,
        next: `on ${host}, run: systemctl restart rabbitmq-server; the queues then recover their persistent messages`,
      },
    ].flatMap((problem): Problem | [] => (problem ? { ...problem, follows: [`link ${host}`] } : []));
  });
  const all = [...answers.values()];
  return [
    ...problems,
    ...limitProblems(all.flatMap((answer) => answer?.reached ?? [])),
    ...fullQueues(all.flatMap((answer) => answer?.rejecting ?? [])),
  ];
}

function limitProblems(reached: readonly Reached[]): readonly Problem[] {
  const kinds = new Map(reached.map((each) => [each.scope + each.limit, each]));
  return [...kinds.values()].map(({ scope, limit }) => {
    const names = reached
      .filter((each) => each.scope === scope && each.limit === limit)
      .map(({ name }) => name);
    const [holders, variable] = SCOPES[scope];
    return {
      text: `${holders} have reached their ${limit}: ${few([...new Set(names)].sort())}`,
      next: `let clients use less, or raise the ${limit} in ${variable} and run ts-play site.ts`,
    };
  });
}

function fullQueues(queues: readonly Named[]): readonly Problem[] {
  if (queues.length === 0) return [];
  return [
    {
      text: `queues are full and reject new messages: ${few(queues.map(queueTitle).sort())}`,
      next: 'let consumers catch up, or raise max-length or max-length-bytes in the policy or the arguments of these queues',
    },
  ];
}
