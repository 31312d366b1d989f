import type { Command } from 'commander';
import { inputError } from '../../util/errors.ts';

/** The options with which a user expects no changes. */
const READ_ONLY = /^(-C|-CD|-DC|--check|--dry-run|--help|--syntax-check|--list-(hosts|tasks|tags))$/;

/**
 * Rejects `-u $UNSET --check`. Commander would read `--check` as the value of `-u`, and the run would change hosts.
 * @throws PlayError `input`
 */
export function rejectMissingValue({ options }: Pick<Command, 'options'>, args: readonly string[]): void {
  for (const [index, word] of args.entries()) {
    if (word === '--') return;
    if (!READ_ONLY.test(word) || index === 0) continue;
    const flag = args[index - 1];
    const option = options.find(({ short, long }) => flag === short || flag === long);
    if (option?.required)
      throw inputError(`the option ${flag} needs a value, but is followed by ${word}`, {
        next: `add the value; if the value really is ${word}, write ${option.long}=${word}`,
      });
  }
}
