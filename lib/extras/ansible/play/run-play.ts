import { onAbort } from '../../../util/abort.ts';
import { versionWarning } from '../installation.ts';
import type { ExternalJob } from '../run/jobs.ts';
import type { PlayMessage } from './messages.ts';
import type { Progress } from './progress.ts';
import type { AnsibleSession, PlayOrder, Stop } from './session.ts';
import { Transport } from './transport.ts';

interface PlayRun {
  readonly job: ExternalJob;
  readonly progress: Progress;
  readonly order: PlayOrder;
  /** Gets the hosts that the play matches. @returns those that must not run it */
  exclude(hosts: readonly string[]): Promise<readonly string[]>;
  /** Called for a host that has become unreachable. @returns the play's new `max_fail_percentage`, if it has one */
  onUnreachable?(): number | undefined;
  /** Called for `meta: end_host`, `end_batch` and `end_play` in a role. Null stands for the whole batch. */
  onLeave?(hosts: readonly string[] | null, endsPlay: boolean): void;
}

/** Runs one play of a playbook or of roles over the run's connections, and reports its tasks. @returns also Ansible's error output */
export async function runPlay(
  session: AnsibleSession,
  run: PlayRun,
): Promise<Stop & { readonly errors: string }> {
  const { job, progress, order } = run;
  const untested = versionWarning();
  if (untested) job.warn(untested);
  const transport = new Transport(job, progress);
  const restarts = new Map<string, () => void>();
  const answer = async (message: PlayMessage, gone: AbortSignal): Promise<object> => {
    switch (message.type) {
      case 'hosts':
        return { excluded: await run.exclude(message.hosts) };
      case 'task':
        progress.begin(message);
        return {};
      case 'result': {
        restarts.get(message.host)?.();
        const isLost = message.status === 'unreachable';
        await progress.end(
          message,
          isLost ? transport.errorIn(JSON.stringify(message.result), message.host) : undefined,
        );
        return isLost ? { maxFailPercentage: run.onUnreachable?.() } : {};
      }
      case 'leave':
        run.onLeave?.(message.hosts, message.endsPlay);
        return {};
      case 'restart':
        // Each item of a loop sends this message.
        restarts.get(message.host)?.();
        restarts.set(message.host, job.expectRestart(message.target));
        return {};
      case 'login':
        return transport.logIn(message, gone);
      case 'reset':
        job.resetConnection(message.host);
        return {};
      case 'batch':
        for (const [host, names] of Object.entries(message.pending)) job.pendingHandlers.set(host, names);
        for (const [host, settings] of Object.entries(message.settings ?? {}))
          job.noteSettings(host, settings);
        await job.verifyLogins(message.logins, message.allowed);
        return { pending: Object.fromEntries(job.pendingHandlers) };
      default:
        return transport.carry(message, gone);
    }
  };
  const release = onAbort([job.signal], () => void session.close());
  const stop = await session.play(order, answer).finally(release);
  for (const end of restarts.values()) end();
  for (const [host, names] of job.check ? [] : job.pendingHandlers) {
    const text = `notified handlers did not run, and only resume runs them: "${names.join('", "')}"`;
    if (names.length > 0 && (stop.type === 'exit' || stop.failed?.includes(host))) job.warn(text, host);
  }
  job.signal?.throwIfAborted();
  const { warnings, errors } = session.takeOutput();
  for (const text of warnings) job.warn(text);
  return { ...stop, errors };
}
