import { spliced } from './edit.ts';
import { type IniLine, iniLines, linesForKey } from './ini-lines.ts';

/** One key of an INI file, or without a key a whole section. The section above the first header is `''`. */
export interface IniEdit {
  readonly path: string;
  readonly section: string;
  readonly key: string | undefined;
  /** Null is a key without a value. Empty to remove the key or the section. */
  readonly values: readonly (string | null)[];
  readonly separator: string;
  /** Leaves the key's other values: these are added or removed. */
  readonly only?: 'add' | 'remove' | undefined;
}

const BOM = '\ufeff';
const OTHER_FORMAT = /^\s*(?:\{\s*"|<\?xml|---\r?\n)/;

/** Returns the text in which the key has these values. @throws Error if programs differ in how they read its lines */
export function withSetting(text: string, edit: IniEdit): string {
  if (text.startsWith(BOM)) return BOM + withSetting(text.slice(1), edit);
  const { section, key, only } = edit;
  const all = key === undefined ? iniLines(text, edit.path, key) : linesForKey(text, edit.path, section, key);
  const inside = all.filter((line) => line.section === section);
  const own = inside.filter((line) => key === undefined || (line.key === key && line.kind !== 'comment'));
  const { gone, values } = differenceOf(own, edit);
  if (own.length === 0) refuseSpaced(inside, edit);
  if (gone.length + values.length === 0) return text;
  if (OTHER_FORMAT.test(text))
    throw new Error(`${edit.path} looks like JSON, XML or YAML, not like INI: use replace() or template()`);
  if (key === undefined) refuseSubsections(all, own, edit);
  else refuseUnclear(all, own, edit);
  const rest = withoutLines(text, gone);
  if (values.length === 0) return rest;
  const [first] = own;
  const separator = first?.separator ?? edit.separator;
  const wanted = (indent = '') =>
    values.map((value) => `${indent}${key}${value === null ? '' : separator + value}`);
  if (first) return spliced(rest, only ? (own.at(-1) ?? first).at + 1 : first.at, 0, wanted(first.indent));
  const settings = inside.filter(({ kind, maybePartOf }) => kind === 'setting' && !maybePartOf);
  // A line that is deeper than the setting above it may continue that one's value.
  const added = (at: number) => wanted((settings.findLast((line) => line.at < at) ?? settings[0])?.indent);
  const commented = inside.find((line) => line.key === key && !isWithinValue(all, line));
  if (commented) return spliced(text, commented.at, 1, added(commented.at));
  const last = inside.findLast(({ kind, header }) => kind !== 'comment' && header === inside[0]?.header);
  const end = (last?.at ?? -1) + 1;
  if (last || section === '') return spliced(text, end, 0, added(end));
  const similar = all.find((line) => line.section.toLowerCase() === section.toLowerCase());
  if (similar)
    throw new Error(
      `line ${similar.at + 1} of ${edit.path} has the section [${similar.section}], which many programs treat as [${section}]: spell the section as the file does, or use textBlock()`,
    );
  return spliced(text, all.length, 0, [`[${section}]`, ...wanted()]);
}

/** Removes each run of adjacent lines at once, from the last to the first. */
function withoutLines(text: string, gone: readonly IniLine[]): string {
  const removed = new Set(gone.map(({ at }) => at));
  return gone
    .filter(({ at }) => !removed.has(at - 1))
    .reduceRight((rest, { at }) => {
      let count = 1;
      while (removed.has(at + count)) count += 1;
      return spliced(rest, at, count, []);
    }, text);
}

/** The lines to remove, and the values to write. */
function differenceOf(own: readonly IniLine[], { values, only }: IniEdit) {
  const single = own.filter((line, i) => line.kind === 'setting' && own[i + 1]?.kind !== 'continuation');
  if (only === 'remove')
    return { gone: single.filter(({ value }) => values.some((each) => each === value)), values: [] };
  if (only === 'add')
    return { gone: [], values: values.filter((each) => !single.some(({ value }) => value === each)) };
  const isEqual = own.length === values.length && own.every((line, i) => line.value === values[i]);
  return isEqual ? { gone: [], values: [] } : { gone: own, values };
}

/** Whether a setting in place of this comment would cut a value in two. */
function isWithinValue(all: readonly IniLine[], { at }: IniLine): boolean {
  const next = all.find((line) => line.at >= at && line.kind !== 'comment');
  return next?.kind === 'continuation' || next?.maybePartOf !== undefined;
}

function refuseUnclear(all: readonly IniLine[], own: readonly IniLine[], edit: IniEdit): void {
  const { path, section, key = '' } = edit;
  if (new Set(own.map(({ header }) => header)).size > 1)
    throw new Error(`${path} has ${key} in several sections [${section}]: merge them, or use replace()`);
  const unclear = all.find(
    (line) => line.maybePartOf && (own.includes(line) || own.includes(line.maybePartOf)),
  );
  if (unclear)
    throw new Error(
      `line ${unclear.at + 1} of ${path} may continue the value of ${unclear.maybePartOf?.key}: if it does not, give both lines the same indentation; otherwise use replace() or template()`,
    );
  if (own.length > 0) return;
  const settings = all.filter((line) => line.section === section && line.kind === 'setting');
  const similar = settings.find((line) => line.key?.toLowerCase() === key.toLowerCase());
  if (similar)
    throw new Error(
      `line ${similar.at + 1} of ${path} has the key ${similar.key}, which many programs treat as ${key}: spell the key as the file does, or use line()`,
    );
}

function refuseSpaced(inside: readonly IniLine[], { path, key }: IniEdit): void {
  const spaced = inside.find((line) => line.value === null && line.key?.split(/\s/)[0] === key);
  if (spaced) throw new Error(`line ${spaced.at + 1} of ${path} sets ${key} without '=': use line()`);
}

/** Without its section, `[[name]]` would belong to the one above. */
function refuseSubsections(
  all: readonly IniLine[],
  own: readonly IniLine[],
  { path, section }: IniEdit,
): void {
  const next = own.map(({ at }) => all[at + 1]).find((line) => line?.section.startsWith('['));
  if (next)
    throw new Error(
      `line ${next.at + 1} of ${path} may begin a subsection of [${section}]: use replace() or template()`,
    );
}
