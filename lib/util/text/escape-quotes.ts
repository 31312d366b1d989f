/** Escapes a text for use between single quotes. */
export function escapeQuotes(text: string): string {
  return text.replaceAll("'", "'\\''");
}
