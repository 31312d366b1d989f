// Each block has a directory with two files for each resource: `ID` has a line of JSON, and `ID.created` exists if the block has
// created the resource. It also has the block's origins. The directory is outside /var/lib/ts-play, so that `undo` restores the records with the resources.

import { defineTask } from '../../model/define-task.ts';
import type { Fact } from '../../model/fact.ts';
import { handlerTasks } from '../../model/flow/task-handler.ts';
import { notified } from '../../model/handler.ts';
import { RECORDS_UPDATE } from '../../model/results/events.ts';
import { storedOptions } from '../../model/stored-handler.ts';
import type { Task } from '../../model/task.ts';
import { checkingPipes } from '../../model/user-pipes.ts';
import { portions } from '../../tasks/files/support/joint-paths.ts';
import { fetchedResource } from '../../tasks/support/path-resource.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { lines, Script, sh } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import { hashName, type Item } from './items.ts';
import { ORIGIN, setRecords } from './location.ts';
import { filesIn, isRecordFile, type PrunedRecord, parseRecords, type RecordFiles } from './record.ts';

export const CREATED = '.created';

export interface Records {
  readonly directory: string;
  readonly files: RecordFiles;
}

/** The second search finds empty files, such as a power failure leaves. */
export function recordsFact(): Fact<Records> {
  return {
    name: 'records of pruned blocks',
    isPrivate: true,
    script: sh`${setRecords}
echo "$records"
[ ! -e "$records" ] || { cd "$records" && { grep -ra '' . || [ $? = 1 ]; } && find . -type f -size 0 | sed 's/$/:/'; } || exit`,
    parse({ code, stdout, stderr }) {
      const [directory = ''] = stdout.split('\n');
      if (code !== 0) throw new Error(`can't read the records in ${directory}: ${stderr}`);
      return { directory, files: filesIn(stdout) };
    },
  };
}

/**
 * @param listed the files of the block's tasks, which replace an empty record
 * @throws Error if `parseRecords` has omitted a record of the block
 */
export function requireIntact(
  block: string,
  { directory, files }: Records,
  records: ReadonlyMap<string, PrunedRecord>,
  listed: ReadonlySet<string>,
): void {
  for (const [file, text] of files) {
    if (text === undefined || !file.startsWith(`${block}/`) || !isRecordFile(file) || records.has(file))
      continue;
    if (text === '' && listed.has(file)) continue;
    throw new Error(
      `${directory}/${file} is damaged or from a newer ts-play: upgrade ts-play, or delete the file. Its resource then stays, even if it has left the list`,
    );
  }
}

export function recordFile(block: string, { host, names }: Pick<PrunedRecord, 'host' | 'names'>): string {
  return `${block}/${sha256Of(`${host}\n${names[0]}`, 16)}`;
}

/** Writes before it removes, so that an interruption loses no resource. */
export function writeRecords(files: RecordFiles, afterwards?: Script): Script {
  const writes = [...files].map(([file, text]) => {
    if (text === undefined) return undefined;
    // Only the existence of this file counts, so it needs no rename.
    if (file.endsWith(CREATED)) return sh`put "$records"/${file} ${text}`;
    return sh`replace "$records"/${file} ${JSON.parse(text).hasSecrets ? new Secret(text) : text}`;
  });
  const removed = [...files].flatMap(([file, text]) => (text === undefined ? file : []));
  const removals = portions(removed).map(
    (some) => sh`[ ! -d "$records" ] || (cd "$records" && rm -f -- ${some})`,
  );
  return sh`(
umask 077
${setRecords}
put() { printf '%s\n' "$2" 2>/dev/null >"$1" || { mkdir -p -- "\${1%/*}" && printf '%s\n' "$2" | cat >"$1"; }; }
replace() { put "$1.new" "$2" && mv -- "$1.new" "$1"; }
${lines(...writes, ...removals, afterwards)}
)`;
}

/** @param isChange false if only origins differ */
export const updateRecordsTask = ({ directory, files }: Records, isChange: boolean): Task =>
  defineTask<object, Records>({
    name: 'pruned records',
    title: () => RECORDS_UPDATE,
    logStyle: { isAuxiliary: true },
    judge: () => (isChange ? undefined : { hasChanged: false }),
    undo: () => ({ files: [...files.keys()].map((file) => fetchedResource(`${directory}/${file}`, 'file')) }),
    fact: recordsFact,
    diff: (now) =>
      [...files].some(([file, text]) => now.files.get(file) !== text) ? [{ what: 'records' }] : [],
    apply: () => writeRecords(files),
  })({});

export function recordOf(
  task: Task,
  { names, label, type, want }: Item,
  place: Pick<PrunedRecord, 'host' | 'order' | 'source'>,
): PrunedRecord {
  let hasSecrets = want['secret'] === true;
  const open = (value: string | Script | Secret) => {
    const text =
      typeof value === 'string' ? value : (value instanceof Script ? checkingPipes(value) : value).reveal();
    hasSecrets ||= value instanceof Script ? value.secrets.length > 0 : typeof value === 'object';
    hasSecrets ||= withoutSecrets(text) !== text && (type === 'line' || value instanceof Script);
    return text;
  };
  const handlers = notified(task).map((handler) => {
    // The script for a rollback does not start a unit that is gone.
    const { name, script, afterUndo = script } = handler;
    return {
      name,
      ...storedOptions(handler, Boolean),
      ...(!handlerTasks(handler) && { script: open(afterUndo) }),
    };
  });
  const args = Object.entries(want).map(([key, value]) => [
    key,
    typeof value === 'string' || value instanceof Script || value instanceof Secret ? open(value) : value,
  ]);
  return {
    version: want['alwaysLocks'] ? 3 : type === 'member' ? 2 : 1,
    ...place,
    names,
    label,
    type,
    want: Object.fromEntries(args),
    as: task.options.as,
    handlers,
    hasSecrets,
  };
}

/** The path of a block's origin for an inventory host. It names the block's playbook, which then notices if it loses the block. */
export function originFile(block: string, host: string): string {
  return `${block}/${ORIGIN}${hashName(host)}`;
}

/** The block's origins for hosts that have no record in it. */
export function staleOrigins(block: string, files: RecordFiles): readonly string[] {
  const own = new Map([...files].filter(([file]) => file.startsWith(`${block}/`)));
  const needed = new Set([...parseRecords(own).values()].map(({ host }) => originFile(block, host)));
  return [...own.keys()].filter((file) => file.includes(`/${ORIGIN}`) && !needed.has(file));
}
