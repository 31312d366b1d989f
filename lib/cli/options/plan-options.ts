import { Command } from 'commander';
import type { ExtraVars } from '../../inventory/vars/extra-vars.ts';
import { inputError } from '../../util/errors.ts';
import { Secret } from '../../util/secrets/secret.ts';
import type { RunFlags } from '../context.ts';
import { withOptionsOfRun } from './run-options.ts';
import type { VaultFlags } from './vault-options.ts';

/** Options of a run that a plan can't have. */
const LEFT_OUT = new Set([
  '--check',
  '--no-write',
  '--step',
  '--resume',
  '--list-hosts',
  '--list-tasks',
  '--syntax-check',
]);
/** Options that select tasks: a plan has its own. */
const SELECTING = new Set(['--role', '--tags', '--skip-tags', '--start-at-task']);
/** Flags that say how `ts-play plan` shows and stores its result. */
const OUTPUT = new Set(['out', 'check', 'write', 'verbose', 'output', 'diff', 'report', 'junit']);

type Flags = RunFlags & VaultFlags;

/** The arguments and options of `ts-play plan`. */
export function planOptions(command: Command): Command {
  command
    .argument('<playbook>', 'the playbook whose changes are planned')
    .requiredOption('-o, --out <file>', 'where to write the plan');
  return withOptionsOfRun(command, (long) => LEFT_OUT.has(long));
}

/** The arguments and options of `ts-play apply`. */
export function applyOptions(command: Command): Command {
  command.argument('<plan>', 'a file that ts-play plan has written');
  return withOptionsOfRun(command, (long) => LEFT_OUT.has(long) || SELECTING.has(long));
}

/**
 * The flags for the run that applies a plan: those of the plan, overridden by those that were given now.
 * @param args the command line of the plan, beginning with `plan`
 */
export function flagsOfPlan(args: readonly string[], applying: Command): Flags {
  const planned = planOptions(new Command('plan')).parse(args.slice(1), { from: 'user' }).opts<Flags>();
  const given = applying.opts<Flags>();
  const isGiven = (name: string) => applying.getOptionValueSource(name) === 'cli';
  return {
    ...given,
    ...Object.fromEntries(Object.entries(planned).filter(([name]) => !OUTPUT.has(name))),
    ...Object.fromEntries(Object.entries(given).filter(([name]) => isGiven(name))),
    extraVars: [...planned.extraVars, ...given.extraVars],
  };
}

/** @throws PlayError `input` if a variable of the plan was secret, and was not given again */
export function refuseHidden(extra: ExtraVars, plan: string): ExtraVars {
  const hidden = [...(extra.definitions ?? [])]
    .filter(([, all]) => isHidden(all.at(-1)?.value))
    .map(([name]) => name);
  if (hidden.length === 0) return extra;
  throw inputError(`the plan does not contain the secrets of its command line: ${hidden.join(', ')}`, {
    next: `give them again: ts-play apply ${plan} ${hidden.map((name) => `-e ${name}=…`).join(' ')}`,
  });
}

/** Whether a value of the plan's command line has no secrets any more. One that was decrypted now is complete. */
function isHidden(value: unknown): boolean {
  if (typeof value === 'string') return value.includes('***');
  return typeof value === 'object' && value !== null && !(value instanceof Secret)
    ? Object.values(value).some(isHidden)
    : false;
}
