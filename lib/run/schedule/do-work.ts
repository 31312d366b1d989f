import type { HostSession } from '../../host/session.ts';
import { withoutTemplates } from '../../inventory/vars/templates.ts';
import type { TaskRef } from '../../model/results/events.ts';
import { asPlayError, type PlayError } from '../../util/errors.ts';
import { DeferredSecret } from '../../util/secrets/deferred-secret.ts';
import { secretsIn } from '../../util/secrets/secret.ts';
import { eventError } from '../emit.ts';
import type { HostWork, WorkHost, WorkResult } from '../prepare/work.ts';
import { adviseBecome } from './hosts/permission.ts';
import type { Shells } from './hosts/shells.ts';
import type { PlayHosts } from './play-hosts.ts';
import type { Running } from './running.ts';

/**
 * The default for the maximum number of hosts in parallel. It is higher than for playbooks: an ad hoc command mostly
 * waits for the network.
 */
export const AD_HOC_FORKS = 100;

/** Does ad hoc work on all hosts. Each one begins as soon as it is connected. */
export async function doWork(
  work: HostWork,
  play: string,
  hosts: PlayHosts,
  shells: Shells,
  running: Running,
): Promise<void> {
  await hosts.connectAll(async (host) => {
    running.ids.last += 1;
    const ref = { id: `${play}/${running.ids.last}`, play, role: 'tasks', host: host.name, task: work.title };
    running.redactor.add(
      ...secretsIn(withoutTemplates(host.vars)).filter((each) => !(each instanceof DeferredSecret)),
    );
    let opening: Promise<HostSession> | undefined;
    const open = async () => {
      opening = shells.session(host);
      const opened = await opening;
      running.emit({ type: 'applying', ...ref });
      return opened;
    };
    try {
      const advise = (error: PlayError, output: string) =>
        shells.canBecome(host) ? adviseBecome(error, output) : error;
      const isOk = await reportWork(work, { host, session: () => opening ?? open() }, ref, running, advise);
      if (!isOk) hosts.leave(host.name);
    } finally {
      // Frees the connection now: a run on many hosts would otherwise hold all of them until its end.
      await opening?.then(
        (opened) => opened.close(),
        () => {},
      );
    }
  });
}

/** @returns false if the work failed */
async function reportWork(
  work: HostWork,
  { host, session }: Pick<WorkHost, 'host' | 'session'>,
  ref: TaskRef,
  { emit }: Running,
  advise: (error: PlayError, output: string) => PlayError,
): Promise<boolean> {
  const started = performance.now();
  /** The last line that the host printed to stderr. */
  let complaint = '';
  const print = (stream: 'stdout' | 'stderr', line: string) => {
    if (stream === 'stderr') complaint = line;
    emit({ type: 'output', stream, line, ...ref });
  };
  const { status, changes, code, error } = await work
    .run({ host, session, print })
    .catch((thrown: unknown): WorkResult => {
      const failure = asPlayError(thrown, 'failed', { host: host.name });
      if (failure.kind !== 'failed') throw failure;
      return { status: 'failed', error: failure };
    });
  emit({
    type: 'task',
    ...ref,
    status,
    changes: changes ?? [],
    durationMs: Math.round(performance.now() - started),
    ...(code === undefined ? {} : { code }),
    ...(error === undefined ? {} : { error: eventError(advise(error, complaint)) }),
  });
  return status !== 'failed';
}
