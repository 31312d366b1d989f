import type { Recording } from '../../../host/session-options.ts';
import { notified } from '../../../model/handler.ts';
import { isReversible, isUnreported } from '../../../model/resources/reversible.ts';
import { checkingPipes } from '../../../model/user-pipes.ts';
import { projectName } from '../../../util/package-at.ts';
import { runRedactor, withoutSecrets } from '../../../util/secrets/redact.ts';
import type { RecordedStep } from '../recorded-step.ts';
import { type About, FORMAT, type StoredHandler, type StoredRun } from '../store/format.ts';
import { customStore } from '../store/location.ts';
import { type Entry, type EntryHandler, ownHandlers, type RecordedTask } from './entry.ts';
import { isRecordedFile } from './footprint.ts';
import { appendEntry, recordEntry } from './scripts.ts';

/** By the first word of the lines that the script after a change prints. */
const CAUSES: Readonly<Record<string, string>> = {
  secret: 'a task with secret: true keeps no copy',
  large: 'it exceeds the size limits of the records, or the disk is nearly full',
  unrecorded:
    'the records are too large, the disk is nearly full, or the user has no private directory for them',
};

/** The scripts that record the changes of a payload for `ts-play undo`. */
export function recordingOf(entry: Entry, step: RecordedStep, host: string): Recording {
  return {
    ...recordEntry(customStore(step.setting), runOf(step), entry, aboutOf(entry, host)),
    onNotice(notice) {
      const [, cause = '', path] = /^(\w+) ?(.*)/.exec(notice) ?? [];
      if (!CAUSES[cause] || hasSelfContainedRole(step.playbook)) return;
      step.warn(`undo will not be able to restore ${path || 'some changes'}: ${CAUSES[cause]}`);
    },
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
  return { before };
}

function hasSelfContainedRole({ plays }: RecordedStep['playbook']): boolean {
  return plays.some(({ roles }) => roles?.some((role) => role.selfContained));
}

function runOf(step: RecordedStep): StoredRun {
  const { lock, plays } = step.playbook;
  const { run: id, playbook, who, since } = step.author;
  const hasGates = plays.flatMap((play) => [play, ...(play.roles ?? [])]).some(({ gates }) => gates?.length);
  const guard = hasGates ? 'gates' : lock && `the lock ${lock.name}`;
  return {
    version: FORMAT,
    id,
    playbook: withoutSecrets(playbook),
    project: projectName(),
    who,
    since,
    guard,
    isOwnGuard: guard === undefined ? undefined : !hasSelfContainedRole(step.playbook),
    isRolling: isRolling(step) || undefined,
  };
}

/** Whether a play of the run changes its hosts in turns. */
export function isRolling({ playbook }: RecordedStep): boolean {
  return playbook.plays.some(({ serial, throttle }) => (serial ?? throttle) !== undefined);
}

function aboutOf(entry: Entry, host: string): About {
  const { tasks, values, handlers, repeats, checks, phase } = entry;
  const isCommand = tasks.some(({ task }) => isUnreported(task)) || undefined;
  const masked = secretsOf(entry);
  const incomplete = tasks.filter(({ isComplete }) => !isComplete);
  const isFileTask = ({ task }: RecordedTask) => isReversible(task) && task.resources?.some(isRecordedFile);
  const describe = ({ task }: RecordedTask) =>
    `"${withoutSecrets(task.title)}"${isUnreported(task) ? ': if it restarts or reloads a service, run it again' : ''}`;
  return {
    host,
    title: withoutSecrets(tasks[0]?.task.title ?? ''),
    count: tasks.length,
    tasks: tasks.map((each) => ({
      values: each.values.map(({ key }) => key),
      handlers: [
        ...ownHandlers(each),
        ...(each.assessment.notifies === false ? [] : notified(each.task)),
      ].map(({ name }) => name),
    })),
    values: values.map(({ key, name, read, restore }) => ({
      key,
      name,
      read: read.reveal(),
      restore: checkingPipes(restore).reveal(),
    })),
    handlers: handlers.map(stored),
    repeats: repeats.map((each) => stored({ ...each, isCommand })),
    ...(checks.length > 0 && { checks: checks.map(stored) }),
    phase,
    isConfirmed: tasks.some(({ task }) => task.confirmed),
    lost: incomplete.filter((each) => !isFileTask(each)).map(describe),
    unrecorded: incomplete.filter(isFileTask).map(describe),
    masked,
    hidesStates: tasks.some(({ apply }) => withoutSecrets(String(apply.script)).includes('***')),
  };
}

function stored(handler: EntryHandler): StoredHandler {
  return { ...handler, script: checkingPipes(handler.script).reveal() };
}

function secretsOf({ paths, values, handlers, repeats, checks }: Entry): readonly string[] {
  const scripts = [...handlers, ...repeats, ...checks].map(({ script }) => script);
  scripts.push(...values.flatMap(({ read, restore }) => [read, restore]));
  const found = new Set(scripts.flatMap(({ secrets }) => secrets.map((each) => each.reveal())));
  const names = [...values, ...handlers, ...repeats].map(({ name }) => name);
  const text = [...scripts, ...names, ...paths.map(({ path }) => path)].join('\n');
  // A script prints a secret without the shell's quoting.
  runRedactor().clean(`${text}\n${text.replaceAll("'\\''", "'")}`, (spelling) => found.add(spelling));
  return [...found];
}
