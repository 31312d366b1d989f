import type { Inventory } from '../inventory/inventory.ts';
import { hasVariable } from '../inventory/unparsed.ts';
import { type ExtraVars, extraVarPlace } from '../inventory/vars/extra-vars.ts';
import type { Play } from '../model/play.ts';
import { inputError, type Place } from '../util/errors.ts';
import { Mistakes } from '../util/mistakes.ts';
import { playFiles } from './play-files.ts';
import { allFiles } from './role-files.ts';

/** The `removedVars` of all roles of these plays: what to do, by variable. */
export function removedVarsOf(plays: readonly Play[]): ReadonlyMap<string, string> {
  const tables = new Set(plays.flatMap(({ roles = [] }) => roles.map(({ removedVars }) => removedVars)));
  return new Map([...tables].flatMap((table = {}) => Object.entries(table)));
}

/** @throws PlayError `input` for each removed variable that `-e`, the inventory or the playbook sets, with its first place */
export function refuseRemovedVars(plays: readonly Play[], inventory: Inventory, extra: ExtraVars): void {
  const placeOf = (name: string): Place | undefined => {
    if (Object.hasOwn(extra.vars, name)) return extraVarPlace(extra, name);
    const host = inventory.hosts.values().find((each) => hasVariable(each, name));
    if (host) return host.place(name);
    const [group] = inventory.tree?.entries().find(([, { vars }]) => Object.hasOwn(vars, name)) ?? [];
    if (group) return inventory.groupPlaces?.get(group) ?? {};
    if (plays.some(({ roles }) => roles?.some(({ given }) => given[name] !== undefined)))
      return { file: 'the playbook' };
    return files.find(({ entries }) => entries.has(name))?.entries.get(name)?.place;
  };
  const removed = removedVarsOf(plays);
  const files = removed.size === 0 ? [] : plays.flatMap((play) => allFiles(playFiles(play)));
  const mistakes = new Mistakes();
  for (const [name, next] of removed) {
    const where = placeOf(name);
    if (where) mistakes.add(inputError(`the variable ${name} no longer exists`, { where, next }));
  }
  mistakes.refuse();
}
