import type { HostSession } from '../../host/session.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import { withoutTemplates } from '../../inventory/vars/templates.ts';
import type { TaskRef } from '../../model/results/events.ts';
import { asPlayError } from '../../util/errors.ts';
import { DeferredSecret } from '../../util/secrets/deferred-secret.ts';
import { secretsIn } from '../../util/secrets/secret.ts';
import { eventError } from '../emit.ts';
import type { HostWork, WorkHost, WorkResult } from '../prepare/work.ts';
import { adviseBecome } from './hosts/permission.ts';
import type { PlayBatch } from './play-batch.ts';

/** Does ad hoc work on a host, which does not wait for the connections of other hosts. */
export async function doWork(work: HostWork, host: InventoryHost, batch: PlayBatch): Promise<void> {
  const { planned, hosts, shells, running } = batch;
  const { emit, ids, redactor } = running;
  const play = planned.name;
  const ref = { id: `${play}/${++ids.last}`, play, role: 'tasks', host: host.name, task: work.title };
  redactor.add(...secretsIn(withoutTemplates(host.vars)).filter((each) => !(each instanceof DeferredSecret)));
  let opening: Promise<HostSession> | undefined;
  const open = async () => {
    opening = shells.session(host);
    const opened = await opening;
    emit({ type: 'applying', ...ref });
    return opened;
  };
  try {
    if (!(await reportWork(work, { host, session: () => opening ?? open() }, ref, batch)))
      hosts.leave(host.name);
  } finally {
    // Frees the connection now: a run on many hosts would otherwise hold all of them until its end.
    await (await opening?.catch(() => undefined))?.close();
  }
}

/** @returns false if the work failed */
async function reportWork(
  work: HostWork,
  { host, session }: Pick<WorkHost, 'host' | 'session'>,
  ref: TaskRef,
  { running: { emit }, shells }: PlayBatch,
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
    ...(error && { error: eventError(shells.canBecome(host) ? adviseBecome(error, complaint) : error) }),
  });
  return status !== 'failed';
}
