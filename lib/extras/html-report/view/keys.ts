import type { Row } from './tree.ts';

const PAGE = 20;

/** What a key does in the tree: to which row it goes, and whether it opens or closes one. */
export interface Move {
  readonly to: number;
  readonly press?: true;
}

/** The keys of a tree, as in file managers. */
export function moveOf(key: string, at: number, rows: readonly Row[]): Move | undefined {
  const row = rows[at];
  const last = rows.length - 1;
  const isOpen = row !== undefined && 'group' in row && row.isOpen;
  const isClosed = row !== undefined && 'group' in row && !row.isOpen;
  switch (key) {
    case 'ArrowDown':
      return { to: Math.min(last, at + 1) };
    case 'ArrowUp':
      return { to: Math.max(0, at - 1) };
    case 'PageDown':
      return { to: Math.min(last, at + PAGE) };
    case 'PageUp':
      return { to: Math.max(0, at - PAGE) };
    case 'Home':
      return { to: 0 };
    case 'End':
      return { to: last };
    case 'ArrowRight':
      return isClosed ? { to: at, press: true } : { to: Math.min(last, at + 1) };
    case 'ArrowLeft':
      return isOpen ? { to: at, press: true } : { to: parentOf(at, rows) };
    case 'Enter':
    case ' ':
      return { to: at, press: true };
    default:
      return undefined;
  }
}

function parentOf(at: number, rows: readonly Row[]): number {
  const level = rows[at]?.level ?? 1;
  const parent = rows.slice(0, at).findLastIndex((row) => row.level < level);
  return parent < 0 ? at : parent;
}
