// Cron reads the schedule at the start of a line itself and removes no quotes. Only the command after it goes to a shell.
import { MARK } from './commands.ts';
import type { Embedded } from './reader.ts';

const FIELDS =
  /^(?:[\d \t*,/~_-]|sun|mon|tue|wed|thu|fri|sat|jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec)*$/i;
const ENTRY = /^(?:@[a-z]+|[\d*][\d*,/-]*(?:[ \t]+[\w*,/-]+){4})[ \t].+$/;

/** Whether the value is a part of the schedule in a crontab, or a whole entry. */
export function isCronSyntax({ isCrontab, text }: Embedded, value: string): boolean {
  const line = isCrontab && text.split('\n').find((each) => each.includes(MARK));
  if (!line) return false;
  if (line.trim() === MARK) return ENTRY.test(value);
  const start = line.slice(0, line.indexOf(MARK)) + value;
  return value !== '' && FIELDS.test(start) && start.trim().split(/\s+/).length <= 5;
}
