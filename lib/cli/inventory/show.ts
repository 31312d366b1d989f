import type { InventoryHost } from '../../inventory/inventory.ts';
import { limitHosts } from '../../inventory/patterns/patterns.ts';
import { isTemplate, numberWarnings } from '../../inventory/vars/templates.ts';
import type { Sources } from '../../job/open.ts';
import { inputError, PlayError } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { writeErr } from '../process/terminal.ts';
import { loadGiven } from '../project/plays.ts';
import { roleVarsOf, schemasOf, shippedRoleVars } from '../project/role-vars.ts';
import { loadSources, type SourceFlags } from '../project/sources.ts';
import { explained } from './explain.ts';
import { graphOf, shown } from './graph.ts';
import { HostVars } from './host-vars.ts';
import { listOf, toJson } from './json.ts';
import { playbookValues } from './playbook-values.ts';

/** The flags of `ts-play inventory`, as commander gives them. */
export interface InventoryFlags extends SourceFlags {
  readonly list?: true;
  readonly host?: string;
  /** True for the group `all`. */
  readonly graph?: string | true;
  readonly vars?: true;
  readonly explain?: string;
}

const ACTIONS = ['list', 'host', 'graph', 'explain'] as const;
const USAGE = 'ts-play inventory --graph -i inventory.yml';

/**
 * The text that `ts-play inventory` prints.
 * @param given the words that are not options
 * @throws PlayError `input`
 */
export async function showInventory(given: readonly string[], flags: InventoryFlags): Promise<string> {
  const { words, graph } = splitGraph(given, flags);
  refuseActions(flags);
  const [host, playbook] = flags.explain === undefined ? [flags.host, words[0]] : [words[0], words[1]];
  const most = flags.explain === undefined ? 1 : 2;
  if (words.length > most) throw inputError(`unexpected argument "${words[most]}"`, { next: USAGE });
  const sources = await loadSources(flags, playbook, 'ts-play inventory …');
  const { inventory } = sources;
  for (const text of new Set([...inventory.hosts.values()].flatMap((each) => numberWarnings(each.vars))))
    writeErr(`warning: ${text}\n`);
  const vars = await hostVars(sources, playbook);
  if (flags.explain !== undefined) {
    if (host === undefined) {
      throw inputError('--explain needs a host, too', {
        next: `ts-play inventory --explain ${flags.explain} HOST`,
      });
    }
    return explain(flags.explain, hostNamed(host, sources), vars);
  }
  if (host !== undefined) return toJson(vars.all(hostNamed(host, sources)));
  const all = [...inventory.hosts.keys()];
  const chosen = new Set(flags.limit === undefined ? all : limitHosts(all, flags.limit, inventory));
  const ofHost = (each: InventoryHost) => vars.all(each);
  if (flags.list) return toJson(listOf(inventory, chosen, ofHost));
  const ofGroup = (name: string) =>
    Object.fromEntries(
      Object.entries(inventory.tree?.get(name)?.vars ?? {}).map(([key, value]) => [
        key,
        vars.hidden(key, value),
      ]),
    );
  return graphOf(inventory, graph, chosen, flags.vars && { ofHost, ofGroup });
}

/** `--graph site.ts` is a graph of all groups, with a playbook. */
function splitGraph(
  words: readonly string[],
  { graph }: InventoryFlags,
): { readonly words: readonly string[]; readonly graph: string } {
  if (typeof graph !== 'string') return { words, graph: 'all' };
  return /\.[cm]?[jt]s$/.test(graph) ? { words: [graph, ...words], graph: 'all' } : { words, graph };
}

function refuseActions(flags: InventoryFlags): void {
  const given = ACTIONS.filter((action) => flags[action] !== undefined);
  if (given.length === 0) {
    throw inputError('nothing to show', {
      next: 'add --list, --host NAME, --graph or --explain VARIABLE HOST',
    });
  }
  if (given.length > 1) {
    throw inputError(`${given.map((action) => `--${action}`).join(' and ')} can't be combined`, {
      next: 'use only one of them',
    });
  }
  if (flags.vars && flags.graph === undefined) {
    throw inputError('--vars has no effect without --graph', { next: `${USAGE} --vars` });
  }
}

async function hostVars(sources: Sources, given: string | undefined): Promise<HostVars> {
  const ofShipped = await shippedRoleVars();
  if (given === undefined) return new HostVars(sources, schemasOf(ofShipped));
  const playbook = await loadGiven(given);
  const [roles, values] = await Promise.all([roleVarsOf(playbook), playbookValues(playbook, sources)]);
  return new HostVars(sources, schemasOf([...roles, ...ofShipped]), values);
}

function hostNamed(name: string, { inventory: { hosts } }: Sources): InventoryHost {
  const host = hosts.get(name);
  if (host !== undefined) return host;
  throw inputError(`the inventory has no host "${name}"`, {
    next: didYouMean(name, hosts.keys()) ?? 'list the hosts with --graph',
  });
}

function explain(variable: string, host: InventoryHost, vars: HostVars): string {
  const values = vars.values(host, variable);
  const last = values.at(-1);
  if (last !== undefined) {
    const text = explained(variable, host.name, values);
    const hasTemplate = isTemplate(JSON.stringify(last.value) ?? '');
    return hasTemplate ? `${text}\n   = ${evaluated(variable, host, vars)}` : text;
  }
  throw inputError(`nothing sets the variable ${variable} for ${host.name}`, {
    next:
      didYouMean(variable, vars.names(host)) ?? `list its variables: ts-play inventory --host ${host.name}`,
  });
}

function evaluated(variable: string, host: InventoryHost, vars: HostVars): string {
  try {
    return shown(vars.evaluated(host, variable));
  } catch (thrown) {
    if (thrown instanceof PlayError) return [thrown.what, thrown.why].filter(Boolean).join(', ');
    throw thrown;
  }
}
