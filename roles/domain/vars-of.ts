import type { HostView, RoleSettings, VarsSchema } from '../../lib/index.ts';

/** All variables of a role on a host, for gates, which have no variables of their own. `V` is the type of the settings. */
export function varsOf<V>(host: HostView, settings: RoleSettings<VarsSchema>): V {
  const given = Object.keys(settings.vars.properties).map(
    (name) => [name, valueOn(host, settings, name)] as const,
  );
  // The schema check guarantees the type.
  const vars: unknown = Object.fromEntries(given.filter(([, value]) => value !== undefined));
  return vars as V;
}

/** The same, but only the variables that are used are read: others may be secrets. */
export function lazyVarsOf<V>(host: HostView, settings: RoleSettings<VarsSchema>): V {
  return new Proxy({}, { get: (_, name: string) => valueOn(host, settings, name) }) as V;
}

/** `setting` for a variable whose name is known only at run time. */
export function valueOn(host: HostView, settings: RoleSettings<VarsSchema>, variable: string): unknown {
  // The exact type of a variable of any schema is too deep for the compiler.
  const read: unknown = host.setting;
  return (read as (of: RoleSettings<VarsSchema>, name: string) => unknown)(settings, variable);
}
