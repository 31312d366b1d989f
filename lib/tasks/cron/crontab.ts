import { linesOf, mapLines, spliced, withOnly } from '../edits/edit.ts';

/** The comment above a job. It is Ansible's, so that both tools find the same job. */
const MARKER = '#Ansible: ';
/** A job, also a disabled one: its schedule and the rest. */
const JOB = /^\s*#?\s*(@\w+|-?[\d*~]\S*(?:\s+[\d*~]\S*){2}(?:\s+\S+){2})\s+(\S.*?)\s*$/;

/** What a task says about its job. */
export interface Job {
  readonly name: string;
  /** Its line; for a removal only if the task has a schedule and a command. */
  readonly line: string | undefined;
  readonly isAbsent: boolean;
}

/** Returns the table with this line below the job's marker, or without both. An equal line that has no marker gets it. */
export function withJob(text: string, job: Job): string {
  const all = linesOf(text);
  const marker = MARKER + job.name;
  const own = ownLines(all, job);
  const gone = (at: number) => all[at] === marker || own.includes(at);
  const rest = mapLines(text, (each, at) => (gone(at) ? undefined : each));
  if (job.isAbsent || job.line === undefined) return rest;
  const place = own[0] ?? (all.includes(marker) ? all.indexOf(marker) : all.length);
  return spliced(rest, all.slice(0, place).filter((_, at) => !gone(at)).length, 0, [marker, job.line]);
}

/** The jobs that {@link withJob} replaces or removes, without their arguments, which may be passwords. */
export function replacedJobs(text: string, job: Job, hasUsers: boolean): readonly string[] {
  const all = linesOf(text);
  const program = hasUsers ? /^\S+(?:\s+[^\s=]+)?/ : /^[^\s=]+/;
  return ownLines(all, job)
    .map((at) => all[at] ?? '')
    .filter((line) => job.isAbsent || line !== job.line)
    .map((line) => {
      const command = commandOf(line) ?? '';
      const shown = program.exec(command)?.[0] ?? '';
      return `${line.slice(0, line.lastIndexOf(command))}${shown}${shown === command ? '' : ' …'}`;
    });
}

function commandOf(line = ''): string | undefined {
  return JOB.exec(line)?.[2];
}

/**
 * The indexes of the job's lines. A program that sorts the table separates markers from their jobs, and somebody may have deleted only a
 * job. So another command below the marker is the job's earlier one only if nothing in the table speaks against it.
 * @throws Error if the table leaves it open
 */
function ownLines(all: readonly string[], { name, line, isAbsent }: Job): readonly number[] {
  const jobs = [...all.keys()].filter((at) => JOB.test(all[at] ?? ''));
  const below = jobs.filter((at) => all[at - 1] === MARKER + name);
  const unmarked = jobs.filter((at) => !all[at - 1]?.startsWith(MARKER));
  const isSameCommand = (at: number) => commandOf(all[at]) === commandOf(line);
  if (below.some(isSameCommand)) return below;
  const marker = all.indexOf(MARKER + name);
  const isAmongMarkers = marker >= 0 && [marker - 1, marker + 1].some((at) => all[at]?.startsWith(MARKER));
  // Moving this marker would hide from the tasks of the others that theirs are misplaced.
  if (isAmongMarkers && unmarked.length > 0 && (isAbsent || below.length > 0 || jobs.some(isSameCommand)))
    throw misplaced(name, marker);
  const equal = unmarked.find((at) => all[at] === line);
  if (equal !== undefined && (!isAbsent || marker >= 0)) return [equal];
  if (below.length > 0 && unmarked.some(isSameCommand)) throw misplaced(name, marker);
  return below;
}

function misplaced(name: string, marker: number): Error {
  return new Error(
    `the comment '${MARKER}${name}' in line ${marker + 1} may not be above its job, as after sorting: put each such comment directly above its job, and remove the comments that have no job`,
  );
}

/** Returns the table with this line for a variable, or without any. A new one comes first, so that all jobs have it. */
export function withVariable(text: string, name: string, line: string | undefined): string {
  const isSame = (each: string) => /^\s*(\w+)\s*=/.exec(each)?.[1] === name;
  if (line !== undefined && !linesOf(text).some(isSame)) return spliced(text, 0, 0, [line]);
  return withOnly(text, isSame, line);
}

const SPECIAL = ['@reboot', '@yearly', '@annually', '@monthly', '@weekly', '@daily', '@midnight', '@hourly'];

const FIELDS = [
  { name: 'minute', min: 0, max: 59, words: '' },
  { name: 'hour', min: 0, max: 23, words: '' },
  { name: 'day of the month', min: 1, max: 31, words: '' },
  { name: 'month', min: 1, max: 12, words: 'jan feb mar apr may jun jul aug sep oct nov dec' },
  { name: 'day of the week', min: 0, max: 7, words: 'sun mon tue wed thu fri sat' },
];

/** The schedule with single spaces. Throws if it is invalid: cron would ignore a whole file of `/etc/cron.d` for it. */
export function checkedSchedule(schedule: string): string {
  if (SPECIAL.includes(schedule)) return schedule;
  const parts = schedule.trim().split(/\s+/);
  if (parts.length !== FIELDS.length)
    throw new Error(
      `schedule '${schedule}' needs five fields, as in '30 2 * * 1-5', or is one of ${SPECIAL.join(', ')}`,
    );
  for (const [index, { name, min, max, words }] of FIELDS.entries()) {
    const isValue = (word: string) =>
      /^\d+$/.test(word)
        ? Number(word) >= min && Number(word) <= max
        : words.split(' ').includes(word.toLowerCase());
    for (const item of parts[index]?.split(',') ?? []) {
      const found = /^(?:(\w+)|(?:\*|(\w+)-(\w+))(?:\/0*[1-9]\d*)?)$/.exec(item);
      if (!found?.slice(1).filter(Boolean).every(isValue) || Number(found[2]) > Number(found[3]))
        throw new Error(
          `schedule '${schedule}': '${item}' is not a valid ${name}; use ${min} to ${max}, an ascending range, * or */STEP`,
        );
    }
  }
  return parts.join(' ');
}
