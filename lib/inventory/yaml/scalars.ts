import { isScalar, type Node, type Scalar } from 'yaml';
import { booleanOf } from '../vars/boolean-words.ts';

/** The text of a node that is a boolean only in YAML 1.1, such as `no`. */
export function booleanWord(node: Node | null): string | undefined {
  if (!isScalar(node) || booleanOf(node.source ?? '') === undefined) return undefined;
  const isBoolean = node.tag === undefined ? node.type === 'PLAIN' : node.tag === 'tag:yaml.org,2002:bool';
  return isBoolean ? node.source : undefined;
}

export function isMergeKey(key: Scalar): boolean {
  return typeof key.value === 'symbol' && key.value.description === '<<';
}

export function keyText(key: Scalar | null): { key: string; isString: boolean } {
  if (typeof key?.value === 'string') return { key: key.value, isString: true };
  return { key: key?.source ?? '', isString: false };
}
