// A plugin such as `constructed` works on the hosts of the sources before it. Ansible gets them from us: it can't read
// TypeScript, and a script must not run twice.
import { isTemplate } from '../../../template/template.ts';
import type { Place } from '../../../util/errors.ts';
import { Secret } from '../../../util/secrets/secret.ts';
import type { Definition, Draft } from '../../draft.ts';
import { templatesOf } from '../../vars/evaluation.ts';
import type { FolderVars } from '../../vars/precedence.ts';
import { UNSAFE } from '../marked-json.ts';

type JsonVars = Readonly<Record<string, unknown>>;

/** The variables that Ansible is told, by the name of a group or a host. Secrets are left out. */
export interface Earlier {
  readonly groups: ReadonlyMap<string, JsonVars>;
  readonly hosts: ReadonlyMap<string, JsonVars>;
}

/** The variables of a draft, below those of these folders. */
export function earlierVars(draft: Draft, folders: readonly FolderVars[]): Earlier {
  const of = (kind: keyof Earlier) =>
    new Map(
      [...draft[kind].values()].map(({ name, vars }) => {
        const layers = folders.flatMap((folder) => folder[kind].get(name) ?? []);
        return [name, jsonOf([vars, ...layers.map((layer) => layer.vars)])] as const;
      }),
    );
  return { groups: of('groups'), hosts: of('hosts') };
}

/** The draft as an inventory for Ansible. */
export function earlierText(draft: Draft, { groups, hosts }: Earlier): string {
  const named = (names: Iterable<string>) => Object.fromEntries([...names].map((name) => [name, null]));
  const all = [...draft.groups.values()].map((group) => {
    const priority = group.priority === 1 ? {} : { ansible_group_priority: group.priority };
    const data = {
      hosts: group === draft.all ? Object.fromEntries(hosts) : named(group.hosts),
      children: named([...group.children].map(({ name }) => name)),
      vars: { ...groups.get(group.name), ...priority },
    };
    return [group.name, data] as const;
  });
  return JSON.stringify(Object.fromEntries(all));
}

function jsonOf(layers: readonly ReadonlyMap<string, Definition>[]): JsonVars {
  const vars = new Map(layers.flatMap((layer) => [...layer]));
  const entries = [...vars].map(([name, { value, template }]) => [name, marked(value, template)] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function marked(value: unknown, template: Place | undefined): unknown {
  if (value instanceof Secret) return undefined;
  if (typeof value === 'string')
    return template === undefined && isTemplate(value) ? { [UNSAFE]: value } : value;
  if (typeof value !== 'object' || value === null) return value;
  const places = template && templatesOf(value, template);
  if (Array.isArray(value)) return value.map((item, index) => marked(item, places?.get(index)) ?? null);
  const entries = Object.entries(value).map(([key, item]) => [key, marked(item, places?.get(key))] as const);
  return Object.fromEntries(entries.filter(([, item]) => item !== undefined));
}
