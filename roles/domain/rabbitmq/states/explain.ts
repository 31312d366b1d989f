import { BROKER_SERVICE } from '../node/commands.ts';
import { hostOfNode } from '../node/names.ts';
import type { Broker, BrokerState } from './state.ts';

export const START = 'run ts-play start-cluster.ts';
export const SITE = 'run ts-play site.ts';

/** A broker's state as a clause, and the next step. */
export interface Explanation {
  readonly text: string;
  readonly next: string;
}

/** The next step for a host that ts-play can't reach. */
export function reachAgain(host: string): string {
  return `start ${host} or restore SSH access; to replace a dead host, install a new one with the same name and run ts-play site.ts`;
}

/** The same words for gates and for status.ts. */
export function explain(
  host: string,
  { state, snapshot, missing = [], rivals = [], expiry }: Broker,
): Explanation {
  const broker = `the broker of ${host}`;
  if (expiry)
    return {
      text: `${broker} ${state === 'silent' ? "runs, but can't be queried" : "can't start"}, because ${expiry}`,
      next: `put a valid certificate in the files that the inventory names, and ${SITE}; keep the running brokers up until then, because they could not rejoin`,
    };
  const [nodes, hosts] = [missing.join(', '), missing.map(hostOfNode)];
  const network = `restore the network and open the ports 4369 and 25672 between ${host} and ${hosts.join(', ')}`;
  const forced =
    rivals.length > 0
      ? ''
      : `. Only if the brokers of ${hosts.join(', ')} are certainly down: ts-play start-cluster.ts --without ${hosts.join()}; if they run, all messages that ${host} then confirms are lost`;
  const undrain = `run ts-play undrain.ts --node ${host}`;
  const table: Readonly<Record<BrokerState, readonly [text: string, next: string]>> = {
    serving: [`${broker} is running`, 'stop it first'],
    alarmed: [
      `${snapshot?.node} has an alarm: ${snapshot?.live?.alarms?.join(', ')}`,
      `end the alarm as ts-play status.ts advises, or stop that broker with ts-play drain.ts --node ${host}`,
    ],
    drained: [`${host} is drained`, `${undrain} first`],
    maintenance: [`${broker} is in maintenance`, `on ${host}, run: rabbitmq-upgrade revive`],
    standalone: [
      `${broker} runs as a standalone node, without the cluster's data`,
      `mount the data disk of ${host} and restart its broker; if the data is gone, run ts-play site.ts to join it again`,
    ],
    minority: [
      `${broker} ${snapshot?.live?.pausedWith ? 'is paused, because it ' : ''}has no majority without ${nodes}`,
      START,
    ],
    disconnected: [`${broker} runs, but is not connected to ${nodes}`, network],
    stale: [
      `${broker} is on the stale side of a network partition${missing.length > 0 ? `, not connected to ${nodes}` : ''}, and may hold messages that the others lack`,
      `${missing.length > 0 ? `${network}; if the broker does not rejoin by itself, ` : ''}run ts-play start-cluster.ts --rejoin ${host}`,
    ],
    paused: [
      `${broker} is paused, because it can't reach ${nodes}`,
      `${network}, or start these hosts; the broker then resumes by itself${forced}`,
    ],
    isolated: [
      `${broker} is stopped, and would start without a majority, because it can't reach ${nodes}`,
      `${network}, or start these hosts; then ${START}${forced}`,
    ],
    booting: [
      `${broker} is starting`,
      `wait for the boot to end; if it takes minutes, see journalctl -u ${BROKER_SERVICE} and the broker's log`,
    ],
    stopped: [`${broker} is stopped`, START],
    unjoined: [`${broker} does not run, and is not a member of a cluster`, SITE],
    offline: [
      `${host} is drained, and its broker is stopped`,
      `correct the fault of that broker, then ${undrain}`,
    ],
    full: [
      `${broker} does not run, and its data disk is full: its alarm would block all publishers`,
      `free disk space on ${host} until it exceeds the broker's disk_free_limit, then ${snapshot?.isDrained ? undrain : START}`,
    ],
    forgotten: [
      `the cluster has forgotten the node of ${host}, which can't start until it joins again`,
      `run ts-play site.ts to join it again, or remove ${host} from the inventory`,
    ],
    silent: [
      `${host} does not answer`,
      `look at the load on ${host}; if its broker does not recover, run there: systemctl restart ${BROKER_SERVICE}`,
    ],
    unreachable: [`${host} does not answer`, reachAgain(host)],
  };
  const [text, next] = table[state];
  return { text, next };
}

/** The state and the next step as one sentence. */
export function sentenceOf(host: string, broker: Broker): string {
  const { text, next } = explain(host, broker);
  return `${text}: ${next}`;
}
