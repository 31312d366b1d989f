import type { VarDefinition } from '../../inventory/inventory.ts';
import { filePlace } from '../../util/errors.ts';
import { aligned } from '../../util/text/aligned.ts';
import { shown } from './graph.ts';

/** One of the places that set a variable. The value is as written: a template is not evaluated. */
export type SetValue = Omit<VarDefinition, 'value'> & { readonly value: unknown };

/** The longest value that is shown completely. */
const LONGEST = 60;

/**
 * A table of the places that set a variable, in order of precedence. The last one counts.
 * @param values at least one
 */
export function explained(variable: string, host: string, values: readonly SetValue[]): string {
  const rows = values.map(
    ({ value, from, place }) => [short(shown(value)), whose(from), filePlace(place)] as const,
  );
  const lines = aligned(rows).map((line, index) => `${index === rows.length - 1 ? '->' : '  '} ${line}`);
  const places =
    rows.length === 1 ? 'set in one place' : `set in ${rows.length} places, the last one takes precedence`;
  return [`${variable} of ${host}: ${places}`, ...lines].join('\n');
}

/** `group web` for a file in `group_vars`: its path is shown anyway. */
function whose(from: string): string {
  const [, kind, name] = /(?:^|\/)(group|host)_vars\/([^/]+?)(?:\.(?:ya?ml|json))?(?:\/|$)/.exec(from) ?? [];
  return kind === undefined ? from : `${kind} ${name}`;
}

function short(text: string): string {
  return text.length > LONGEST ? `${text.slice(0, LONGEST - 1)}…` : text;
}
