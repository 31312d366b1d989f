import type { Schema, VarsSchema } from '../../lib/index.ts';

/** The table of a role's variables, for docs/reference/variables.md. */
export function varsTable({ properties, required = [] }: VarsSchema): string {
  const heading = ['variable', 'type', 'default', 'meaning'];
  const rows = Object.entries(properties).map(([name, schema]) => [
    `\`${name}\``,
    typeOf(schema),
    required.includes(name) ? 'required' : defaultOf(schema),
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

function defaultOf(schema: Schema): string {
  const value = 'default' in schema ? schema.default : undefined;
  return value === undefined ? '' : `\`${typeof value === 'string' ? value : JSON.stringify(value)}\``;
}
