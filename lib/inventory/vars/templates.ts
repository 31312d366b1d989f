import { budgeted } from '../../template/budget.ts';
import { withPlace } from '../../template/errors.ts';
import type { Scope } from '../../template/scope.ts';
import { evaluateTemplate, isTemplate } from '../../template/template.ts';
import { simplified } from '../../template/values.ts';
import { inputError, type Place, PlayError } from '../../util/errors.ts';
import { refuseDeep } from '../../util/limits.ts';
import { Secret } from '../../util/secrets/secret.ts';
import type { Inventory, InventoryHost, Value, Vars } from '../inventory.ts';
import { numberWarning, specialNumber } from './special-numbers.ts';
import { type HostScope, scopeOf } from './template-scope.ts';

export { isTemplate };

/** Variables with at least one template, and the errors of templates. */
const templated = new WeakSet<object>();
const failures = new WeakSet<PlayError>();
/** The host whose variables these are. */
const hosts = new WeakMap<object, HostScope>();
/** What the getter of a variable evaluates. */
const getters = new WeakMap<object, { readonly raw: Value; readonly where: Place }>();
/** Values that were evaluated already, by name. */
const known = new WeakMap<object, Map<string, Evaluated>>();
/** Results of {@link overlay}, so that their values are evaluated only once. */
const overlays = new WeakMap<object, WeakMap<object, Vars>>();
/** For each list and map that was read from a file: the places of the templates directly in it. */
const templatesIn = new WeakMap<object, ReadonlyMap<string | number, Place>>();

interface Evaluated {
  readonly value: Value;
  /** The value as other templates see it: `2.0` keeps its fraction. */
  readonly inTemplates: unknown;
}

/** An item of a list, or an entry of a map; `template` is where its first template is. */
interface Item {
  readonly key?: string;
  readonly template?: Place | undefined;
}

/** Remembers which items of a list or a map contain templates. Others, such as those marked `!unsafe`, are literal. */
export function markTemplates<T extends object>(container: T, items: readonly Item[]): T {
  if (!items.some(({ template }) => template !== undefined)) return container;
  const places = items.flatMap(({ key, template }, i) =>
    template === undefined ? [] : [[key ?? i, template] as const],
  );
  templatesIn.set(container, new Map(places));
  return container;
}

/**
 * Makes variables evaluate their templates when they are read. A variable that is never read is never evaluated: it may be
 * meant for other tools. The object on which a variable is read determines the variables that its template sees: see
 * {@link overlay}.
 * @param templates by name of variable, where its first template is
 */
export function guardVars(vars: Record<string, Value>, templates: ReadonlyMap<string, Place>): Vars {
  if (templates.size === 0) return vars;
  for (const [name, where] of templates) {
    const raw = Object.getOwnPropertyDescriptor(vars, name)?.value as Value;
    const get = function (this: Vars): Value {
      return read(this, name, raw, where).value;
    };
    getters.set(get, { raw, where });
    Object.defineProperty(vars, name, { enumerable: true, configurable: true, get });
  }
  templated.add(vars);
  return vars;
}

/** Lets the templates of an inventory's hosts use `inventory_hostname`, `groups`, `hostvars` and the like. */
export function bindTemplates(inventory: Inventory): Inventory {
  for (const host of inventory.hosts.values()) {
    if (templated.has(host.vars)) hosts.set(host.vars, { host, inventory });
  }
  return inventory;
}

/** The same for a host that the inventory does not list: the controller. */
export function bindHost(host: InventoryHost, inventory: Inventory): InventoryHost {
  hosts.set(host.vars, { host, inventory });
  return host;
}

/** The inventory for a playbook in this folder, which its templates can use as `playbook_dir`. */
export function inPlaybook(inventory: Inventory, playbookFolder: string): Inventory {
  return bindTemplates({ ...inventory, playbookFolder });
}

/** `{ ...vars, ...over }`, but without evaluating a template. Templates in `vars` see the variables of `over`. */
export function overlay(vars: Vars, over: Vars): Vars {
  if (!templated.has(vars) && !templated.has(over)) return { ...vars, ...over };
  const before = overlays.get(vars)?.get(over);
  if (before !== undefined) return before;
  const both = { ...Object.getOwnPropertyDescriptors(vars), ...Object.getOwnPropertyDescriptors(over) };
  const merged: Vars = Object.defineProperties({}, both);
  templated.add(merged);
  const scope = hosts.get(vars) ?? hosts.get(over);
  if (scope !== undefined) hosts.set(merged, scope);
  const results = overlays.get(vars) ?? new WeakMap<object, Vars>();
  overlays.set(vars, results.set(over, merged));
  return merged;
}

/** Whether any variable contains a template. */
export function hasTemplates(vars: Vars): boolean {
  return templated.has(vars);
}

/** The variables that contain no template, for code that must not evaluate any. */
export function withoutTemplates(vars: Vars): Vars {
  const plain = Object.entries(Object.getOwnPropertyDescriptors(vars)).filter(([, { get }]) => !get);
  return Object.fromEntries(plain.map(([name, { value }]) => [name, value]));
}

/** All variables, for code that reads every one. It leaves out those whose templates can't be evaluated. */
export function readableVars(vars: Vars): Vars {
  if (!templated.has(vars)) return vars;
  return Object.fromEntries(
    Object.keys(vars).flatMap((name) => {
      try {
        return [[name, vars[name] ?? null]];
      } catch (thrown) {
        if (isTemplateRefusal(thrown)) return [];
        throw thrown;
      }
    }),
  );
}

