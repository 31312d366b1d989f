import type { Inventory } from '../../inventory/inventory.ts';
import { loadedOrigin } from '../../inventory/vars/decrypted-strings.ts';
import { writtenVar } from '../../inventory/vars/templates.ts';
import { sourceOf } from '../../util/files/source-of.ts';
import { mapUrlPasswords } from '../../util/secrets/credential-names.ts';
import { SECRET_NAME } from '../../util/secrets/origin.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { playbookFiles } from '../../validation/mistakes/odd-texts.ts';

/** The playbook's code, the names of hosts and groups, and the values of variables that are neither secret nor encrypted. */
export function openText(playbook: object, { hosts, groups }: Inventory): string {
  const valuesIn = (value: unknown, key: string): readonly string[] => {
    if (SECRET_NAME.test(key)) return [];
    if (typeof value === 'string') return loadedOrigin(value) ? [] : [mapUrlPasswords(value, () => '')];
    return value instanceof Secret
      ? []
      : Object.entries(value ?? {}).flatMap(([at, part]) => valuesIn(part, at));
  };
  const values = [...hosts.values()].flatMap(({ vars }) =>
    Object.keys(vars).flatMap((name) => valuesIn(writtenVar(vars, name).value, name)),
  );
  const code = playbookFiles.get(playbook)?.map(sourceOf) ?? [];
  return [...new Set([...code, ...hosts.keys(), ...groups.keys(), ...values])].join('\n');
}
