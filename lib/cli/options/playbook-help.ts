import type { Command, Help, Option } from 'commander';
import type { Playbook } from '../../model/play.ts';
import { quote } from '../../util/sh.ts';
import { EXIT_CODES } from './help.ts';
import type { AddedParams } from './params.ts';

/**
 * Makes `--help` begin with the playbook's description, examples and parameters. The options of every run follow.
 * @param file the playbook as the user typed it
 */
export function usePlaybookHelp(
  program: Command,
  file: string,
  playbook: Pick<Playbook, 'name' | 'description' | 'examples'>,
  params: AddedParams = { options: [], variableLines: [] },
): void {
  const {
    name = file,
    description = `Runs the playbook ${name}.`,
    examples = ['-i inventory.yml'],
  } = playbook;
  program.configureHelp({
    ...program.configureHelp(),
    formatHelp(command: Command, helper: Help): string {
      const width = helper.padWidth(command, helper);
      const lineOf = (option: Option): string =>
        helper.formatItem(helper.optionTerm(option), width, helper.optionDescription(option), helper);
      const general = helper.visibleOptions(command).filter((option) => !params.options.includes(option));
      const groups = helper.groupItems(general, general, (option) => option.helpGroupHeading ?? 'Options:');
      return `${[
        `Usage: ts-play ${quote(file)} [options]`,
        description,
        ...section(
          'Examples:',
          examples.map((example) => `  ts-play ${quote(file)} ${example}`),
        ),
        ...section(`Parameters of ${name}, also available as -e name=value:`, params.options.map(lineOf)),
        ...section(`Parameters of ${name} that are available only with -e:`, params.variableLines),
        ...[...groups].flatMap(([heading, options]) => section(heading, options.map(lineOf))),
        EXIT_CODES,
      ].join('\n\n')}\n`;
    },
  });
}

function section(heading: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [[heading, ...lines].join('\n')];
}
