import { refuseKeyFile } from '../connection/ssh/vars.ts';
import { type ExtraVars, parseExtraVars } from '../inventory/vars/extra-vars.ts';
import { inPlaybook } from '../inventory/vars/templates.ts';
import { expectedDurations } from '../journal/expected.ts';
import { hashKey } from '../journal/key.ts';
import { withSettings } from '../load/configuration.ts';
import { findPlaybook, playbookFolder, shippedPlaybook } from '../load/find-playbook.ts';
import { withTypes } from '../load/load-code.ts';
import { type LoadedPlaybook, loadPlaybook } from '../load/load-playbook.ts';
import { misspeltVars } from '../load/misspelt-vars.ts';
import { noInventory, openInventory } from '../load/open-inventory.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { RunDocument } from '../report/documents.ts';
import type { Output, Verbosity } from '../report/options.ts';
import { defaultCacheDir } from '../run/options.ts';
import { run } from '../run/run.ts';
import { inputError } from '../util/errors.ts';
import { readAll } from '../util/mistakes.ts';
import { askSecret } from '../util/secrets/ask-secret.ts';
import { confirmer } from './confirm.ts';
import type { RunFlags } from './context.ts';
import { listHosts, listTasks } from './list.ts';
import { hiddenArgs } from './options/hidden-args.ts';
import { failedCommand } from './process/failed.ts';
import { writeErr, writeOut } from './process/terminal.ts';
import { recordsOf } from './records.ts';
import { type ReportedOptions, reported } from './reported.ts';
import { finishedBy } from './resume.ts';
import type { Shipped } from './shipped.ts';
import { syntaxCheck } from './syntax-check.ts';

/** The settings of a project that a run has. */
const SETTINGS = [
  'inventory',
  'forks',
  'user',
  'privateKey',
  'become',
  'becomeUser',
  'output',
  'diff',
  'acceptNew',
  'journal',
] as const;

/** A playbook that is loaded already, because its parameters are options of the command line. */
export interface LoadedGiven {
  readonly playbook: Playbook | ParametricPlaybook;
  /** Adds the parameters that were given as options to the variables of `-e`. */
  extraVars(extra: ExtraVars): ExtraVars;
  /** What to type before `-i`, if it is not `ts-play PLAYBOOK`. */
  readonly usage?: string;
  /** Shows the run on a terminal or in a log, instead of the usual reporter. */
  readonly reporter?: ReportedOptions['reporter'];
  /** Runs the playbook instead of {@link run}. */
  readonly run?: typeof run;
  /** Files that describe the run, in addition to those of the flags. */
  readonly documents?: readonly RunDocument[];
}

/**
 * Runs a playbook with the flags of the command line.
 * @param args the words of the command line, for the journal; without them, the run has none
 * @returns the exit code
 */
export async function runCommand(
  given: string,
  givenFlags: RunFlags,
  shipped: Shipped,
  loaded?: LoadedGiven,
  args?: readonly string[],
): Promise<number> {
  let flags = givenFlags;
  try {
    flags = await withSettings(givenFlags, playbookFolder(given), SETTINGS);
    return await runPlaybook(given, flags, outputOf(flags), shipped, loaded, args);
  } catch (thrown) {
    return failedCommand(thrown, outputOf(flags));
  }
}

/** The live view has no room for scripts. Without a terminal it is the same as plain. */
function outputOf({ output, verbose, step }: RunFlags): Output {
  // It would draw over the questions.
  if (step && output !== 'json') return 'plain';
  return output ?? (verbose >= 3 ? 'plain' : 'live');
}

