import { type Inventory, type InventoryHost, inputError } from '../../lib/index.ts';
import { runName } from './ledger/record.ts';
import { SCENARIOS, scenarioNamed } from './scenarios.ts';
import { labOf } from './site.ts';

/** One run of a scenario. */
export interface PlannedRun {
  readonly name: string;
  readonly scenario: string;
  readonly run: number;
}

/**
 * Lists the runs of a fault-injection test. The control scenario runs once, and then each other scenario runs `repeats`
 * times.
 * @param scenarios names separated by commas, or `all`. `cut-link:5` overrides `repeats`. Without a spare host, `all`
 * excludes `scale`
 * @throws PlayError `input` for a scenario that doesn't exist
 */
export function proofRuns(
  scenarios: string,
  repeats: number,
  spare: string | undefined,
): readonly PlannedRun[] {
  const all = SCENARIOS.filter(({ name }) => name !== 'scale' || spare !== undefined);
  const wanted = new Map(
    scenarios === 'all'
      ? all.map(({ name }) => [name, repeats])
      : scenarios.split(',').map((text) => withRepeats(text.trim(), repeats)),
  );
  wanted.delete('control');
  if (wanted.has('scale') && spare === undefined) {
    throw inputError('the scenario scale needs a spare host', {
      next: '-e spare=HOST',
    });
  }
  const runs = [...wanted].flatMap(([scenario, times]) =>
    Array.from({ length: times }, (_, i) => ({ scenario, run: i + 1 })),
  );
  return [{ scenario: 'control', run: 1 }, ...runs].map((run) => ({ ...run, name: runName(run) }));
}

function withRepeats(text: string, repeats: number): [string, number] {
  const [, name = text, times] = /^(.*):([1-9]\d*)$/.exec(text) ?? [];
  return [scenarioNamed(name).name, times === undefined ? repeats : Number(times)];
}

/**
 * Returns the inventory with the controller added as `localhost`, plus the names of the cluster's hosts and of its lab,
 * if any.
 */
export function withController(inventory: Inventory): {
  readonly inventory: Inventory;
  readonly hosts: readonly string[];
  /** Undefined when the cluster is not a lab. */
  readonly lab: string | undefined;
} {
  const localhost: InventoryHost = {
    name: 'localhost',
    groups: [],
    place: () => ({}),
    definitions: () => [],
    ...inventory.hosts.get('localhost'),
    vars: { ansible_connection: 'local', ansible_become: false },
  };
  const all = [...inventory.hosts.values()];
  const hosts = all.filter(({ groups }) => groups.includes('brokers') || groups.includes('proxies'));
  return {
    inventory: { ...inventory, hosts: new Map([...inventory.hosts, ['localhost', localhost]]) },
    hosts: hosts.map(({ name }) => name),
    lab: labOf(hosts.map(({ vars }) => ({ inventoryVars: vars }))),
  };
}
