import { inputError } from '../../util/errors.ts';
import { validateAll } from '../../util/mistakes.ts';
import { ask } from '../process/ask.ts';
import { writeErr } from '../process/terminal.ts';
import type { Answers, TemplateMaker, TemplateOption } from '../shipped.ts';

/** Whether a person can answer questions. */
export function canAsk(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY;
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
    options.map(({ name, description, example, required }) => () => {
      const next = `write it like this: --${name} ${example}`;
      if (given[name] === undefined) {
        if (required && !canAsk())
          throw inputError(`--${name} is missing`, { why: `it names ${description}`, next });
        return;
      }
      const mistake = mistakeIn(name, given);
      if (mistake !== undefined) throw inputError(mistake, { where: { file: `--${name}` }, next });
    }),
  );
  const answers = { ...given };
  for (const { name, description, example, required, ifEmpty } of canAsk() ? options : []) {
    const hint = ifEmpty === undefined ? '' : ` (empty: ${ifEmpty})`;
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
