import type { VarsSchema } from '../../../lib/index.ts';
import type { Line } from '../render.ts';

/** The variables that differ from their defaults, with the types of their schema. */
export function linesOf(
  values: Readonly<Record<string, unknown>>,
  { properties }: VarsSchema,
  from: string,
  defaults: Readonly<Record<string, unknown>> = {},
): readonly Line[] {
  return Object.entries(values).flatMap(([name, found]) => {
    const schema = properties[name];
    if (found === undefined || schema === undefined) return [];
    const value = schema.type === 'integer' ? Number(found) : (found as Line['value']);
    const byDefault = defaults[name] ?? ('default' in schema ? schema.default : undefined);
    return JSON.stringify(value) === JSON.stringify(byDefault) ? [] : [{ name, value, from }];
  });
}

/** How the program was installed: the variables that use it as it is, without a source. */
export function installedAs(product: 'haproxy' | 'keepalived', program: string): readonly Line[] {
  const [, root, build] = new RegExp(`^(.*)/${product}/([^/]+)/sbin/${product}$`).exec(program) ?? [];
  const line = (name: string, value: string) => ({ name: `${product}_${name}`, value, from: program });
  if (root === undefined || build === undefined) return [line('install', 'package')];
  return [line('use_installed', build), ...(root === '/usr/app' ? [] : [line('root', root)])];
}

/** Whether a variable accepts this text. */
export function fits({ properties }: VarsSchema, name: string, value: string): boolean {
  const schema = properties[name];
  if (schema === undefined) return false;
  if ('enum' in schema && schema.enum !== undefined) return schema.enum.some((each) => each === value);
  return !('pattern' in schema) || schema.pattern === undefined || new RegExp(schema.pattern).test(value);
}

const UNITS: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** A time of HAProxy, such as `5s` or `2000`, in milliseconds. */
export function milliseconds(text: string): number {
  const [, count, unit = 'ms'] = /^(\d+)(\w*)$/.exec(text) ?? [];
  return Math.round(Number(count) * (UNITS[unit || 'ms'] ?? 1));
}
