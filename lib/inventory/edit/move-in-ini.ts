import type { HostMove } from './host-move.ts';

/**
 * The text with the host's line at the end of the other section, which is added if it is missing. Undefined if the host has no
 * line of its own in `from`, or if its variables there would be lost.
 */
export function movedInIni(text: string, host: string, { from, to, stays }: HostMove): string | undefined {
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  let section = 'ungrouped';
  const lines = (text.endsWith('\n') ? text : text + newline).split(/(?<=\n)/).map((line) => {
    section = /^\s*\[([^\]]+)\]\s*(?:[#;].*\s*)?$/.exec(line)?.[1] ?? section;
    const [first = ''] = line.trim().split(/\s/);
    return { line, section, isEntry: /^[^#;]/.test(first), isHost: first.replace(/:\d+$/, '') === host };
  });
  const own = stays
    ? [{ line: host + newline, section: from, isEntry: true, isHost: true }]
    : lines.filter((each) => each.section === from && each.isHost);
  if (own.length === 0) return undefined;
  const rest = lines.filter((each) => !own.includes(each));
  const joined = (some: typeof lines) => some.map(({ line }) => line).join('');
  if (to === undefined) return own.every(({ line }) => line.trim() === host) ? joined(rest) : undefined;
  const end = rest.findLastIndex((each) => each.section === to && each.isEntry) + 1;
  if (end === 0) return `${joined(rest)}${newline}[${to}]${newline}${joined(own)}`;
  return joined(rest.toSpliced(end, 0, ...own));
}
