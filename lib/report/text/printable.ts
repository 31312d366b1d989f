import type { RunEvent } from '../../model/results/events.ts';
import type { Reporter } from '../options.ts';
import { clean } from './text.ts';

/** Fields with names. Different names must stay different, so their control characters are escaped instead of removed. */
const NAMES = new Set(['host', 'hosts', 'unfinished', 'role']);
/** Fields that reporters clean themselves, because a carriage return has a meaning in them, and data that they don't show. */
const RAW = new Set(['line', 'diff', 'stdout', 'stderr', 'data']);

/** The text with `\u001b` and the like for control characters other than newline and tab. JSON keeps its value. */
export function printable(text: string): string {
  return text.replaceAll('\r\n', '\n').replaceAll(/[^\P{Cc}\n\t]/gu, escaped);
}

/** Wraps a reporter for people, so that no field of an event can control the terminal. */
export function forTerminal(reporter: Reporter): Reporter {
  return {
    onEvent: (event) => reporter.onEvent(hasControl(event) ? (harmless(event, '') as RunEvent) : event),
    end: () => reporter.end(),
  };
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function hasControl(value: unknown): boolean {
  if (typeof value === 'string') return /\p{Cc}/u.test(value);
  if (typeof value !== 'object' || value === null) return false;
  return Object.values(value).some(hasControl) || Object.keys(value).some(hasControl);
}

function harmless(value: unknown, field: string): unknown {
  if (RAW.has(field)) return value;
  if (typeof value === 'string')
    return NAMES.has(field) ? value.replaceAll(/\p{Cc}/gu, escaped) : clean(value);
  if (Array.isArray(value)) return value.map((item) => harmless(item, field));
  if (typeof value !== 'object' || value === null) return value;
  // The keys of a recap's hosts are names.
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [harmless(key, 'host'), harmless(item, key)]),
  );
}
