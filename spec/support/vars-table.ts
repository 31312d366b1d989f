import type { Schema, VarsSchema } from '../../lib/index.ts';
import { RELEASE_DEFAULTS, RELEASES } from '../../roles/domain/settings/release-defaults/table.ts';

/** The table of a role's variables or an operation's parameters, for docs/reference/variables.md. */
export function varsTable({ properties, required = [] }: VarsSchema, what = 'variable'): string {
  const heading = [what, 'type', 'default', 'meaning'];
  const rows = Object.entries(properties).map(([name, schema]) => [
    `\`${name}\``,
    typeOf(schema),
    required.includes(name) ? 'required' : defaultOf(name, schema),
    schema.description ?? '',
  ]);
  return [heading, heading.map(() => '---'), ...rows]
    .map((row) =>
      `| ${row.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`.replaceAll(/ {2,}/g, ' '),
    )
    .join('\n');
}

function typeOf(schema: Schema): string {
  switch (schema.type) {
    case 'string':
      return schema.enum?.map((word) => `\`${word}\``).join(', ') ?? schema.format ?? 'string';
    case 'array':
      return `array of ${typeOf(schema.items ?? {})}`;
    default:
      return String(schema.type ?? '');
  }
}

/** A default that depends on `rabbit_defaults` is listed for each release, the newest first. */
function defaultOf(name: string, schema: Schema): string {
  const cell = (value: unknown) =>
    value === undefined ? '' : `\`${typeof value === 'string' ? value : JSON.stringify(value)}\``;
  const oldest = cell('default' in schema ? schema.default : undefined);
  const rows = RELEASE_DEFAULTS.filter(({ variable }) => variable === name);
  if (rows.length === 0) return oldest;
  const byValue = Map.groupBy(RELEASES, (release) => {
    const row = rows.findLast(({ since }) => RELEASES.indexOf(since) <= RELEASES.indexOf(release));
    return (row ? cell(row.value) : oldest) || 'not set';
  });
  const parts = [...byValue].reverse().map(([value, releases], at) => {
    const fits =
      at === 0 && rows.some(({ misfit }) => misfit)
        ? ', [if it fits](cluster.md#defaults-that-stay-off)'
        : '';
    const names = releases.map((release) => `'${release}'`).join(' or ');
    return `${value} with ${at === 0 ? '`rabbit_defaults` ' : ''}${names}${fits}`;
  });
  // The sentences after a purpose are the exceptions of an older release.
  const exceptions = rows.flatMap(({ purpose }) => purpose.split('. ').slice(1));
  return [`${parts.join('; ')} or without it`, ...exceptions].join('. ');
}