/** Whether an error was thrown by reading a variable that contains a template. */
export function isTemplateRefusal(thrown: unknown): thrown is PlayError {
  return thrown instanceof PlayError && failures.has(thrown);
}

/** Warnings for numbers of a host that have another value in Ansible, one sentence each. */
export function numberWarnings(vars: Vars): readonly string[] {
  if (!templated.has(vars)) return [];
  const within = (name: string, value: unknown, where: Place): readonly string[] => {
    const text = typeof value === 'number' ? numberWarning(name, value, where) : undefined;
    if (text !== undefined) return [text];
    const places = typeof value === 'object' && value !== null ? templatesIn.get(value) : undefined;
    return Object.entries(places === undefined ? {} : (value as object)).flatMap(([key, item]) => {
      const place = places?.get(Array.isArray(value) ? Number(key) : key);
      return place === undefined ? [] : within(name, item, place);
    });
  };
  return Object.entries(Object.getOwnPropertyDescriptors(vars)).flatMap(([name, { get }]) => {
    const source = get && getters.get(get);
    return source === undefined ? [] : within(name, source.raw, source.where);
  });
}

/** The variables that are being evaluated, the outermost first. */
const open: { readonly vars: Vars; readonly name: string }[] = [];

function read(vars: Vars, name: string, raw: Value, where: Place): Evaluated {
  const values = known.get(vars) ?? new Map<string, Evaluated>();
  known.set(vars, values);
  const before = values.get(name);
  if (before !== undefined) return before;
  const scope = hosts.get(vars);
  try {
    refuseCycle(vars, name);
    refuseDeep(open.length + 1, 'the chain of variables that use each other');
    open.push({ vars, name });
    try {
      const inTemplates = budgeted(() => evaluated(raw, where, scopeOf(vars, scope, readInTemplate)));
      const result = { value: simplified(inTemplates) as Value, inTemplates };
      values.set(name, result);
      return result;
    } finally {
      open.pop();
    }
  } catch (thrown) {
    // The error of another variable's template names that variable.
    if (!(thrown instanceof PlayError) || failures.has(thrown)) throw thrown;
    const what = `the variable ${name} can't be evaluated: ${thrown.what}`;
    const placed = withPlace(thrown, { host: scope?.host.name, ...where }, what);
    failures.add(placed);
    throw placed;
  }
}

function readInTemplate(vars: Vars, name: string): unknown {
  const { [name]: value } = vars;
  return known.get(vars)?.get(name)?.inTemplates ?? value;
}

function refuseCycle(vars: Vars, name: string): void {
  const start = open.findIndex((each) => each.vars === vars && each.name === name);
  if (start < 0) return;
  const names = [...open.slice(start), { vars, name }].map((each) => {
    const host = each.vars === vars ? undefined : hosts.get(each.vars)?.host.name;
    return host === undefined ? each.name : `hostvars['${host}'].${each.name}`;
  });
  throw inputError(`it refers to itself: ${names.join(' → ')}`, {
    next: 'give one of them a value that does not depend on the others',
  });
}

/** A value in which all templates are evaluated. */
function evaluated(value: unknown, where: Place, scopeAt: (where: Place) => Scope): unknown {
  try {
    if (value instanceof Secret) return secretTemplate(value, scopeAt(where));
    if (typeof value === 'string') return evaluateTemplate(value, scopeAt(where));
    if (typeof value === 'number') return specialNumber(value, where);
  } catch (thrown) {
    throw thrown instanceof PlayError && !failures.has(thrown) ? withPlace(thrown, where) : thrown;
  }
  if (typeof value !== 'object' || value === null) return value;
  const places = templatesIn.get(value) ?? unmarked(value, where);
  const item = (key: string | number, each: unknown) => {
    const place = places.get(key);
    return place === undefined ? each : evaluated(each, place, scopeAt);
  };
  if (Array.isArray(value)) return value.map((each, i) => item(i, each));
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, item(key, each)]));
}

/** A value that was not read from a file: every text in it can be a template. */
function unmarked(value: object, where: Place): ReadonlyMap<string | number, Place> {
  const hasTemplate = (item: unknown): boolean =>
    typeof item === 'string'
      ? isTemplate(item)
      : typeof item === 'object' && item !== null && Object.values(item).some(hasTemplate);
  const entries: [string | number, unknown][] = Array.isArray(value)
    ? [...value.entries()]
    : Object.entries(value);
  return new Map(entries.flatMap(([key, item]) => (hasTemplate(item) ? [[key, where] as const] : [])));
}

/** A template in an encrypted file: its value is a secret, and so is the text of its expressions. */
function secretTemplate(template: Secret, scope: Scope): unknown {
  try {
    const value = evaluateTemplate(template.reveal(), scope);
    return typeof value === 'string' || typeof value === 'number' ? new Secret(String(value)) : value;
  } catch (thrown) {
    if (!(thrown instanceof PlayError) || failures.has(thrown)) throw thrown;
    throw inputError('its template is wrong', {
      why: 'the details are not shown, because the value is secret',
    });
  }
}

/** A variable as it is written, and where its first template is. Null if it is not set. */
export function writtenVar(vars: Vars, name: string): { readonly value: Value; readonly template?: Place } {
  const { get, value = null } = Object.getOwnPropertyDescriptor(vars, name) ?? {};
  const source = get && getters.get(get);
  return source ? { value: source.raw, template: source.where } : { value };
}

/** The places of the templates directly in a list or a map. @param where its first template */
export function templatesOf(container: object, where: Place): ReadonlyMap<string | number, Place> {
  return templatesIn.get(container) ?? unmarked(container, where);
}
