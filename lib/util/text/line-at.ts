/** A line of a text; empty before the first line and after the last one. */
export function lineAt(lines: readonly string[], index: number): string {
  return lines[index] ?? '';
}
