import { join } from 'node:path';
import type { Inventory } from '../../lib/inventory/inventory.ts';
import { loadInventory } from '../../lib/inventory/load.ts';
import { limitHosts, selectHosts } from '../../lib/inventory/patterns/patterns.ts';
import { parseExtraVars, withExtraVars } from '../../lib/inventory/vars/extra-vars.ts';
import { formatError, PlayError } from '../../lib/util/errors.ts';
import { absolute } from './ansible.ts';
import type { Answer, Attempt, Case, Selection } from './case.ts';

/** What ts-play makes of a case whose files are in the folder. */
export async function askUs(folder: string, question: Case): Promise<Attempt<Answer>> {
  const { sources, playbookFolder, extraVars = [], patterns = [], templated = false } = question;
  try {
    const paths = sources.map((source) => absolute(folder, source));
    const { hashBehaviour } = question;
    const loaded = await loadInventory(paths, {
      playbookFolder: playbookFolder && join(folder, playbookFolder),
      hashBehaviour,
    });
    const extra = await parseExtraVars(extraVars, folder, { hashBehaviour });
    const inventory = withExtraVars(loaded, extra.vars);
    const hosts = [...inventory.hosts.values()];
    const value: Answer = {
      hosts: hosts.map(({ name }) => name),
      groups: Object.fromEntries(inventory.groups),
      groupsOf: Object.fromEntries(hosts.map(({ name, groups }) => [name, groups])),
      vars: Object.fromEntries(
        hosts.map(({ name, vars }) => [name, templated ? evaluated(vars) : { ...vars }]),
      ),
      selected: patterns.map((selection) => select(selection, inventory, folder)),
    };
    return { value, warnings: [] };
  } catch (error) {
    return failure(error);
  }
}

function select({ pattern, limit }: Selection, inventory: Inventory, folder: string) {
  return attempt((warn) => {
    const hosts = selectHosts(pattern, inventory, warn);
    return limit === undefined ? hosts : limitHosts(hosts, limit, inventory, folder, warn);
  });
}

/** Each variable on its own: reading one may fail. */
function evaluated(vars: Readonly<Record<string, unknown>>): Record<string, Attempt<unknown>> {
  return Object.fromEntries(Object.keys(vars).map((name) => [name, attempt(() => vars[name])]));
}

function attempt<T>(work: (warn: (text: string) => void) => T): Attempt<T> {
  const warnings: string[] = [];
  try {
    return { value: work((text) => warnings.push(text)), warnings };
  } catch (error) {
    return { ...failure(error), warnings };
  }
}

/** Only a refusal of the input is an answer; any other error is a fault. */
function failure(error: unknown): { error: string; warnings: string[] } {
  if (!(error instanceof PlayError) || error.kind !== 'input') throw error;
  return { error: formatError(error), warnings: [] };
}
