import { linesOf, mapLines, spliced } from './edit.ts';

/** One key of an INI file, or without a key a whole section. The section above the first header is `''`. */
export interface IniEdit {
  readonly path: string;
  readonly section: string;
  readonly key: string | undefined;
  /** Null is a key without a value. Empty to remove the key or the section. */
  readonly values: readonly (string | null)[];
  readonly separator: string;
}

interface IniLine {
  readonly at: number;
  readonly section: string;
  /** The index of its section's header; -1 above the first. */
  readonly header: number;
  readonly kind: 'header' | 'setting' | 'continuation' | 'comment';
  readonly indent: string;
  /** Also of a setting that is commented out or continued. */
  readonly key?: string | undefined;
  readonly value?: string | null;
}

const BOM = '\ufeff';

/** Returns the text in which the key has exactly these values. */
export function withSetting(text: string, edit: IniEdit): string {
  if (text.startsWith(BOM)) return BOM + withSetting(text.slice(1), edit);
  const { section, key, values, separator } = edit;
  const all = parse(text);
  const inside = all.filter((line) => line.section === section);
  const own = inside.filter((line) => key === undefined || (line.key === key && line.kind !== 'comment'));
  if (own.length === values.length && own.every((line, i) => line.value === values[i])) return text;
  if (key !== undefined && new Set(own.map(({ header }) => header)).size > 1)
    throw new Error(`${edit.path} has ${key} in several sections [${section}]: merge them, or use replace()`);
  const removed = new Set(own.map(({ at }) => at));
  const rest = mapLines(text, (line, at) => (removed.has(at) ? undefined : line));
  if (values.length === 0) return rest;
  const wanted = (indent = '') =>
    values.map((value) => `${indent}${key}${value === null ? '' : separator + value}`);
  const [first] = own;
  if (first) return spliced(rest, first.at, 0, wanted(first.indent));
  const indent = inside.find(({ kind }) => kind === 'setting')?.indent;
  const commented = inside.find((line) => line.key === key);
  if (commented) return spliced(text, commented.at, 1, wanted(indent));
  const last = inside.findLast(({ kind, header }) => kind !== 'comment' && header === inside[0]?.header);
  if (last || section === '') return spliced(text, (last?.at ?? -1) + 1, 0, wanted(indent));
  return spliced(text, all.length, 0, [`[${section}]`, ...wanted()]);
}

function parse(text: string): readonly IniLine[] {
  let place = { section: '', header: -1 };
  let above: IniLine | undefined;
  return linesOf(text).map((line, at): IniLine => {
    const indent = line.slice(0, line.length - line.trimStart().length);
    const name = /^\[(.*?)\]\s*(?:[#;].*)?$/.exec(line.trim())?.[1];
    if (name !== undefined) {
      place = { section: name.trim(), header: at };
      above = undefined;
      return { at, indent, ...place, kind: 'header' };
    }
    if (/^\s*(?:[#;]|$)/.test(line))
      return { at, indent, ...place, kind: 'comment', key: /^\s*[#;]([^=]+)=/.exec(line)?.[1]?.trim() };
    const [key, value = null] = line.split(/=(.*)/s, 2).map((part) => part.trim());
    // Git and Samba indent their keys, so a deeper line with `=` is a setting.
    if (above && value === null && indent.length > above.indent.length)
      return { at, indent, ...place, kind: 'continuation', key: above.key };
    above = { at, indent, ...place, kind: 'setting', key, value };
    return above;
  });
}
