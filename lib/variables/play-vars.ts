import { requireFacts } from '../inventory/facts/book.ts';
import { addFacts } from '../inventory/facts/variables.ts';
import type { Inventory, InventoryHost, Vars } from '../inventory/inventory.ts';
import { hasVariable } from '../inventory/unparsed.ts';
import { type ExtraVars, extraVarPlace } from '../inventory/vars/extra-vars.ts';
import { overridden } from '../inventory/vars/merge.ts';
import { overlay } from '../inventory/vars/templates.ts';
import { externalPlayOf } from '../model/external.ts';
import type { RoleHost } from '../model/host-view.ts';
import type { ParametricPlaybook, Play, Playbook, TaskHost } from '../model/play.ts';
import type { Layout, Step } from '../model/step.ts';
import { inputError } from '../util/errors.ts';
import { Mistakes } from '../util/mistakes.ts';
import { didYouMean } from '../util/text/nearest.ts';
import type { CheckedVars } from '../validation/schema/schema.ts';
import type { HostViews } from './host-views.ts';
import { playFiles } from './play-files.ts';
import { namesInFiles } from './role-files.ts';
import { acceptedNames, roleVars } from './vars.ts';

/** Variables that connections and ts-play read. They convert their own texts. */
export const RESERVED = /^(?:ansible|lab|ts_play)_/;

/**
 * The variables of a host for the play's own tasks: those in the play's schema, or all and the facts if it has none.
 * @param schema null for all variables
 * @throws PlayError `input` with the place of a value that doesn't match the schema
 */
export function taskVars(
  play: Omit<Play, 'hosts'>,
  host: InventoryHost,
  views: HostViews,
  schema: Play['vars'] | null = play.vars,
): Vars | CheckedVars {
  const { name, roles = [], varsFiles, allow } = play;
  const scope = views.scope(host, play);
  if (!schema)
    return addFacts(
      host.name,
      roles.length > 0 || varsFiles
        ? scope.vars
        : scope.watched(overlay(overridden(host, views.extra.vars), {})),
    );
  const use = { kind: 'play', name, prefix: '', schema, given: {}, tags: [], steps: [] } as const;
  return roleVars({ role: { ...use, allow, validate: () => {} }, host, extra: views.extra, scope });
}

/** The host for the function of a play's tasks. A copy of it has no `facts`, and so does not read them. */
export function taskHost(host: RoleHost<CheckedVars>): TaskHost {
  const get = () => requireFacts(host.name, 'facts').typed;
  return Object.defineProperty({ ...host }, 'facts', { get }) as unknown as TaskHost;
}

/** A step of a role. The one that stands for its `tasks` gets hosts with facts, like the tasks of a play. */
export function withHostFacts(
  step: Step<CheckedVars>,
  withFacts: (host: RoleHost<CheckedVars>) => unknown = taskHost,
): Step<CheckedVars> {
  if (!('takesFacts' in step)) return step;
  const layout = (step as unknown as () => (host: unknown) => ReturnType<Layout<CheckedVars>>)();
  return () => (host) => layout(withFacts(host));
}

/** The step of another program's role. Its condition gets hosts with facts. */
export function withTaskHosts(step: Step<CheckedVars>): Step<CheckedVars> {
  return async (context) => {
    const layout = (await step(context)) as (host: unknown) => ReturnType<Layout<CheckedVars>>;
    return (host) => layout(taskHost(host));
  };
}

/**
 * Refuses unknown variables in `-e`, but only if a play of the playbook declares its variables. Known are those of the
 * inventory and of the schemas of roles, plays and the playbook.
 * @throws PlayError `input`
 */
export function refuseUnknownExtraVars(
  requested: Playbook | ParametricPlaybook,
  { plays }: Playbook,
  inventory: Inventory,
  extra: ExtraVars,
): void {
  const uses = plays.flatMap(({ roles = [] }) => roles);
  const own = plays.flatMap(({ vars }) => (vars === undefined ? [] : [vars]));
  // Nobody knows the variables of another program's roles and plays.
  if (own.length === 0 || plays.some(externalPlayOf) || uses.some(({ foreign: external }) => external))
    return;
  const ofRoles = uses.map(({ schema }) => schema);
  const schemas = [...own, ...ofRoles, ...('params' in requested ? [requested.params] : [])];
  const declared = new Set(schemas.flatMap(acceptedNames));
  for (const { source } of uses) for (const name of namesInFiles(source)) declared.add(name);
  for (const name of plays.map(playFiles).flatMap(namesInFiles)) declared.add(name);
  const hosts = [...inventory.hosts.values()];
  const mistakes = new Mistakes();
  for (const name of Object.keys(extra.vars)) {
    if (declared.has(name) || RESERVED.test(name)) continue;
    if (hosts.some((host) => hasVariable(host, name))) continue;
    mistakes.add(
      inputError(`unknown variable ${name}`, {
        where: extraVarPlace(extra, name),
        why: 'no play, role or host has a variable with this name',
        next: didYouMean(name, declared) ?? `the playbook's variables are: ${[...declared].join(', ')}`,
      }),
    );
  }
  mistakes.refuse();
}
