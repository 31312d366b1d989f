import { linesOf, mapLines, spliced, withOnly } from '../edits/edit.ts';

/** The comment above a job. It is Ansible's, so that both tools find the same job. */
const MARKER = '#Ansible: ';
/** A job, also a disabled one. */
const JOB = /^\s*#?\s*(?:@\w+|-?[\d*~]\S*(?:\s+[\d*~]\S*){2}(?:\s+\S+){2})\s+\S/;

/** Returns the table with this line below the job's marker, or without both. An equal line that has no marker gets it. */
export function withJob(text: string, name: string, line: string | undefined): string {
  const all = linesOf(text);
  const marker = MARKER + name;
  // If somebody has deleted only the job, the next line is not ours.
  const isOwn = (at: number) => all[at] === marker || (all[at - 1] === marker && JOB.test(all[at] ?? ''));
  const rest = mapLines(text, (each, at) => (isOwn(at) ? undefined : each));
  if (line === undefined) return rest;
  if (all.includes(marker)) return spliced(rest, all.indexOf(marker), 0, [marker, line]);
  const equal = all.findIndex((each, at) => each === line && !all[at - 1]?.startsWith(MARKER));
  return spliced(text, equal < 0 ? all.length : equal, 1, [marker, line]);
}

/** Returns the table with this line for a variable, or without any. A new one comes first, so that all jobs have it. */
export function withVariable(text: string, name: string, line: string | undefined): string {
  const isSame = (each: string) => /^\s*(\w+)\s*=/.exec(each)?.[1] === name;
  if (line !== undefined && !linesOf(text).some(isSame)) return spliced(text, 0, 0, [line]);
  return withOnly(text, isSame, line);
}