async function runPlaybook(
  given: string,
  flags: RunFlags,
  output: Output,
  shipped: Shipped,
  loaded: LoadedGiven | undefined,
  args: readonly string[] | undefined,
): Promise<number> {
  if (loaded === undefined) findPlaybook(given);
  if (flags.inventory === undefined) {
    throw noInventory(`${loaded?.usage ?? `ts-play ${given}`} -i inventory.yml`);
  }
  if (flags.becomeUser !== undefined && !flags.become) {
    throw inputError('--become-user has no effect without -b', {
      next: `ts-play ${given} -b --become-user ${flags.becomeUser} …`,
    });
  }
  const cacheDir = defaultCacheDir();
  const [playbook, inventory, givenVars] = await readAll([
    loaded?.playbook ?? loadGiven(given, shipped),
    openInventory(flags.inventory, given),
    parseExtraVars([...flags.extraVars], process.cwd()),
  ]);
  const extra = loaded?.extraVars(givenVars) ?? givenVars;
  const finished =
    flags.resume === undefined ? undefined : await finishedBy(flags.resume, given, flags.journal);
  const options = {
    inventory: inPlaybook(inventory, playbookFolder(given)),
    playbookName: given,
    extraVars: extra,
    limit: flags.limit,
    roles: flags.role,
    tags: flags.tags,
    skipTags: flags.skipTags,
    cacheDir,
    write: flags.write,
  };
  if (flags.listHosts || flags.listTasks) {
    const warnings = new Set<string>();
    const list = flags.listHosts ? listHosts : listTasks;
    const listed = await list(playbook, options, (text) => warnings.add(text));
    for (const text of warnings) writeErr(`warning: ${text}\n`);
    return print(listed);
  }

  const confirm = flags.step ? confirmer(flags.check) : undefined;
  if (flags.privateKey !== undefined) refuseKeyFile(flags.privateKey);
  const password = flags.askPass
    ? await askSecret('SSH password: ', 'set ansible_password in the inventory instead of -k', true)
    : undefined;
  const becomePassword = flags.askBecomePass
    ? await askSecret(
        // As in Ansible.
        password === undefined ? 'BECOME password: ' : 'BECOME password [defaults to SSH password]: ',
        'set ansible_become_password in the inventory instead of -K',
        true,
        password,
      )
    : undefined;
  const records =
    args === undefined || flags.syntaxCheck
      ? undefined
      : recordsOf(flags, {
          given,
          args: () => hiddenArgs(args, playbook, extra),
          documents: loaded?.documents ?? [],
        });
  const shown = {
    output,
    verbosity: Math.min(flags.verbose, 3) as Verbosity,
    diff: flags.diff ?? false,
    printsReports: playbook.printsReports,
    reporter: loaded?.reporter,
    expected: expectedDurations(flags.journal, given),
    records,
  };
  const { exitCode } = await reported(shown, ({ onEvent, signal }) =>
    (flags.syntaxCheck ? syntaxCheck : (loaded?.run ?? run))(playbook, {
      ...options,
      check: flags.check ?? false,
      drift: flags.drift ?? false,
      // The page shows diffs in any case; the other output only with -D.
      diff: flags.diff || flags.report !== undefined,
      scripts: flags.verbose >= 3,
      startAtTask: flags.startAtTask,
      ...finished,
      // Only plans and journals have hashes.
      hashKey: loaded?.run || (records && flags.journal !== false) ? hashKey : undefined,
      ...(flags.forks === undefined ? {} : { forks: flags.forks }),
      // With questions, hosts take turns: the output of others would be between them.
      ...(confirm === undefined ? {} : { confirm, forks: 1 }),
      ...(flags.user === undefined ? {} : { user: flags.user }),
      ...(flags.become ? { become: flags.becomeUser ?? true } : {}),
      ...(flags.becomeMethod === undefined ? {} : { becomeMethod: flags.becomeMethod }),
      ...(becomePassword === undefined ? {} : { becomePassword }),
      ...(flags.privateKey === undefined ? {} : { privateKeyFile: flags.privateKey }),
      ...(password === undefined ? {} : { password }),
      ...(process.stdin.isTTY && process.stderr.isTTY
        ? {
            ask: (question: string) =>
              askSecret(question, 'use an agent, or set ansible_ssh_private_key_passphrase'),
          }
        : {}),
      acceptNew: flags.acceptNew ?? false,
      wait: flags.wait ?? false,
      follow: flags.follow ?? false,
      onEvent,
      signal,
    }),
  );
  return exitCode || (records?.isIncomplete ? EXIT.unexpected : EXIT.ok);
}

/** The playbook that a command line names, with checked types. @throws PlayError `input` */
export async function loadGiven(given: string, shipped: Shipped): Promise<Playbook | ParametricPlaybook> {
  return (await loadWithFiles(given, shipped)).playbook;
}

/** The same, with the files of the playbook. @throws PlayError `input` */
export function loadWithFiles(given: string, shipped: Shipped): Promise<LoadedPlaybook> {
  const path = findPlaybook(given);
  if (shippedPlaybook(given) !== undefined) writeErr(`using the shipped playbook ${path}\n`);
  const cacheDir = defaultCacheDir();
  return withTypes(path, cacheDir, loadPlaybook(path, cacheDir, shipped), (loaded) =>
    misspeltVars(loaded.playbook, loaded.files),
  );
}

function print(text: string): number {
  writeOut(`${text}\n`);
  return 0;
}
