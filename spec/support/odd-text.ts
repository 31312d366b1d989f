import { pick, type Random, seeded, several } from '../oracle/random.ts';

const PIECES = [
  ...['a', 'web1', '10', '1e3', 'no', 'null', '<<', 'é', '日', '😀', '\u00a0', '\u2028', '\u202e', '\ufeff'],
  ...' \t\n\r\0\x1b\x7f\x85\x9b"\'\\#!$%&*,-./:;=?@[]^`{|}~',
  ...['{{ 6 * 7 }}', '{% if x %}', '{# c #}', '$HOME', '\\n', '\\x41', ': ', ' #'],
];

/** Short texts of the characters that mean something in some format. `SEED` selects others. */
export function oddTexts(count: number, random: Random = seeded(Number(process.env['SEED'] ?? 1))): string[] {
  return Array.from({ length: count }, () => several(random, 4, () => pick(random, PIECES)).join(''));
}
