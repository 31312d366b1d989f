// Names the objects of a change.
import type { ChangedText } from '../../index.ts';

const FEW = 3;
/** A diff shows only about 200 lines. */
const MAX_LINES = 190;

/** The first names, for a change. */
export function fewOf(names: readonly string[]): string {
  return [...names.slice(0, FEW), ...(names.length > FEW ? ['…'] : [])].join(', ');
}

/** All names, for `--diff`. In a long list, several share a line. */
export function listText(path: string, names: readonly string[], side: 'before' | 'after'): ChangedText {
  const size = Math.ceil(names.length / MAX_LINES) || 1;
  const rows = Array.from({ length: Math.ceil(names.length / size) }, (_, at) =>
    names.slice(at * size, (at + 1) * size).join(', '),
  );
  return { path, before: '', after: '', [side]: rows.map((row) => `${row}\n`).join('') };
}
