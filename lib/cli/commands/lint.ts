import { Command, Option } from 'commander';
import { formatFindings } from '../../lint/format.ts';
import { findingsOf } from '../../lint/lint-playbook.ts';
import { EXIT } from '../../model/results/exit-code.ts';
import { type Finding, settled } from '../../model/results/finding.ts';
import { painter } from '../../report/text/paint.ts';
import { printable } from '../../report/text/printable.ts';
import { openJob } from '../../request/job.ts';
import { inputError } from '../../util/errors.ts';
import { jsonWithoutSecrets, withoutSecrets } from '../../util/secrets/redact.ts';
import { quote } from '../../util/sh.ts';
import type { CommandContext } from '../context.ts';
import { requestFields } from '../options/request.ts';
import { oneInventory, several } from '../options/run-flags.ts';
import { addVaultOptions } from '../options/vault-options.ts';
import { failedCommand } from '../process/failed.ts';
import { print, writeErr } from '../process/terminal.ts';
import type { SourceFlags } from '../project/sources.ts';
import type { FileLinter, Shipped } from '../shipped.ts';

/** The flags, as commander gives them. */
interface LintFlags extends SourceFlags {
  readonly output: 'plain' | 'json';
}

/** The files that were given to one file linter: at least one. */
interface GivenFiles {
  readonly linter: FileLinter;
  readonly files: readonly string[];
}

/** `ts-play lint`. */
export function lintCommand({ shipped, exit }: CommandContext): Command {
  const command = addVaultOptions(new Command('lint'))
    .argument('[playbook]', argumentHelp(shipped))
    .option('-i, --inventory <source>', 'inventory, as for a run; repeatable', oneInventory)
    .option('-l, --limit <pattern>', 'check everything, show only the findings of these hosts')
    .option('-e, --extra-vars <vars>', 'key=value, {json} or @file', several, [])
    .addOption(new Option('--output <kind>').choices(['plain', 'json']).default('plain'))
    .action(async (playbook: string | undefined, flags: LintFlags) => {
      exit(await lint(playbook, flags, givenFiles(shipped, command)));
    });
  for (const { option, description } of shipped.fileLinters)
    command.option(`--${option} <file>`, description, several, []);
  return command;
}

function argumentHelp({ fileLinters }: Shipped): string {
  const options = fileLinters.map(({ option }) => `--${option}`);
  return options.length === 0 ? 'a playbook' : `a playbook; not needed with ${options.join(' or ')}`;
}

/** The files given to each file linter; linters without files are left out. */
function givenFiles({ fileLinters }: Shipped, command: Command): readonly GivenFiles[] {
  return fileLinters.flatMap((linter) => {
    const files: readonly string[] = command.getOptionValue(linter.option) ?? [];
    return files.length > 0 ? [{ linter, files }] : [];
  });
}

/** Checks a design without contacting a host. @returns 0, 2 if there are errors, or 1 for a usage or input error */
async function lint(
  playbook: string | undefined,
  flags: LintFlags,
  given: readonly GivenFiles[],
): Promise<number> {
  try {
    const findings = settled([
      ...(playbook === undefined && given.length > 0 ? [] : await ofPlaybook(playbook, flags)),
      ...(await Promise.all(given.map(({ linter, files }) => linter.lint(files)))).flat(),
    ]);
    print(
      flags.output === 'json'
        ? printable(jsonWithoutSecrets({ type: 'lint', findings }))
        : withoutSecrets(
            formatFindings(findings, painter(process.stdout.isTTY === true && !process.env['NO_COLOR'])),
          ),
    );
    return findings.some(({ severity }) => severity === 'error') ? EXIT.failed : EXIT.ok;
  } catch (thrown) {
    return failedCommand(thrown, flags.output, false);
  }
}

async function ofPlaybook(given: string | undefined, flags: LintFlags): Promise<readonly Finding[]> {
  if (given === undefined) {
    throw inputError('nothing to check', { next: 'ts-play lint site.ts -i inventory.yml' });
  }
  const request = { playbook: given, ...requestFields(flags) };
  const { playbook, options } = await openJob(request, {
    usage: `ts-play lint ${quote(given)}`,
    needsInventory: true,
  });
  for (const text of options.inventory.warnings ?? []) writeErr(`warning: ${text}\n`);
  return findingsOf(playbook, options);
}
