import { posix } from 'node:path';
import { type Script, sh } from '../../util/sh.ts';

/** `sysctl --system` reads it after all other files. */
export const MAIN_FILE = '/etc/sysctl.conf';
/** A file hides those with its name in later folders. */
const FOLDERS = [
  '/etc/sysctl.d',
  '/run/sysctl.d',
  '/usr/local/lib/sysctl.d',
  '/usr/lib/sysctl.d',
  '/lib/sysctl.d',
];

/** Throws unless a boot reads this file. */
export function validateFile(path: string): void {
  if (path !== MAIN_FILE && !(FOLDERS.includes(posix.dirname(path)) && /^\/[^:\n]*\.conf$/.test(path)))
    throw new Error(`${path} is not read at boot: use /etc/sysctl.d/NAME.conf or ${MAIN_FILE}`);
}

/** Writes a file to `"$candidate"`, with this line in place of those that set `name`, or at the end. */
export function withAssignment(path: string, name: string, line: string): Script {
  const pattern = assignmentPattern(name);
  return sh`if grep -aqsE ${pattern} ${path}; then
  LC_ALL=C sed -E ${`s,${pattern}.*,${line.replace(/[\\&,]/g, '\\$&')},`} <${path}
else
  if [ -s ${path} ]; then cat ${path}; [ -z "$(tail -c 1 ${path})" ] || echo; fi
  printf '%s\n' ${line}
fi >"$candidate"`;
}

/** A line of a file that sets a value at boot. */
export interface Assignment {
  readonly path: string;
  readonly value: string;
}

/** An extended regular expression for the lines that set `name`. */
export function assignmentPattern(name: string): string {
  return `^[[:space:]]*-?${name.replace(/[./]/g, '[./]').replaceAll('*', '[*]')}[[:space:]]*=`;
}

/** Prints the lines that set one of the names at boot, each after its path. */
export function assignmentsProbe(names: readonly string[]): Script {
  return sh`seen=/; set --
for d in ${FOLDERS}; do for f in "$d"/*.conf; do
  case $seen in */"\${f##*/}"/*) continue ;; esac
  seen=$seen\${f##*/}/
  [ "$f" -ef ${MAIN_FILE} ] || set -- "$@" "$f"
done; done
grep -asHE ${names.flatMap((name) => ['-e', assignmentPattern(name)])} "$@" ${MAIN_FILE} || :`;
}

/** The rows of {@link assignmentsProbe} that set `name`. */
export function rowsFor(name: string, rows: readonly string[]): readonly string[] {
  const pattern = new RegExp(assignmentPattern(name).replaceAll('[:space:]', ' \t\v\f\r'));
  return rows.filter((row) => pattern.test(row.slice(row.indexOf('.conf:') + '.conf:'.length)));
}

/** The rows of {@link assignmentsProbe}, in the order in which a boot applies them. */
export function parseAssignments(rows: string): readonly Assignment[] {
  return [...rows.matchAll(/^(\/.*?\.conf):[^=\n]*=(.*)$/gm)]
    .map(([, path = '', value = '']) => ({ path, value: plain(value) }))
    .toSorted((a, b) => Number(isLater(a.path, b.path)) - Number(isLater(b.path, a.path)));
}

/** Whether a boot reads one file after the other. */
export function isLater(path: string, other: string): boolean {
  return other !== MAIN_FILE && (path === MAIN_FILE || posix.basename(path) > posix.basename(other));
}

/** Without differences in white space. */
export function plain(value: string | number): string {
  return String(value).trim().replace(/\s+/g, ' ');
}

/** Defines `is_value TEXT VALUE`, which succeeds if {@link plain} makes the value of the text. */
export const defineIsValue = sh`set -f
is_value() { words=; for word in $1; do words="$words $word"; done; [ "$words" = " $2" ]; }`;

/**
 * Whether writing `wanted` would leave what the kernel prints. It joins ports to ranges, prints hexadecimal and octal
 * numbers as decimal ones, and keeps the rest of a list of numbers.
 */
export function isSetTo(name: string, printed: string, wanted: string): boolean {
  if (printed === wanted) return true;
  if (name.endsWith('ip_local_reserved_ports')) return portsOf(printed) === portsOf(wanted);
  const numbers = printed.split(' ');
  return (
    numbers.every((each) => /^-?\d+$/.test(each)) &&
    wanted.split(' ').every((word, i) => decimal(word) === numbers[i])
  );
}

function decimal(word: string): string {
  if (/^0x[\da-f]+$/i.test(word)) return String(BigInt(word));
  return /^0[0-7]+$/.test(word) ? String(BigInt(`0o${word}`)) : word;
}

function portsOf(list: string): string {
  if (!/^\d{1,5}(?:[,-]\d{1,5})*$/.test(list)) return list;
  const ports = list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
  return [...new Set(ports)].toSorted().join();
}
