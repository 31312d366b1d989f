// Draws the text of a terminal, with its color sequences, as an SVG picture.

const STYLE = new RegExp(`${'\u001b'}\\[(\\d+)m`);
const ATTRIBUTES: Readonly<Record<string, string>> = {
  1: 'font-weight="bold" fill="#e6edf3"',
  2: 'fill="#768390"',
  31: 'fill="#f47067"',
  32: 'fill="#57ab5a"',
  33: 'fill="#daaa3f"',
  36: 'fill="#6cb6ff"',
};
const LINE_HEIGHT = 19;
const FONT = 'font-family="ui-monospace,SFMono-Regular,Menlo,DejaVu Sans Mono,monospace" font-size="14"';

/** `split` puts the codes at the odd positions. A code without attributes ends a style. */
function markup(line: string): string {
  return line
    .split(STYLE)
    .map((part, index) => {
      if (index % 2 === 1) return part in ATTRIBUTES ? `<tspan ${ATTRIBUTES[part]}>` : '</tspan>';
      return part.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('\t', '   ');
    })
    .join('');
}

export function pictureOf(screen: string, title: string): string {
  const lines = screen.split('\n');
  const height = lines.length * LINE_HEIGHT + 28;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="640" height="${height}" ${FONT}>`,
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" rx="8" fill="#1c2128"/>',
    ...lines.flatMap((line, row) =>
      line
        ? `<text x="16" y="${28 + row * LINE_HEIGHT}" fill="#adbac7" xml:space="preserve">${markup(line)}</text>`
        : [],
    ),
    '</svg>\n',
  ].join('\n');
}
