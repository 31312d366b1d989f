import { type Fact, type HostView, type StepContext, type Task, until } from '../../../../lib/index.ts';
import { loginOf } from '../../client-test/tours.ts';
import { askVisits, type Visits } from '../../client-test/visits.ts';
import { byHost } from '../../per-host.ts';
import type { Answer } from '../../rabbitmq/erlang/reader.ts';

type Logins = Fact<Answer<Visits | null>>;

/** For each broker at which a login works now, by host: a task that waits until it works again after a restart. */
export function keptLogins(
  { query }: Pick<StepContext<unknown>, 'query'>,
  hosts: readonly HostView[],
): Promise<ReadonlyMap<string, Task>> {
  return byHost(hosts, async (host) => {
    const login = loginOf(host);
    if (typeof login !== 'object') return undefined;
    const logins = askVisits({ fronts: [], withOwn: true, certificates: [], ...login });
    const before = (await query([host], logins)).get(host.name)?.value;
    const works = amqpOf(before).some(({ isLoggedIn }) => isLoggedIn);
    return works ? logsIn(host.name, login.user, logins) : undefined;
  });
}

function logsIn(host: string, user: string, logins: Logins): Task {
  return until({
    that: `${user} can still log in at ${host}`,
    probe: logins.script,
    holds: (reply) => verdictOf(logins.parse(reply).value),
    within: 15,
    next: 'check the settings for authentication, and enable their plugins in an earlier run. If that user is meant to be kept out, set rabbit_clients_user and rabbit_clients_password, or rabbit_clients_login: false',
  });
}

function verdictOf(after: Visits | null | undefined): true | string {
  if (!after) return 'the broker does not answer';
  if (after.obstacle === 'backends') return "auth_backends no longer has the broker's own users";
  const closed = after.visits.find(({ failure }) => failure?.stage === 'listener');
  if (closed) return `the broker could not open port ${closed.port}: another program may use it`;
  const visits = amqpOf(after);
  // A port with TLS may want a certificate of the client, which the check does not have.
  const isOpen = visits.some(
    ({ isLoggedIn, failure, chain }) =>
      isLoggedIn || (failure === null && (chain.length > 0 || after.obstacle === 'loopback')),
  );
  return (
    isOpen ||
    (visits.find(({ failure }) => failure)?.failure?.why ?? 'no port offers a login with a password')
  );
}

function amqpOf(answer: Visits | null | undefined): Visits['visits'] {
  return answer?.visits.filter(({ protocol }) => protocol === 'amqp') ?? [];
}
