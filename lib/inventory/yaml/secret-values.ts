import { isScalar, type Node, type Scalar } from 'yaml';
import { inputError, type Place } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import { currentVault, VaultedSecret } from '../../vault/current.ts';
import { taggedSecret } from '../../vault/tags.ts';
import { isTemplate } from '../vars/templates.ts';

/** Keys of a group whose value may be the name of a host or group, which is no secret. */
const NAMES: ReadonlySet<string> = new Set(['hosts', 'children']);

/**
 * The secret that a YAML node with a tag such as `!vault` means.
 * @param isRoot the node is the whole document
 * @throws PlayError `input` if it can't be one
 */
export function secretValue(node: Node, tag: string, where: Place, isRoot: boolean): Secret {
  const text = isScalar(node) ? node.value : undefined;
  if (isRoot) {
    throw inputError(`the file contains only one value with the tag ${tag}`, {
      where,
      next: 'to encrypt the whole file: ts-play vault encrypt FILE',
    });
  }
  if (tag === '!secret' && typeof text === 'string' && isTemplate(text)) {
    throw inputError('a value with the tag !secret contains a template', {
      where,
      next: 'remove the tag: the result of a template that uses a secret is already secret',
    });
  }
  return taggedSecret(tag, text, where);
}

/** A `!vault` value as an ordinary string. Without its password it stays a secret, which fails only if it is used. */
export function publicValue(value: Secret): string | Secret {
  if (!(value instanceof VaultedSecret)) return value;
  return orUndefined(() => currentVault().open(value.vaultText, 'the value', {}).asText()) ?? value;
}

/** The keys that lead to a value, without the groups and the host that precede a variable in an inventory. */
export function variableKeys(keys: readonly string[]): readonly string[] {
  const rest = keys.slice(keys[1] === 'hosts' ? 3 : 2);
  if (rest.length === 0) return keys;
  if (keys[1] === 'children') return variableKeys(rest);
  return keys[1] === 'hosts' || keys[1] === 'vars' ? rest : keys;
}

/** In an encrypted inventory, the value of `hosts: web1`, which is a name. */
export function nameIn(key: Scalar | null, value: Node | null): { readonly value?: string } {
  const isName = typeof key?.value === 'string' && NAMES.has(key.value);
  return isName && isScalar(value) && typeof value.value === 'string' ? { value: value.value } : {};
}
