// Jinja counts every text as true, also the text `false`. A condition of a run refuses it.
import { inputError } from '../util/errors.ts';
import { perRun } from '../util/run-scope.ts';
import type { Node } from './syntax/syntax.ts';
import { isTrue } from './values.ts';

/** The words that a reader takes for false. */
export const FALSE_WORD = /^(?:false|no|off)$/i;

/** `untyped` has the variables that get such a word from `-e` or INI, where `no` and `off` may mean false too. Unset if the run allows such texts. */
export const falseTexts = perRun((): { untyped?: Set<string> } => ({}));

/** Notes that the template of a variable has read another variable. */
export function inheritUntyped(reader: string | undefined, name: string): void {
  const { untyped } = falseTexts();
  if (reader !== undefined && untyped?.has(name)) untyped.add(reader);
}

/** The truth of a condition. @throws PlayError `input` if it is a variable whose text means false */
export function isMet(condition: Node, value: unknown): boolean {
  if (typeof value !== 'string' || !FALSE_WORD.test(value)) return isTrue(value);
  const { untyped } = falseTexts();
  const name = variablesIn(condition).find(
    (each) => untyped && (untyped.has(each.replace(/[.[].*/, '')) || /^f/i.test(value)),
  );
  if (name === undefined) return true;
  throw inputError(`${name} is the text "${value}", which counts as true in a condition`, {
    next: `write ${name} | bool for a boolean, or ${name} != '' for a text`,
  });
}

/** The variables whose value an expression may return unchanged. */
function variablesIn(node: Node): readonly string[] {
  if (node.kind === 'name') return [node.name];
  if (node.kind === 'member') {
    const key = node.dotted && node.key.kind === 'literal' ? `.${node.key.value}` : '[…]';
    return variablesIn(node.of).map((name) => name + key);
  }
  if (node.kind === 'filter') return variablesIn(node.of);
  return node.kind === 'binary' ? [...variablesIn(node.right), ...variablesIn(node.left)] : [];
}
