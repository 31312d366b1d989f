import { action, check, lines, sh, type Task, until } from '../../../../lib/index.ts';
import { askReach, type Link, linkTitle } from '../../haproxy/facts/reach.ts';
import { startUnit } from '../../rabbitmq/boot/boot.ts';
import { restartScript } from '../../rabbitmq/boot/restarted.ts';
import { writer } from '../../rabbitmq/erlang/writer.ts';
import { askHealth, type Health } from '../../rabbitmq/health/health.ts';
import { BROKER_SERVICE, underLock } from '../../rabbitmq/node/commands.ts';
import { askKept, restorePrevious, unreadTakenBack } from '../../rabbitmq/rollback/previous-settings.ts';
import { failAfterRollback } from '../sequence.ts';

/** systemd refuses to start a unit that has failed too often. */
const forgetFailures = sh`systemctl reset-failed ${BROKER_SERVICE} 2>/dev/null || :`;

/**
 * Starts the broker with its previous settings again, and fails its host. The other brokers get their previous files back, so that no
 * crash or reboot gives them the settings that have failed.
 * @param others the brokers that would be next
 * @param resume the tasks that return the broker to service
 */
export function settingsRollback(
  host: string,
  others: readonly string[],
  resume: readonly Task[],
): readonly Task[] {
  return [
    ...others.map((on) => unreadTakenBack({ host: on }, { on, ignoreFailure: true })),
    check({
      that: `${host} has a copy of its previous settings`,
      probe: askKept,
      holds: ({ stdout }) =>
        stdout.includes('kept') ||
        `${host} does not serve clients after its restart, and ts-play has not changed its files since its previous start`,
      next: `correct the error that the previous task reports, in /etc/rabbitmq on ${host}, and run this again`,
    }),
    action(
      {
        title: `start ${host} with its previous settings`,
        run: restartScript(lines(restorePrevious, forgetFailures)),
      },
      { timeLimit: 900 },
    ),
    ...resume,
    failAfterRollback(`${host} runs with its previous settings again, and no further broker was restarted`),
  ];
}

/** For a broker that has not booted since an interrupted run restarted it. Its files may be right by now. */
export function startedAgain(host: string): Task {
  const run = lines(underLock, forgetFailures, startUnit, writer.awaitStartup(300));
  return action({ title: `start ${host}`, run }, { timeLimit: 900 });
}

/** Waits until a broker answers a client that a proxy would pass on in this way. */
export function answers(host: string, on: string, link: Link): Task {
  const { script: probe, parse } = askReach([link]);
  return until(
    {
      that: `${host} answers ${on} on ${linkTitle(link)}`,
      probe,
      holds: (reply) => parse(reply)[0] ?? true,
      within: 15,
      next: `check the listeners of ${host}, its haproxy_backend_address and its firewall`,
    },
    { on },
  );
}

/** The alarms that a broker has itself, as in `disk`. */
export function ownAlarms(view: Health | undefined): readonly string[] {
  return view?.alarms.flatMap(({ what, node }) => (node === view.node ? what : [])) ?? [];
}

/** An alarm of one broker blocks the publishers of the whole cluster. */
export function withoutAlarm(host: string): Task {
  return until({
    that: `${host} has no alarm`,
    probe: askHealth.script,
    holds(reply) {
      const view = askHealth.parse(reply);
      if (!view || view.unknown?.includes('alarms')) return 'its alarms are unknown: the query failed';
      const alarms = ownAlarms(view);
      return alarms.length === 0 || `its alarm blocks all publishers: ${alarms.join(', ')}`;
    },
    within: 15,
    next: 'check the limits for memory and disk in its settings',
  });
}
