/** The rows of a table as lines, with two spaces between the columns. */
export function aligned(rows: readonly (readonly string[])[]): readonly string[] {
  const widths: number[] = [];
  const widthOf = (column: number) => widths[column] ?? 0;
  for (const row of rows) {
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widthOf(column), cell.length);
  }
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widthOf(column)))
      .join('  ')
      .trimEnd(),
  );
}
