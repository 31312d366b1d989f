import { createHash } from 'node:crypto';
import { resource } from '../../resources.ts';
import { isMigrated } from '../queues/migrated.ts';
import { partsThatDiffer, same, shown, withSecrets } from './compare.ts';
import type { ManagedItem } from './edits.ts';
import {
  type DefinedPolicy,
  type Entities,
  entityName,
  type GlobalParameter,
  type Named,
  type Parameter,
} from './entities.ts';
import { absent, type Entity } from './entity.ts';

/** A runtime parameter, such as a shovel or a federation upstream. */
export function parameter(wanted: Parameter): Entity {
  const now = ({ parameters }: Entities) => parameters.find((each) => isThat(each, wanted));
  const isOutdated = (state: Entities) =>
    wanted.component === 'operator_policy' &&
    isOnlyForClassic(wanted.value) &&
    isMigrated(state, wanted.vhost);
  return {
    title: `parameter ${wanted.component} ${wanted.name} on ${wanted.vhost}`,
    resources: [
      resource(
        entityName('parameter', wanted.vhost, wanted.component, wanted.name),
        fingerprint(wanted.value),
      ),
    ],
    things() {
      const { vhost, component, name, value } = wanted;
      return component === 'vhost-limits'
        ? limitItems(vhost, Object(value))
        : [{ what: 'parameter', vhost, component, name }];
    },
    kept: (state) => (isOutdated(state) ? [outdated(`operator policy ${wanted.name}`, wanted.vhost)] : []),
    differences: (state) => (isOutdated(state) ? [] : valueChange('parameter', now(state), wanted.value)),
    edits: () => [
      { do: 'import', definitions: { parameters: [{ ...wanted, value: withSecrets(wanted.value) }] } },
    ],
  };
}

export function parameterAbsent(gone: Omit<Parameter, 'value'>): Entity {
  const { vhost, component, name } = gone;
  return absent(
    `parameter ${component} ${name} on ${vhost}`,
    entityName('parameter', vhost, component, name),
    ({ parameters }) => parameters.some((each) => isThat(each, gone)),
    { what: 'parameter', vhost, component, name },
  );
}

export function globalParameter(wanted: GlobalParameter): Entity {
  return {
    title: `global parameter ${wanted.name}`,
    resources: [resource(entityName('global parameter', wanted.name), fingerprint(wanted.value))],
    things: () => [{ what: 'global_parameter', name: wanted.name }],
    differences: ({ globalParameters }) =>
      valueChange(
        'global parameter',
        globalParameters.find(({ name }) => name === wanted.name),
        wanted.value,
      ),
    edits: () => [
      { do: 'import', definitions: { global_parameters: [{ ...wanted, value: withSecrets(wanted.value) }] } },
    ],
  };
}

/**
 * A global parameter of a definitions file. `rabbitmqctl` of some versions exports an object as a list of pairs, and null as text.
 * @param isExport whether a broker has written the file, so that such a list is imported as an object
 */
export function exportedParameter(wanted: GlobalParameter, isExport = true): Entity {
  const entity = globalParameter(wanted);
  const meant = { ...wanted, value: fromPairs(wanted.value) };
  const isExportOf = ({ name, value }: GlobalParameter) => {
    if (name !== wanted.name || typeof value !== 'object' || value === null) return false;
    const exported: object = JSON.parse(JSON.stringify(value, (_, each) => each ?? 'null'));
    return same(exported, meant.value);
  };
  return {
    ...entity,
    differences: (state) => (state.globalParameters.some(isExportOf) ? [] : entity.differences(state)),
    edits: (isExport ? globalParameter(meant) : entity).edits,
  };
}

/** The fields of parameters that are always objects: in operator policies, and in shovels. */
const OBJECT_FIELDS: Readonly<Record<string, RegExp>> = {
  operator_policy: /^definition$/,
  shovel: /-(?:args|properties|annotations)$/,
};

/** A runtime parameter of a definitions file. `rabbitmqctl` may export an object as a list of pairs, which the broker does not import. */
export function definedParameter(given: Parameter): Entity {
  const value = fromPairs(given.value);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return parameter(given);
  const fields = Object.entries(value).map(([key, field]) => [
    key,
    OBJECT_FIELDS[given.component]?.test(key) ? fromPairs(field) : field,
  ]);
  return parameter({ ...given, value: Object.fromEntries(fields) });
}

/** A list of pairs as an object; any other value as it is. */
export function fromPairs(value: unknown): unknown {
  const isPair = (each: unknown) => Array.isArray(each) && each.length === 2 && typeof each[0] === 'string';
  return Array.isArray(value) && value.length > 0 && value.every(isPair) ? Object.fromEntries(value) : value;
}

