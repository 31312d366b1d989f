import type { GroupNode, Inventory } from '../../inventory/inventory.ts';
import { inputError } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import type { VarsOfHost } from './json.ts';

/** The variables to show in a graph. */
export interface GraphVars {
  readonly ofHost: VarsOfHost;
  ofGroup(name: string): Readonly<Record<string, unknown>>;
}

/**
 * The tree of a group, as `ansible-inventory --graph` prints it.
 * @param chosen the hosts to show
 * @throws PlayError `input` for an unknown group
 */
export function graphOf(
  { tree = new Map<string, GroupNode>(), hosts }: Pick<Inventory, 'tree' | 'hosts'>,
  top: string,
  chosen: ReadonlySet<string>,
  vars?: GraphVars,
): string {
  if (!tree.has(top)) {
    throw inputError(`there is no group "${top}"`, {
      next: didYouMean(top, tree.keys()) ?? `the groups are: ${[...tree.keys()].join(', ')}`,
    });
  }
  return linesOf(top, 0).join('\n');

  function linesOf(name: string, depth: number): readonly string[] {
    const { children = [], hosts: own = [] } = tree.get(name) ?? {};
    const inner = depth + 1;
    return [
      line(`@${name}:`, depth),
      ...children.flatMap((child) => linesOf(child, inner)),
      ...(name === 'all'
        ? []
        : own.filter((host) => chosen.has(host)).flatMap((host) => hostLines(host, inner))),
      ...(vars === undefined ? [] : varLines(vars.ofGroup(name), inner)),
    ];
  }

  function hostLines(name: string, depth: number): readonly string[] {
    const host = hosts.get(name);
    const own = host === undefined || vars === undefined ? {} : vars.ofHost(host);
    return [line(name, depth), ...varLines(own, depth + 1)];
  }
}

function varLines(vars: Readonly<Record<string, unknown>>, depth: number): readonly string[] {
  return Object.keys(vars)
    .sort()
    .map((name) => line(`{${name} = ${shown(vars[name])}}`, depth));
}

/** A value on one line: strings without quotes, everything else as JSON. */
export function shown(value: unknown): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? 'undefined');
  return text === '"***"' ? '***' : text.replaceAll('\n', '\\n');
}

function line(text: string, depth: number): string {
  return depth === 0 ? text : `${'  |'.repeat(depth)}--${text}`;
}
