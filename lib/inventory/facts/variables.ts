import { LazyMap, simplified, Undefined, valueAt } from '../../template/values.ts';
import { SETTINGS, unavailable } from '../vars/unavailable.ts';
import { factBook, requireFacts } from './book.ts';
import { canBeInterface, FACTS, OTHER_FACTS } from './names.ts';

const PREFIX = 'ansible_';

/** The names of the variables that are facts on every host. */
export const FACT_VARS = ['facts', ...FACTS].map((name) => PREFIX + name);

/** Whether a variable that nobody sets may be a fact. */
export function canBeFact(name: string): boolean {
  return (
    name.startsWith(PREFIX) &&
    (FACT_VARS.includes(name) ||
      (!SETTINGS.test(name) && !unavailable(name) && canBeInterface(name.slice(PREFIX.length))))
  );
}

/** The value of such a variable in a template; `undefined` if the host does not have it. */
export function factVar(host: string, name: string): unknown {
  const found = factBook().of(host, name);
  if (found instanceof Undefined) return found;
  if (name !== 'ansible_facts') return valueAt(found.ansible, name.slice(PREFIX.length));
  return new LazyMap(
    () => Object.keys(found.ansible),
    (key) => {
      if (!FACTS.includes(key) && OTHER_FACTS.test(PREFIX + key)) throw unavailable(PREFIX + key);
      return valueAt(found.ansible, key === 'ansible_local' ? 'local' : key);
    },
  );
}

const HOST = Symbol('host');

/** All hosts share them: getters of its own would cost each host more memory than its variables. */
const GETTERS = FACT_VARS.map((name) => {
  function get(this: { readonly [HOST]: string }): unknown {
    const { ansible } = requireFacts(this[HOST], name);
    return name === 'ansible_facts' ? ansible : simplified(ansible[name.slice(PREFIX.length)]);
  }
  return [name, { get, configurable: true }] as const;
});

/** Adds getters for the facts that these variables don't override. They are not enumerable, so a copy of all reads no fact. */
export function addFacts<T extends object>(host: string, vars: T): T {
  for (const [name, getter] of GETTERS)
    if (!Object.hasOwn(vars, name)) Object.defineProperty(vars, name, getter);
  return Object.defineProperty(vars, HOST, { value: host, configurable: true });
}
