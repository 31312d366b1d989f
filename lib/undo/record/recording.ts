import type { Recording } from '../../host/session-options.ts';
import { notified } from '../../model/handler.ts';
import { isUnreported } from '../../model/resources/reversible.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import type { RecordedStep } from '../engine.ts';
import { type About, FORMAT, type StoredHandler, type StoredRun } from '../store/format.ts';
import { customStore } from '../store/location.ts';
import type { Entry, EntryHandler } from './entry.ts';
import { hasSecret } from './footprint.ts';
import { appendEntry, recordAfter, recordBefore } from './scripts.ts';

/** The scripts that record the changes of a batch for `ts-play undo`. */
export function recordingOf(entry: Entry, step: RecordedStep, host: string): Recording {
  const [run, store] = [runOf(step), customStore(step.setting)];
  return {
    before: recordBefore(store, run, entry, aboutOf(entry, host)),
    after: entry.paths.length + entry.values.length > 0 ? recordAfter(store, run, entry) : undefined,
  };
}

/**
 * Records a command that may load the files that an unfinished run changed on a host. The current run may change nothing, and have
 * no records. The entry then joins the records of the unfinished run.
 */
export function continuationOf(entry: Entry, step: RecordedStep, host: string): Recording | undefined {
  const ids = new Set(step.unfinished.flatMap((place) => (place.host === host ? place.id : [])));
  if (ids.size === 0) return undefined;
  const before = appendEntry(
    customStore(step.setting),
    [step.author.run, ...ids],
    entry,
    aboutOf(entry, host),
  );
  return { before, after: undefined };
}

function runOf({ author, playbook: { lock, plays } }: RecordedStep): StoredRun {
  const { run: id, playbook, who, since } = author;
  const hasGates = plays.flatMap((play) => [play, ...(play.roles ?? [])]).some(({ gates }) => gates?.length);
  const guard = hasGates ? 'gates' : lock && `the lock ${lock.name}`;
  return {
    version: FORMAT,
    id,
    playbook: withoutSecrets(playbook),
    who,
    since,
    guard,
    isOwnGuard:
      guard === undefined ? undefined : !plays.some(({ roles }) => roles?.some((role) => role.selfContained)),
    isRolling: plays.some(({ serial, throttle }) => (serial ?? throttle) !== undefined) || undefined,
  };
}

function aboutOf({ tasks, values, handlers, repeats, phase }: Entry, host: string): About {
  const isCommand = tasks.some(({ task }) => isUnreported(task));
  const repeated = isCommand
    ? repeats.filter(({ script }) => !hasSecret(script)).map((each) => ({ ...each, isCommand }))
    : repeats;
  const lost = tasks.flatMap(({ task, isComplete }) => {
    if (!isUnreported(task)) return isComplete ? [] : `"${task.title}"`;
    return repeated.length > 0 ? [] : `"${task.title}": if it restarts or reloads a service, run it again`;
  });
  return {
    host: withoutSecrets(host),
    title: withoutSecrets(tasks[0]?.task.title ?? ''),
    count: tasks.length,
    tasks: tasks.map((each) => ({
      values: each.values.map(({ key }) => key),
      handlers: notified(each.task).map(({ name }) => withoutSecrets(name)),
      copyOf: each.copyOf && withoutSecrets(each.copyOf),
    })),
    values: values.map(({ key, name, read, restore, isSecret }) => ({
      key,
      name: withoutSecrets(name),
      ...(!isSecret && { read: read.reveal(), restore: restore.reveal() }),
    })),
    handlers: handlers.map(stored),
    repeats: repeated.map(stored),
    phase,
    isConfirmed: tasks.some(({ task }) => task.confirmed),
    lost: [...new Set(lost)].map(withoutSecrets),
  };
}

function stored({ name, script, marker, ...rest }: EntryHandler): StoredHandler {
  return {
    ...rest,
    name: withoutSecrets(name),
    script: hasSecret(script) ? undefined : script.reveal(),
    marker: hasSecret(name) ? undefined : marker,
  };
}
