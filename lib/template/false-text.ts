// Jinja counts every text as true, also the text `false`. A condition of a run refuses it.
import { inputError } from '../util/errors.ts';
import { perRun } from '../util/run-scope.ts';
import type { Node } from './syntax/syntax.ts';
import { isTrue } from './values.ts';

/** The words that a reader takes for false. */
export const FALSE_WORD = /^(?:false|no|off)$/i;

/** `untyped` has the variables from `-e` or INI, in which `no` and `off` may mean false too. Unset if the run allows such texts. */
export const falseTexts = perRun((): { untyped?: ReadonlySet<string> } => ({}));

/** The truth of a condition. @throws PlayError `input` if it is a variable whose text means false */
export function isMet(condition: Node, value: unknown): boolean {
  if (typeof value !== 'string' || !FALSE_WORD.test(value)) return isTrue(value);
  const { untyped } = falseTexts();
  const name = variablesIn(condition).find((each) => untyped && (untyped.has(each) || /^f/i.test(value)));
  if (name === undefined) return true;
  throw inputError(`${name} is the text "${value}", which counts as true in a condition`, {
    next: `write ${name} | bool for a boolean, or ${name} != '' for a text`,
  });
}

/** The variables whose value an expression may return unchanged. */
function variablesIn(node: Node): readonly string[] {
  if (node.kind === 'name') return [node.name];
  if (node.kind === 'filter') return variablesIn(node.of);
  return node.kind === 'binary' ? [...variablesIn(node.right), ...variablesIn(node.left)] : [];
}
