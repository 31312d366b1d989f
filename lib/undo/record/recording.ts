import { randomBytes } from 'node:crypto';
import type { Recording } from '../../host/session-options.ts';
import { handlersOf, notified } from '../../model/handler.ts';
import { isUnreported } from '../../model/resources/reversible.ts';
import type { Sent } from '../../run/converge/outcome.ts';
import type { Running } from '../../run/schedule/running.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import type { About, Entry, StoredHandler, StoredRun } from '../store/format.ts';
import { FORMAT } from '../store/store.ts';
import { type Footprint, hasSecret } from './footprint.ts';
import { keepAfter, keepBefore } from './scripts.ts';

/** One entry for the changes of a batch. */
export function entryOf(things: readonly Footprint[]): Entry {
  return {
    name: randomBytes(6).toString('hex'),
    paths: things.flatMap(({ paths }) => paths),
    values: things.flatMap(({ values }) => values),
  };
}

/** The scripts that record the changes of a batch for `ts-play undo`. @param things by the index of the change */
export function recordingOf(
  sent: readonly Sent[],
  things: readonly Footprint[],
  running: Running,
  store: string | undefined,
): Recording {
  const entry = entryOf(things);
  const run = runOf(running);
  const hasThings = entry.paths.length + entry.values.length > 0;
  return {
    before: keepBefore(store, run, entry, aboutOf(sent, things)),
    after: hasThings ? keepAfter(store, run, entry) : undefined,
  };
}

function runOf({ author, playbook: { lock, plays } }: Running): StoredRun {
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

function aboutOf(sent: readonly Sent[], things: readonly Footprint[]): About {
  const lost = sent.flatMap(({ task }, i) => {
    if (isUnreported(task)) return `"${task.title}": if it restarts or reloads a service, run it again`;
    return things[i]?.isComplete ? [] : `"${task.title}"`;
  });
  const repeats = sent.flatMap(({ task: { options } }, i): readonly StoredHandler[] => {
    const { name, script } = things[i]?.repeat ?? {};
    if (name === undefined || script === undefined) return [];
    if (script.secrets.length === 0 && !hasSecret(`${name}\n${script}`))
      return [
        { name, script: script.reveal(), timeLimit: options.timeLimit, oneAtATime: options.oneAtATime },
      ];
    lost.push(`"${name}": it has a secret, so run it yourself`);
    return [];
  });
  const values = things
    .flatMap((each) => each.values)
    .flatMap(({ key, name, read, restore, isSecret }) => {
      if (!isSecret)
        return { key, name: withoutSecrets(name), read: read.reveal(), restore: restore.reveal() };
      lost.push(`${name}: it has a secret`);
      return [];
    });
  const handlers = new Map<string, StoredHandler>();
  for (const { name, script, afterUndo = script, timeLimit, oneAtATime } of handlersOf(
    sent.map(({ task }) => task),
  )) {
    if (afterUndo.secrets.length > 0 || hasSecret(`${name}\n${afterUndo}`))
      lost.push(`the handler "${name}": it has a secret, so run it yourself`);
    else if (!handlers.has(name)) {
      const own = things.filter(
        (_, i) => sent[i] && notified(sent[i].task).some((each) => each.name === name),
      );
      handlers.set(name, { name, script: afterUndo.reveal(), timeLimit, oneAtATime, things: namesOf(own) });
    }
  }
  const tasks = things.map(({ paths }) => paths.map(({ path }) => path));
  return {
    title: withoutSecrets(sent[0]?.task.title ?? ''),
    count: sent.length,
    values,
    handlers: [...handlers.values()],
    ...(repeats.length > 0 && { repeats }),
    ...(handlers.size > 0 && { things: namesOf(things) }),
    ...(tasks.length > 1 && tasks.some((paths) => paths.length > 1) && { tasks }),
    lost: [...new Set(lost)].map(withoutSecrets),
  };
}

function namesOf(things: readonly Footprint[]): readonly string[] {
  return things.flatMap(({ paths, values }) => [
    ...paths.map(({ path }) => path),
    ...values.map(({ name }) => withoutSecrets(name)),
  ]);
}
