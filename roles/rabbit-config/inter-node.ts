import { defineFact, line, sh, type Task } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import type { Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { keptLast } from './env-order.ts';
import { ENV, INTER_NODE, TLS } from './paths.ts';

const NAMES = ['SERVER_ADDITIONAL_ERL_ARGS', 'CTL_ERL_ARGS'];

/** Matches our line for a variable. Lines of an operator don't name our file. */
function ourLine(name: string): string {
  return `^(RABBITMQ_)?${name}=.*${INTER_NODE}`;
}

/** Whether our line in rabbitmq-env.conf turns on TLS between nodes. */
export const readEnv = defineFact({
  name: 'TLS between nodes',
  script: sh`if grep -Eq ${ourLine('SERVER_ADDITIONAL_ERL_ARGS')} ${ENV} 2>/dev/null; then echo yes; fi`,
  parse: ({ stdout }) => stdout === 'yes',
});

/**
 * The line that turns on TLS between nodes, for the broker or for its tools. It extends the options that an operator has set, with
 * or without the prefix, in this file or in the unit. The code path depends on the installed Erlang.
 */
export function envLine(name: string): string {
  const own = `-pa $(ls -d /usr/lib/erlang/lib/ssl-*/ebin | tail -n 1) -proto_dist inet_tls -ssl_dist_optfile ${INTER_NODE}`;
  return `RABBITMQ_${name}="\${RABBITMQ_${name}:-$${name}} ${own}"`;
}

/** The lines in rabbitmq-env.conf for TLS between nodes. */
export function envTasks(wanted: boolean): readonly Task[] {
  return NAMES.map((name) =>
    line({
      path: ENV,
      match: ourLine(name),
      ...(wanted ? { line: envLine(name) } : { state: 'absent' as const }),
    }),
  );
}

/** Keeps these lines after the lines of an operator. */
export function envOrder(): readonly Task[] {
  return NAMES.map((name) => keptLast(name, ourLine(name)));
}

/** Erlang's options for connections between nodes: each side verifies the other's certificate. */
export function interNodeOptions(versions: readonly string[]): string {
  const common = [
    `{cacertfile, "${TLS}/ca.pem"}`,
    `{certfile, "${TLS}/certificate.pem"}`,
    `{keyfile, "${TLS}/key.pem"}`,
    `{versions, [${versions.map((version) => `'${version}'`).join(', ')}]}`,
    '{verify, verify_peer}',
  ].join(', ');
  return `[{server, [${common}, {fail_if_no_peer_cert, true}]},\n {client, [${common}]}].\n`;
}

/**
 * Refuses to change TLS between nodes in a running cluster: nodes with and without TLS can't connect to each other.
 * @throws PlayError
 */
export function refuseMixture(
  host: string,
  node: Snapshot | undefined,
  hasIt: boolean,
  wanted: boolean,
): void {
  const others = (node?.live?.up ?? []).filter((name) => name !== node?.node);
  if (hasIt === wanted || others.length === 0) return;
  throw failedError(`TLS between nodes can't be turned ${wanted ? 'on' : 'off'} while the cluster runs`, {
    why: `a restarted node could not connect to the nodes that still run: ${others.join(', ')}`,
    next: 'stop all brokers of the cluster, run this again, and start them together',
    where: { host },
  });
}
