import type { Value } from '../../lib/index.ts';
import { yamlKey, yamlValue } from '../domain/formats.ts';

/** The maximum number of names in a list. */
const MAX_NAMES = 50;

/** A variable, and where its value comes from. */
export interface Line {
  readonly name: string;
  /** Null is a value that a person has to fill in. */
  readonly value: Value;
  readonly from: string;
  /** Written as a comment: it has no effect until a person removes the `#`. */
  readonly isOff?: boolean;
}

/** A group of the inventory. */
export interface Group {
  readonly name: string;
  /** Variables of all hosts. */
  readonly vars: readonly Line[];
  readonly hosts: readonly { readonly name: string; readonly from: string; readonly vars: readonly Line[] }[];
}

/** A group in which variables that all hosts share are written once, followed by `vars`. */
export function groupOf(name: string, hosts: Group['hosts'], vars: readonly Line[] = []): Group {
  const isShared = (line: Line) =>
    hosts.every((host) => host.vars.some((other) => JSON.stringify(other) === JSON.stringify(line)));
  return {
    name,
    vars: [...(hosts[0]?.vars ?? []).filter(isShared), ...vars],
    hosts: hosts.map((host) => ({ ...host, vars: host.vars.filter((line) => !isShared(line)) })),
  };
}

/** An inventory of one cluster. */
export interface Adopted {
  readonly title: readonly string[];
  readonly groups: readonly Group[];
  /** What the variables don't express. */
  readonly notes: readonly { readonly title: string; readonly lines: readonly string[] }[];
}

/** The inventory in YAML, with a comment on each line. */
export function render({ title, groups, notes }: Adopted): string {
  const rows = [
    row(2, 'children'),
    ...groups.flatMap(({ name, vars, hosts }) => [
      row(4, name),
      ...(vars.length === 0 ? [] : [row(6, 'vars'), ...vars.flatMap((line) => variable(8, line))]),
      hosts.length === 0 ? row(6, 'hosts', '{}', 'none: see the end of this file') : row(6, 'hosts'),
      ...hosts.flatMap((host) => [
        row(8, yamlKey(host.name), '', host.from),
        ...host.vars.flatMap((line) => variable(10, line)),
      ]),
    ]),
  ];
  const width = Math.min(60, Math.max(...rows.map(({ code }) => code.length)));
  return [
    ...title.map(comment),
    'all:',
    ...rows.map(({ code, from }) => (from === '' ? code : `${code.padEnd(width)}  ${comment(from)}`)),
    ...notes
      .filter(({ lines }) => lines.length > 0)
      .flatMap((note) => ['', comment(note.title), ...note.lines.map((line) => comment(`- ${line}`))]),
  ].join('\n');
}

interface Row {
  readonly code: string;
  readonly from: string;
}

function row(indent: number, key: string, value = '', from = ''): Row {
  return { code: `${' '.repeat(indent)}${key}:${value && ` ${value}`}`, from };
}

/** A list of objects has one line for each. */
function variable(indent: number, { name, value, from, isOff = false }: Line): readonly Row[] {
  if (!Array.isArray(value) || value.length === 0 || value.some((item) => typeof item !== 'object'))
    return [row(indent, name, value === null ? '' : inline(value), from)];
  const start = `${' '.repeat(indent)}${isOff ? '# ' : ''}`;
  const items = value.map((item) => ({ code: `${start}  - ${inline(item)}`, from }));
  return [{ code: `${start}${name}:`, from }, ...items];
}

/** A value on one line. */
function inline(value: Value): string {
  if (typeof value === 'string') return yamlValue(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(inline).join(', ')}]`;
  const entries = Object.entries(value).map(([key, item]) => `${yamlKey(key)}: ${inline(item)}`);
  return `{ ${entries.join(', ')} }`;
}

/** Names in a cluster may contain any character, also line breaks. */
function comment(text: string): string {
  return `# ${text.replaceAll(/[\p{Cc}\u2028\u2029\ufffe\uffff]+/gu, ' ')}`;
}

/** The first names, and the number of the others. @param total if `names` are not all of them */
export function few(names: readonly string[], most = MAX_NAMES, total = names.length): string {
  const rest = total - most;
  return [...names.slice(0, most), ...(rest > 0 ? [`and ${rest} more`] : [])].join(', ');
}
