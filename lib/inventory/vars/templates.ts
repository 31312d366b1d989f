import { FALSE_WORD } from '../../template/false-text.ts';
import { isTemplate } from '../../template/template.ts';
import { watchLike } from '../../util/absent-reads.ts';
import type { Place } from '../../util/errors.ts';
import type { Inventory, InventoryHost, Value, Vars } from '../inventory.ts';
import { falseTextsIn, noteRead } from './code-reads.ts';
import { getters, hosts, isTemplateRefusal, read, type Slot, templatesIn } from './evaluation.ts';
import { numberWarning } from './special-numbers.ts';
import type { HostScope } from './template-scope.ts';

export { isTemplate };

/** Variables with at least one template. */
const templated = new WeakSet<object>();
/** Results of {@link overlay}, so that their values are evaluated only once. */
const overlays = new WeakMap<object, WeakMap<object, Vars>>();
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
      return noteRead(name, read(this, name, raw, where).value);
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
    const bind = () => {
      if (templated.has(host.vars)) hosts.set(host.vars, { host, inventory });
    };
    if (host.unparsed) host.unparsed.afterParsing = bind;
    else bind();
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
  // If a literal begins with a spread, V8 11 creates a new hidden class for each property that is added later, such as a fact.
  if (!templated.has(vars) && !templated.has(over))
    return { __proto__: Object.prototype as Vars, ...vars, ...over };
  const before = overlays.get(vars)?.get(over);
  if (before !== undefined) return before;
  const both = { ...Object.getOwnPropertyDescriptors(vars), ...Object.getOwnPropertyDescriptors(over) };
  const merged: Vars = watchLike(over, watchLike(vars, Object.defineProperties({}, both)));
  templated.add(merged);
  const scope = hosts.get(vars) ?? hosts.get(over);
  if (scope !== undefined) hosts.set(merged, scope);
  const results = overlays.get(vars) ?? new WeakMap<object, Vars>();
  overlays.set(vars, results.set(over, merged));
  return merged;
}

/** These variables of a host. Their templates see each other. */
export function boundVars(slots: ReadonlyMap<string, Slot>, scope: HostScope): Vars {
  const vars: Vars = Object.defineProperties({}, Object.fromEntries(slots));
  templated.add(vars);
  hosts.set(vars, scope);
  return vars;
}

/** The variables with converted values. The selected values and the results of all getters are converted when they are read. */
export function mappedVars(
  vars: Vars,
  isSelected: (value: unknown) => boolean,
  convert: (value: unknown) => unknown,
): Vars {
  const slots: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(vars);
  const names = Object.keys(vars).filter((name) => slots[name]?.get || isSelected(slots[name]?.value));
  if (names.length === 0) return vars;
  for (const name of names)
    slots[name] = { get: () => convert(vars[name]), enumerable: true, configurable: true };
  const mapped: Vars = watchLike(vars, Object.defineProperties({}, slots));
  templated.add(mapped);
  return mapped;
}

/** The variables, with reads that are noted also for texts that mean false and for these names. Templates always note theirs. */
export function withNotedReads(vars: Vars, doubtful: ReadonlySet<string | undefined>): Vars {
  const slots: [string, PropertyDescriptor][] = [];
  for (const name of Object.keys(vars)) {
    const { get, value } = Object.getOwnPropertyDescriptor(vars, name) ?? {};
    const canBeFalse = typeof value === 'string' ? FALSE_WORD.test(value) : typeof value === 'object';
    if (!get && (doubtful.has(name) || (canBeFalse && falseTextsIn(name, value).length > 0)))
      slots.push([name, { get: () => noteRead(name, value), enumerable: true, configurable: true }]);
  }
  if (slots.length === 0) return vars;
  const noted: Vars = Object.defineProperties({}, Object.fromEntries(slots));
  templated.add(noted);
  return overlay(vars, noted);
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

/** Returns all variables whose templates can be evaluated. */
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

/** Warnings for numbers of a host that have another value in Ansible, one sentence each. */
export function numberWarnings(vars: Vars): readonly string[] {
  if (!templated.has(vars)) return [];
  const within = (path: readonly string[], value: unknown, where: Place): readonly string[] => {
    const text =
      typeof value === 'number' || typeof value === 'string' ? numberWarning(path, value, where) : undefined;
    if (text !== undefined) return [text];
    const places = typeof value === 'object' && value !== null ? templatesIn.get(value) : undefined;
    return Object.entries(places === undefined ? {} : (value as object)).flatMap(([key, item]) => {
      const place = places?.get(Array.isArray(value) ? Number(key) : key);
      return place === undefined ? [] : within([...path, key], item, place);
    });
  };
  return Object.entries(Object.getOwnPropertyDescriptors(vars)).flatMap(([name, { get }]) => {
    const source = get && getters.get(get);
    return source === undefined ? [] : within([name], source.raw, source.where);
  });
}

/** A variable as it is written, and where its first template is. Null if it is not set. */
export function writtenVar(vars: Vars, name: string): { readonly value: Value; readonly template?: Place } {
  const { get, value = null } = Object.getOwnPropertyDescriptor(vars, name) ?? {};
  const source = get && getters.get(get);
  return source ? { value: source.raw, template: source.where } : { value };
}
