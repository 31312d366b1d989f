// Variables for a program that evaluates their templates itself.
import { mapOf, pairsOf } from '../../template/values.ts';
import type { Place } from '../../util/errors.ts';
import { Secret } from '../../util/secrets/secret.ts';
import type { InventoryHost, Vars } from '../inventory.ts';
import { templatesOf } from './evaluation.ts';
import { numberSource } from './special-numbers.ts';
import { inventoryFile } from './template-scope.ts';
import { writtenVar } from './templates.ts';

/** A value as it was written. A plain string or secret is literal text. */
export type Written =
  | string
  | number
  | boolean
  | null
  | Secret
  | { readonly template: string | Secret }
  /** The YAML of a number whose spelling matters, such as `0644` or `2.0`. */
  | { readonly spelt: string }
  | { readonly items: readonly Written[] }
  | { readonly pairs: readonly (readonly [key: string | number, value: Written])[] };

export type WrittenVars = ReadonlyMap<string, Written>;

/** None of their templates is evaluated, and no secret is read. */
export function writtenVars(vars: Vars): Map<string, Written> {
  return new Map(
    Object.keys(vars).map((name) => {
      const { value, template } = writtenVar(vars, name);
      return [name, asWritten(value, template)];
    }),
  );
}

/** The variables of a host without the defaults of `ansible.cfg`, and the file that names it. */
export function writtenHost(host: InventoryHost): { readonly vars: WrittenVars; readonly file?: string } {
  const vars = new Map([...writtenVars(host.vars)].filter(([name]) => !host.isDefault?.(name)));
  const file = inventoryFile(host);
  return { vars, ...(file && { file }) };
}

/** @param template where its first template is; without one, all its texts are literal */
export function asWritten(value: unknown, template?: Place): Written {
  if (typeof value === 'string' || value instanceof Secret) return template ? { template: value } : value;
  if (typeof value === 'number') {
    const source = template && numberSource(template);
    return source === undefined ? value : { spelt: source === '.0' ? `!!float ${value}` : source };
  }
  if (typeof value !== 'object' || value === null) return typeof value === 'boolean' ? value : null;
  const places = template && templatesOf(value, template);
  if (Array.isArray(value)) return { items: value.map((item, at) => asWritten(item, places?.get(at))) };
  return {
    pairs: pairsOf(mapOf(value))
      .filter(([, item]) => item !== undefined)
      .map(([key, item]) => [
        typeof key === 'number' ? key : String(key),
        asWritten(item, places?.get(String(key))),
      ]),
  };
}