export function globalParameterAbsent(name: string): Entity {
  return absent(
    `global parameter ${name}`,
    entityName('global parameter', name),
    ({ globalParameters }) => globalParameters.some((each) => each.name === name),
    { what: 'global_parameter', name },
  );
}

/**
 * Limits of a virtual host. The broker keeps all of them in one parameter, so the others are written back unchanged.
 */
export function vhostLimits(vhost: string, limits: Readonly<Record<string, number>>): Entity {
  const now = (state: Entities) => limitsOf(state, vhost);
  return {
    title: `limits of virtual host ${vhost}`,
    resources: [resource(entityName('parameter', vhost, 'vhost-limits', 'limits'), fingerprint(limits))],
    things: () => limitItems(vhost, limits),
    differences(state) {
      const current = now(state);
      return Object.entries(limits).flatMap(([limit, value]) =>
        current[limit] === value
          ? []
          : [{ what: limit, from: shown(current[limit] ?? 'none'), to: String(value) }],
      );
    },
    edits: (state) => [
      {
        do: 'import',
        definitions: {
          parameters: [
            { vhost, component: 'vhost-limits', name: 'limits', value: { ...now(state), ...limits } },
          ],
        },
      },
    ],
  };
}

export function limitsOf({ parameters }: Entities, vhost: string): Readonly<Record<string, number>> {
  const found = parameters.find((each) => isThat(each, { vhost, component: 'vhost-limits', name: 'limits' }));
  // The broker returns an empty object as an empty list.
  return { ...Object(found?.value) };
}

function limitItems(vhost: string, limits: object): readonly ManagedItem[] {
  return Object.keys(limits).map((name) => ({ what: 'vhost_limit', vhost, name }));
}

/** A policy with exactly these properties. One for classic queues is left out where the queues were migrated. */
export function definedPolicy(wanted: DefinedPolicy): Entity {
  const isOutdated = (state: Entities) => isOnlyForClassic(wanted) && isMigrated(state, wanted.vhost);
  return {
    title: `policy ${wanted.name} on ${wanted.vhost}`,
    resources: [resource(entityName('policy', wanted.vhost, wanted.name), JSON.stringify(wanted))],
    policy: { ...wanted, apply_to: wanted['apply-to'], definition: Object(wanted.definition) },
    things: () => [{ what: 'policy', vhost: wanted.vhost, name: wanted.name }],
    kept: (state) => (isOutdated(state) ? [outdated(`policy ${wanted.name}`, wanted.vhost)] : []),
    differences(state) {
      if (isOutdated(state)) return [];
      const now = state.policies.find(({ vhost, name }) => vhost === wanted.vhost && name === wanted.name);
      if (now) return partsThatDiffer(now, wanted, ['pattern', 'apply-to', 'priority', 'definition']);
      return [{ what: 'policy', from: 'absent', to: shown(wanted.definition) }];
    },
    edits: () => [{ do: 'import', definitions: { policies: [{ ...wanted }] } }],
  };
}

export function policyAbsent({ vhost, name }: Named): Entity {
  return absent(
    `policy ${name} on ${vhost}`,
    entityName('policy', vhost, name),
    ({ policies }) => policies.some((each) => each.vhost === vhost && each.name === name),
    { what: 'policy', vhost, name },
  );
}

/** Whether a policy mirrors, or has a key with which it would not apply to the quorum queues that it is meant for. */
function isOnlyForClassic(policy: unknown): boolean {
  const { definition, 'apply-to': to } = Object(policy);
  return Object.keys(Object(definition)).some(
    (key) =>
      key.startsWith('ha-') || (to !== 'classic_queues' && /^queue-(mode|master-locator|version)$/.test(key)),
  );
}

function outdated(what: string, vhost: string): string {
  return `the ${what} on ${vhost} is not set, because it has keys for classic queues, and the queues were migrated: replace it in the inventory with the policies that the broker lists now`;
}

function valueChange(what: string, now: { readonly value: unknown } | undefined, value: unknown) {
  if (now === undefined) return [{ what, from: 'absent', to: shown(value) }];
  return same(now.value, value) ? [] : [{ what: 'value', from: shown(now.value), to: shown(value) }];
}

function isThat(each: Parameter, that: Omit<Parameter, 'value'>): boolean {
  return each.vhost === that.vhost && each.component === that.component && each.name === that.name;
}

/** A hash for the resource, since the value may contain a password. */
function fingerprint(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12);
}
