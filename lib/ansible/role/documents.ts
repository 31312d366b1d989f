// The playbook, the inventory and the extra variables of one `ansible-playbook`.
import { dirname } from 'node:path';
import type { Written, WrittenVars } from '../../inventory/vars/as-written.ts';
import type { Foreign, ForeignJob } from '../../model/foreign.ts';
import type { RoleSearch } from './outline.ts';
import { mapOf } from './yaml.ts';

/** One call of `ansibleRole`. */
export interface AnsibleRole extends Foreign, RoleSearch {
  readonly vars: Written;
  readonly gatherFacts: boolean | undefined;
}

export type RoleEntry = AnsibleRole & { readonly tags: readonly string[] };

const CONNECTION = 'ts_play';
/** They say how ts-play reaches a host. Ansible may not even have such plugins. */
const OURS = new Set(['ansible_connection', 'ansible_become_method']);

export function playbookOf(job: ForeignJob, roles: readonly RoleEntry[]): Written {
  const { play, playHosts, become, strategy } = job;
  const wishes = roles.map(({ gatherFacts }) => gatherFacts);
  const entries = roles.map(({ name, vars, tags }) => mapOf({ role: name, vars, tags: { items: tags } }));
  const only = mapOf({
    name: play,
    hosts: { items: playHosts },
    connection: CONNECTION,
    strategy,
    gather_facts: wishes.includes(false) ? false : wishes.find(Boolean),
    become: become === undefined ? undefined : become !== false,
    become_user: typeof become === 'string' ? become : undefined,
    roles: { items: entries },
  });
  return { items: [only] };
}

/** Each host has its variables merged, as their precedence among each other is settled. */
export function inventoryOf(job: ForeignJob): Written {
  const { hosts, groups } = job.inventory;
  const implicit = implicitHosts(job);
  const names = new Set([...(groups.get('all') ?? []), ...hosts.keys()]);
  const host = (name: string): Written => {
    const { vars = new Map(), file = null } = hosts.get(name) ?? {};
    const own = new Map([
      ['inventory_file', file],
      ['inventory_dir', file && dirname(file)],
      ...theirs(vars),
    ]);
    if (implicit.includes(name))
      own.set('ansible_python_interpreter', { template: '{{ ansible_playbook_python }}' });
    // Without the variable, a task may choose the connection `local`.
    if (vars.has('ansible_connection')) own.set('ansible_connection', CONNECTION);
    return { pairs: [...own.set('ts_play_host', name)] };
  };
  const group = (members: readonly string[]) =>
    mapOf({ hosts: { pairs: members.map((name) => [name, null]) } });
  const children = [...groups].filter(([name]) => name !== 'all');
  return mapOf({
    all: mapOf({
      hosts: { pairs: [...names].map((name) => [name, host(name)]) },
      children: { pairs: children.map(([name, members]) => [name, group(members)]) },
    }),
  });
}

/** The hosts of the play that the inventory lacks: `localhost`. As in Ansible, they belong to no group. */
export function implicitHosts({ inventory: { groups }, playHosts }: ForeignJob): readonly string[] {
  const listed = new Set(groups.get('all'));
  return playHosts.filter((name) => !listed.has(name));
}

export function extraVarsOf({ extraVars }: ForeignJob): Written {
  return { pairs: theirs(extraVars) };
}

function theirs(vars: WrittenVars): readonly (readonly [string, Written])[] {
  return [...vars].filter(([name]) => !OURS.has(name));
}
