// Reads INI files. Their dialects differ in what continues a value, and a file does not say which one it has.
import { countLineBreaks, linesOf } from './edit.ts';

export interface IniLine {
  readonly at: number;
  readonly section: string;
  /** The index of its section's header; -1 above the first. */
  readonly header: number;
  readonly kind: 'header' | 'setting' | 'continuation' | 'comment';
  readonly indent: string;
  /** Also of a setting that is commented out or continued. */
  readonly key?: string | undefined;
  readonly value?: string | null;
  /** Set for `key: value`. */
  readonly separator?: string | undefined;
  /** Some programs read the line as a part of the value of this earlier setting. */
  readonly maybePartOf?: IniLine | undefined;
}

/** Files of systemd, Samba and git: a backslash continues a line, and indentation means nothing. */
const WITH_BACKSLASH =
  /\/systemd\/|\.(?:service|socket|timer|mount|network|netdev)$|\/samba\/|smb\.conf$|gitconfig$|\/\.?git\/config$|\.gitmodules$/;
/** Files of MySQL and PHP: neither does. */
const WITH_SINGLE_LINES = /\.cnf$|\/php[^/]*\.ini$|\/php\//;

/**
 * The lines that decide a key of a section: from the section's first header to the header after its last one. A header ends every
 * value unless a backslash precedes it, so the rest of a large file needs no parsing. All lines if the section is missing.
 */
export function linesForKey(text: string, path: string, section: string, key: string): readonly IniLine[] {
  const headers = [...text.matchAll(new RegExp(`\\[\\s*${RegExp.escape(section)}\\s*\\]`, 'g'))];
  const [first, last] = [headers[0], headers.at(-1)];
  if (!first || !last || section === '' || /\\\r?\n/.test(text)) return iniLines(text, path, key);
  const start = text.lastIndexOf('\n', first.index) + 1;
  const next = /\n\[[^\]\r\n]*\]\r?\n/.exec(text.slice(last.index));
  const part = text.slice(start, next ? last.index + next.index + next[0].length : undefined);
  const lines = iniLines(part, path, key, countLineBreaks(text.slice(0, start)));
  return lines.some((line) => line.section === section) ? lines : iniLines(text, path, key);
}

/**
 * @param wanted the key that is searched for: it may have a colon itself
 * @param offset the index of the first line, if the text is a part of a file
 */
export function iniLines(
  text: string,
  path: string,
  wanted: string | undefined,
  offset = 0,
): readonly IniLine[] {
  const hasBackslash = WITH_BACKSLASH.test(path);
  const isKnown = hasBackslash || WITH_SINGLE_LINES.test(path);
  let [section, header] = ['', -1];
  let above: IniLine | undefined;
  /** The setting whose quote or bracket is open, with its text so far. */
  let open: { readonly setting: IniLine; readonly text: string } | undefined;
  let isContinued = false;
  return linesOf(text).map((line, index): IniLine => {
    const at = offset + index;
    const indent = line.slice(0, line.length - line.trimStart().length);
    const first = line.charAt(indent.length);
    if (first === '' || first === '#' || first === ';') {
      isContinued &&= line.trim() !== '';
      return {
        at,
        indent,
        section,
        header,
        kind: 'comment',
        key: /^\s*[#;]([^=]+)=/.exec(line)?.[1]?.trim(),
      };
    }
    const follows = isContinued;
    isContinued = line.endsWith('\\');
    const inside = open?.setting;
    open = open && isOpen(open.text + line) ? { ...open, text: open.text + line } : undefined;
    const isDeeper = !isKnown && above !== undefined && indent.length > above.indent.length;
    const maybePartOf = inside ?? (isDeeper || (follows && !isKnown) ? above : undefined);
    const continuation = { at, indent, section, header, kind: 'continuation', key: above?.key } as const;
    if (follows && (hasBackslash || isDeeper)) return continuation;
    const name = first === '[' ? /^\[(.*?)\]\s*(?:[#;].*)?$/.exec(line.trim())?.[1] : undefined;
    if (name !== undefined) {
      [section, header] = [name.trim(), at];
      [above, open] = [undefined, undefined];
      return { at, indent, section, header, kind: 'header', maybePartOf };
    }
    const setting = settingOf(line, isKnown ? undefined : wanted);
    if (above && isDeeper && isPartOfValue(setting, indent, above)) return continuation;
    const { key, value, separator } = setting;
    const found: IniLine = {
      at,
      indent,
      section,
      header,
      kind: 'setting',
      key,
      value,
      separator,
      maybePartOf,
    };
    // All deeper lines may belong to the same setting.
    if (!isDeeper) above = found;
    if (!inside && isOpen(setting.value ?? '')) open = { setting: found, text: setting.value ?? '' };
    return found;
  });
}

type Setting = Pick<IniLine, 'separator'> & { readonly key: string; readonly value: string | null };

/** @param wanted undefined if a colon separates nothing */
function settingOf(line: string, wanted: string | undefined): Setting {
  const equals = line.indexOf('=');
  const key = (equals < 0 ? line : line.slice(0, equals)).trim();
  const value = equals < 0 ? null : line.slice(equals + 1).trim();
  if (wanted === undefined || key === wanted || !key.includes(':')) return { key, value };
  // Without a space, `a:b = c` may be the key `a:b`.
  const colon = (value === null ? /^\s*([^:]+?)(\s*:\s*)(.*)$/ : /^\s*([^:=]+?)(\s*:\s+)(.*)$/).exec(line);
  if (!colon) return { key, value };
  return { key: colon[1] ?? '', separator: colon[2] ?? '', value: colon[3]?.trim() ?? '' };
}

/** Whether a deeper line is no setting of its own for certain. Git and Samba indent their keys, so with `=` it may be one. */
function isPartOfValue({ key, value, separator }: Setting, indent: string, above: IniLine): boolean {
  const isAligned = indent.length > above.indent.length + (above.key?.length ?? 0) + 1;
  return (
    value === null || separator !== undefined || above.value === '' || isAligned || /[[(<>!~"']/.test(key)
  );
}

/** Whether a value begins with a quote or a bracket that it does not close. */
function isOpen(value: string): boolean {
  if (!/^[[{("']/.test(value)) return false;
  const count = (char: string) => value.replaceAll(/\\./g, '').split(char).length - 1;
  const first = value.charAt(0);
  const closing = { '[': ']', '{': '}', '(': ')' }[first];
  if (closing) return count(first) > count(closing);
  return (first === '"' || value.startsWith("'''")) && count(first) % 2 === 1;
}
