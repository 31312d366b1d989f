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

/** Getters for the facts that these variables don't override. They are not enumerable, so a copy of all reads no fact. */
export function factGetters(host: string, vars: object): PropertyDescriptorMap {
  const getter = (name: string) => () => {
    const { ansible } = requireFacts(host, name);
    return name === 'ansible_facts' ? ansible : simplified(ansible[name.slice(PREFIX.length)]);
  };
  const names = FACT_VARS.filter((name) => !Object.hasOwn(vars, name));
  return Object.fromEntries(names.map((name) => [name, { get: getter(name), configurable: true }]));
}
