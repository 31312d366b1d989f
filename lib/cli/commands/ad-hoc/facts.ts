import { Command, InvalidArgumentError } from 'commander';
import { factsText } from '../../../adhoc/facts-text.ts';
import { factsPlaybook } from '../../../adhoc/index.ts';
import type { HostFacts } from '../../../model/fact-types.ts';
import { type AdHocFlags, runAdHoc, withRunOptions } from '../../ad-hoc.ts';
import type { CommandContext } from '../../context.ts';
import { writeOut } from '../../process/terminal.ts';

interface FactsFlags extends AdHocFlags {
  /** In seconds. */
  readonly maxAge?: number;
}

const UNITS = { s: 1, m: 60, h: 3600, d: 24 * 3600 } as const;

/** `ts-play facts`. */
export function factsCommand(context: CommandContext): Command {
  const command = new Command('facts')
    .argument('<pattern>', 'the hosts, as in a playbook: web, web[0:2], all:!db')
    .option('--max-age <time>', 'use saved facts that are at most this old: 30m, 12h, 7d; save new ones', age)
    .action(async (pattern: string, flags: FactsFlags) => {
      context.exit(await showFacts(pattern, flags, context));
    });
  return withRunOptions(command, { isReadOnly: true });
}

/** With `--output json`, stdout has one object with the facts of each host. Errors are on stderr. */
async function showFacts(pattern: string, flags: FactsFlags, context: CommandContext): Promise<number> {
  const found = new Map<string, HostFacts>();
  const playbook = factsPlaybook(pattern, found, flags.maxAge);
  const exitCode = await runAdHoc(playbook, { flags: { ...flags, output: 'plain' } }, context);
  if (flags.listHosts) return exitCode;
  const sorted = new Map(
    [...found].sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true })),
  );
  const text = flags.output === 'json' ? JSON.stringify(Object.fromEntries(sorted)) : factsText(sorted);
  if (text !== '') writeOut(`${text}\n`);
  return exitCode;
}

function age(value: string): number {
  const [, count, unit = 's'] = /^(\d+)([smhd])?$/.exec(value) ?? [];
  if (count !== undefined) return Number(count) * UNITS[unit as keyof typeof UNITS];
  throw new InvalidArgumentError('It must be a number with a unit: 90s, 30m, 12h or 7d.');
}
