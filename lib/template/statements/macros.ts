import { inputError } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { called } from '../budget.ts';
import { evaluate } from '../evaluate.ts';
import type { Arguments, Callable } from '../operations.ts';
import { BODY, type CodeOf, type Macro } from '../syntax/syntax.ts';
import { assign, captured, type Frame, inner } from './frame.ts';

/** A macro as a value. It sees the variables of the frame that defines it. */
export function macroOf(macro: Macro, frame: Frame): Callable {
  return (args) =>
    called(() =>
      captured(frame, (own) => {
        bind(macro, args, own);
        frame.renderer.run(macro.body, own);
      }),
    );
}

/** The statement `call`: the macro gets the body as its argument `caller`. */
export function callWithBody({ call, caller }: CodeOf<'call'>, frame: Frame): unknown {
  const { scope } = assign(BODY, macroOf(caller, frame), inner(frame));
  const named = [...call.args.named, ['caller', { kind: 'name', name: BODY }] as const];
  return evaluate({ ...call, args: { ...call.args, named } }, scope);
}

function bind(
  { name, parameters, uses }: Macro,
  { positional, named }: Arguments,
  { locals, scope }: Frame,
): void {
  const rest = new Map(named);
  const take = (key: string) => (rest.delete(key) ? named.get(key) : undefined);
  if (uses.has('caller') && name !== 'caller') locals.set('caller', take('caller'));
  for (const [i, [parameter, usual]] of parameters.entries()) {
    const given = i < positional.length ? positional[i] : take(parameter);
    locals.set(parameter, given === undefined ? usual && evaluate(usual, scope) : given);
  }
  const names = parameters.map(([parameter]) => parameter);
  const collects = (special: string) => uses.has(special) && !names.includes(special);
  const [unknown] = rest.keys();
  if (collects('kwargs')) locals.set('kwargs', Object.fromEntries(rest));
  else if (unknown !== undefined)
    throw inputError(`the macro "${name}" has no argument "${unknown}"`, {
      next: didYouMean(unknown, names),
    });
  if (collects('varargs')) locals.set('varargs', positional.slice(names.length));
  else if (positional.length > names.length)
    throw inputError(`the macro "${name}" takes at most ${names.length} arguments, not ${positional.length}`);
}
