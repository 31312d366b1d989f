import { inputError } from '../../util/errors.ts';
import { validateAll } from '../../util/mistakes.ts';
import { ask, writeErr } from '../process/terminal.ts';
import type { Answers, TemplateMaker, TemplateOption } from '../shipped.ts';

/** Whether a person can answer questions. */
export function canAsk(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY;
}

function isRequired({ required = false, requiredWith }: TemplateOption, answers: Answers): boolean {
  return required || (requiredWith !== undefined && answers[requiredWith] !== undefined);
}

/**
 * The values of a template's options. On a terminal, it asks for those that are missing, until they are right.
 * @throws PlayError `input` with all values that are wrong, or that can't be asked for
 */
export async function answersTo(
  options: readonly TemplateOption[],
  given: Answers,
  { mistakeIn }: TemplateMaker,
): Promise<Answers> {
  validateAll(
    options.map((option) => () => {
      const { name, description, example } = option;
      const next = `write it like this: --${name} ${example}`;
      if (given[name] === undefined) {
        if (isRequired(option, given) && !canAsk())
          throw inputError(`--${name} is missing`, { why: `it names ${description}`, next });
        return;
      }
      const mistake = mistakeIn(name, given);
      if (mistake !== undefined) throw inputError(mistake, { where: { file: `--${name}` }, next });
    }),
  );
  const answers = { ...given };
  for (const option of canAsk() ? options : []) {
    const { name, description, example, ifEmpty, impliedBy } = option;
    if (impliedBy !== undefined && answers[impliedBy] !== undefined) continue;
    const required = isRequired(option, answers);
    const hint = required || ifEmpty === undefined ? '' : ` (empty: ${ifEmpty})`;
    while ((required || ifEmpty !== undefined) && answers[name] === undefined) {
      const text = (await ask(`${name}: ${description}, as in ${example}${hint}\n> `)).trim();
      if (text === '' && !required) break;
      const mistake = mistakeIn(name, { ...answers, [name]: text });
      if (mistake === undefined) answers[name] = text;
      else writeErr(`${mistake}\n`);
    }
  }
  return answers;
}
