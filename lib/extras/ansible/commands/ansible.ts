import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Command } from 'commander';
import type { CommandContext } from '../../../cli/context.ts';
import { writeErr, writeOut } from '../../../cli/process/terminal.ts';
import { EXIT } from '../../../model/results/exit-code.ts';
import { MODULE_TYPES_FILE as FILE } from '../../../util/ansible-program.ts';
import { inputError, messageOf } from '../../../util/errors.ts';
import { didYouMean } from '../../../util/text/nearest.ts';
import { findAnsible } from '../installation.ts';
import { modulesIn, resolveAll, staleModules, typesText } from '../types/types-text.ts';

const EXAMPLES = `
Examples:
  ts-play ansible add community.general.ini_file   add a module
  ts-play ansible add                              after an upgrade of Ansible
  ts-play ansible add --check                      in CI`;

/** `ts-play ansible …`. */
export function ansibleCommand({ exit }: CommandContext): Command {
  const ansible = new Command('ansible').addHelpText('after', EXAMPLES);
  ansible
    .command('add')
    .description(`writes the types of modules' arguments and results to ${FILE}`)
    .argument('[modules...]', 'module names; modules already in the file are regenerated')
    .option('--check', 'write nothing; exit code 2 if a module is missing in the file, or stale')
    .action((given: readonly string[], { check }: { readonly check?: true }) => {
      const names = [...added(), ...given];
      if (names.length === 0 && !check)
        throw inputError('missing module name', { next: 'ts-play ansible add community.general.ini_file' });
      if (!check) return write(names);
      const fault = faultOf(given);
      writeOut(`${fault ?? `${FILE} is up to date`}\n`);
      if (fault !== undefined) exit(EXIT.failed);
    });
  ansible
    .command('remove')
    .description(`removes the types of modules from ${FILE}`)
    .argument('<added...>', 'their names')
    .action(remove);
  return ansible;
}

function added(): readonly string[] {
  return existsSync(FILE) ? [...modulesIn(FILE).keys()] : [];
}

function faultOf(given: readonly string[]): string | undefined {
  const known = added();
  const lacking = given.filter((name) => !known.includes(name)).join(' ');
  if (lacking !== '') return `${FILE} lacks modules: run ts-play ansible add ${lacking}`;
  return known.length === 0
    ? `${FILE} is missing: run ts-play ansible add MODULE`
    : staleModules(resolve(FILE));
}

function remove(given: readonly string[]): void {
  const known = added();
  for (const name of given.filter((each) => !known.includes(each)))
    throw inputError(`${FILE} has no module ${name}`, {
      next: didYouMean(name, known) ?? `it has: ${known.join(', ') || 'none'}`,
    });
  const left = known.filter((name) => !given.includes(name));
  if (left.length > 0) write(left);
  else {
    rmSync(FILE);
    writeOut(`removed ${FILE}\n`);
  }
}

function write(names: readonly string[]): void {
  const { version } = findAnsible();
  const modules = resolveAll(resolve(FILE), names);
  for (const [name, { options, deprecation }] of modules) {
    if (options === undefined) writeErr(`warning: ${name} documents no options, so they are not checked\n`);
    if (deprecation !== undefined) writeErr(`warning: ${name} is deprecated: ${deprecation}\n`);
  }
  const text = typesText(modules);
  const isSame = existsSync(FILE) && readFileSync(FILE, 'utf8') === text;
  try {
    if (!isSame) writeFileSync(FILE, text);
  } catch (error) {
    throw inputError(`the file ${FILE} can't be written`, { why: messageOf(error), cause: error });
  }
  const what = `${modules.size} module${modules.size === 1 ? '' : 's'} from ansible-core ${version}`;
  writeOut(isSame ? `${FILE} is up to date\n` : `wrote ${FILE}: ${what}\n`);
}
