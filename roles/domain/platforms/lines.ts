import type { GateContext, HostView } from '../../../lib/index.ts';

const OR_BY_HAND = ' (you can also open the ports yourself, or set rabbit_firewall: ignore)';

/** What the hosts of a group lack. */
interface Refusal {
  readonly group: string;
  readonly reasons: readonly string[];
  /** Inventory lines, each with the hosts that need it. */
  readonly lines: readonly (readonly [text: string, hosts: readonly HostView[]])[];
  /** The reasons about firewalls. */
  readonly blocked: readonly string[];
}

/** A gate's reasons. The last one has the lines that remove them all, under the names of their files. */
export function withLines(
  context: GateContext,
  { group, reasons, lines, blocked }: Refusal,
): readonly string[] {
  const members = context.next.every(({ groups }) => groups.includes(group)) ? context.group(group) : [];
  const firewall = ['rabbit_firewall: manage', members.length > 0 ? members : context.next] as const;
  const files = new Map<string, string>();
  for (const [text, hosts] of blocked.length > 0 ? [...lines, firewall] : lines) {
    const isShared = hosts.length === members.length;
    for (const { name } of isShared ? hosts.slice(0, 1) : hosts) {
      const file = isShared ? `group_vars/${group}.yml` : `host_vars/${name}.yml`;
      files.set(file, `${files.get(file) ?? `# ${file}`}\n${text}`);
    }
  }
  if (files.size === 0) return reasons;
  const title = `add the printed lines to the inventory, in place of other values${blocked.length > 0 ? OR_BY_HAND : ''}`;
  return [...reasons, ...blocked, [title, ...files.values()].join('\n')];
}
