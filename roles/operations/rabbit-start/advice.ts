import type { PlayError } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import type { Blocked } from '../../domain/rabbitmq/boot/blocked.ts';
import { canForce, forcedStart, reasonToWait } from '../../domain/rabbitmq/boot/waiting.ts';
import { BROKER_HOME, BROKER_SERVICE, BROKER_USER } from '../../domain/rabbitmq/node/commands.ts';

/** A command line to run as root. It runs the tool as the broker's user, without the distribution's wrapper. */
export function byHand(command: string): string {
  return `runuser -u ${BROKER_USER} -- env HOME=${BROKER_HOME} /usr/lib/rabbitmq/bin/${command}`;
}

/** The error for a missing node, with commands that a person can run. None of them is run automatically. */
export function blockedError(blocked: Blocked): PlayError {
  const { lost, host, store } = blocked;
  const names = lost.join(', ');
  const bring =
    store === 'khepri' && lost.length > 1
      ? `start as many of ${names} as a majority needs, and run this again`
      : `start ${names} and run this again`;
  return failedError(`the cluster can't start without ${names}`, {
    why: reasonToWait(blocked),
    next: [bring, ...(store === 'khepri' ? khepri(host) : canForce(blocked) ? mnesia(blocked) : [])].join(
      '\n',
    ),
  });
}

function mnesia(blocked: Blocked): readonly string[] {
  const { lost, candidates } = blocked;
  const host = candidates ? 'HOST' : blocked.host;
  return [
    `if it will come back later: ${forcedStart(blocked)}`,
    'if it is lost permanently, with the data that only it had:',
    ...lost.flatMap((node) => [
      `  ts-play forget-node.ts -i INVENTORY -e node=${node} -e offline=true${candidates ? ' --newest HOST' : ''}`,
      `  or manually, as root on ${host}, with its broker stopped:`,
      `    systemctl stop ${BROKER_SERVICE}`,
      `    ${byHand(`rabbitmqctl forget_cluster_node --offline ${node}`)}`,
    ]),
  ];
}

function khepri(host: string): readonly string[] {
  return [
    `if that is impossible, and you accept losing the data that only the lost nodes had: as root on ${host}, which becomes a single-node cluster that the others join again:`,
    `    systemctl start --no-block ${BROKER_SERVICE}`,
    `    ${byHand('rabbitmqctl force_standalone_khepri_boot')}`,
    '  if the lost nodes come back together, they may form a second cluster: site.ts then changes nothing until you decide which one to keep',
  ];
}
