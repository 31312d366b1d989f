import type { HostView, RoleHost } from '../model/host-view.ts';
import type { StepContext } from '../model/step.ts';
import { isPlainObject } from '../validation/mistakes/unknown-keys.ts';
import type { CheckedVars } from '../validation/schema/schema.ts';

/**
 * Called when code reads a variable that is not set, or a missing part of one; the code gets the result.
 * @param siblings the names that are set in its place
 */
export interface OnUnset {
  (path: string, siblings: () => readonly string[]): unknown;
  /** The same for a variable that is null. */
  onNull?(path: string): unknown;
  /** Called when code converts a map to a text. */
  onText?(path: string): void;
}

/** The host, with variables that report reads of what is not set. */
export function watchHost<H extends HostView & Partial<RoleHost<unknown>>>(host: H, onUnset: OnUnset): H {
  // Its generic type is too deep for the compiler to wrap.
  const read = host.setting as unknown as (of: unknown, name: string) => unknown;
  const setting = (of: unknown, name: string) => read(of, name) ?? onUnset(name, () => []);
  return {
    ...host,
    vars: watch(host.vars, '', onUnset),
    inventoryVars: watch(host.inventoryVars, '', onUnset),
    setting,
  };
}

/** The context for another call of a step: its hosts are watched, and it shows and changes nothing. */
export function watchContext(context: StepContext<CheckedVars>, onUnset: OnUnset): StepContext<CheckedVars> {
  const watchAll = <H extends HostView>(hosts: readonly H[]) => hosts.map((host) => watchHost(host, onUnset));
  return {
    ...context,
    hosts: watchAll(context.hosts),
    playHosts: watchAll(context.playHosts),
    group: (name) => watchAll(context.group(name)),
    download: () => Promise.reject(new Error('a download is not repeated')),
    handOff: () => {},
    warn: () => {},
    report: () => {},
  };
}

function watch<T>(value: T, prefix: string, onUnset: OnUnset): T {
  if (!isPlainObject(value) && !Array.isArray(value)) return value;
  return new Proxy<T & object>(value, {
    get(target, key) {
      const part: unknown = Reflect.get(target, key);
      if (key === Symbol.toPrimitive && !Array.isArray(target))
        onUnset.onText?.(prefix.slice(0, -1) || 'vars');
      if (typeof key === 'symbol' || key === 'toJSON') return part;
      if (part === null && onUnset.onNull) return onUnset.onNull(prefix + key);
      if (part !== undefined) return watch(part, `${prefix}${key}.`, onUnset);
      return onUnset(prefix + key, () => Object.keys(target).map((name) => prefix + name));
    },
  });
}
