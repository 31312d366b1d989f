import { linesOf, withOnly } from '../edits/edit.ts';

/** A line of fstab(5). */
export interface FstabEntry {
  readonly source: string;
  readonly path: string;
  readonly type: string;
  readonly options: string;
  readonly dump: number;
  readonly pass: number;
}

/** What identifies an entry: its mount point, or for swap its source. */
export type FstabKey = { readonly path: string } | { readonly swap: string | undefined };

/** The entries with a key. Swap without a source stands for all swap. */
export function entriesOf(text: string, key: FstabKey): readonly FstabEntry[] {
  return linesOf(text).flatMap((line) => {
    const [source = '', path = '', type = 'auto', options = 'defaults', dump = 0, pass = 0] = line
      .replace(/(?:^|\s)#.*/, '')
      .trim()
      .split(/[ \t]+/)
      .map((field) =>
        field.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8))),
      );
    const entry = {
      source,
      path: path.replace(/(?<=.)\/+$/, ''),
      type,
      options,
      dump: Number(dump),
      pass: Number(pass),
    };
    const isSame =
      'path' in key ? entry.path === key.path : type === 'swap' && source === (key.swap ?? source);
    return isSame ? [entry] : [];
  });
}

export function formatEntry({ source, path, type, options, dump, pass }: FstabEntry): string {
  const escaped = (char: string) => `\\${char.charCodeAt(0).toString(8).padStart(3, '0')}`;
  return [source, path, type, options, dump, pass]
    .map((field) => String(field).replace(/[ \t\n\\]/g, escaped))
    .join(' ');
}

/** Returns the table with only this entry for the key, or with none. An equal line keeps its layout, and another its comment. */
export function withEntry(text: string, key: FstabKey, entry: FstabEntry | undefined): string {
  const line = entry && formatEntry(entry);
  if (entriesOf(text, key).map(formatEntry).join('\n') === line) return text;
  const isOwn = (each: string) => entriesOf(each, key).length > 0;
  const comment = /\s#.*/.exec(linesOf(text).find(isOwn) ?? '')?.[0] ?? '';
  return withOnly(text, isOwn, line && line + comment);
}

/** Options or lines without their passwords. In a password for CIFS, two commas stand for one. */
export function masked(text: string): string {
  return text.replace(/\b(pass(?:word)?2?|secret)=(?:[^\s,]|,,)+/g, '$1=***');
}
