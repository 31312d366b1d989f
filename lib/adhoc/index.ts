/** `ts-play/adhoc`: the ad hoc commands, as playbooks for `run`. `pattern` selects the hosts. */

import type { UndoOptions } from '../features/undo/restore/options.ts';
import { undoPlays } from '../features/undo/restore/playbook.ts';
import type { HostFacts } from '../model/fact-types.ts';
import type { Playbook } from '../model/play.ts';
import { defaultCacheDir } from '../run/options.ts';
import { quote, Script } from '../util/sh.ts';
import { commandScript } from './command-script.ts';
import { execWork } from './exec.ts';
import { factsWork } from './facts.ts';
import { factsCache } from './facts-cache.ts';
import { fetchWork } from './fetch.ts';
import { pingWork } from './ping.ts';
import { workPlaybook } from './play.ts';

export type { UndoOptions, UndoProposal } from '../features/undo/restore/options.ts';
export type { UndoResult } from '../features/undo/restore/result.ts';
export { type Copy, copyPlaybook } from './copy.ts';

/**
 * Returns a playbook that runs a command. The command's output lines are `output` events, and its exit code is the
 * `code` of each host's task.
 * @param command code for the host's shell, or a program and its arguments
 * @param options `timeLimit` is in seconds
 */
export function execPlaybook(
  pattern: string,
  command: string | Script | readonly string[],
  options: { readonly title?: string | undefined; readonly timeLimit?: number | undefined } = {},
): Playbook {
  const script =
    command instanceof Script
      ? command
      : commandScript(typeof command === 'string' ? [command] : [command.map(quote).join(' ')]);
  const { title = [command].flat().join(' ') } = options;
  return workPlaybook('exec', pattern, execWork({ ...options, title, script }));
}

/** Returns a playbook that rolls back a run. Run it with the same `become`. */
export function undoPlaybook(pattern: string, options: UndoOptions = {}): Playbook {
  return undoPlays([{ hosts: pattern }], options);
}

/** Returns a playbook that tests the login, privilege escalation and the shell. */
export function pingPlaybook(pattern: string): Playbook {
  return workPlaybook('ping', pattern, pingWork);
}

/**
 * Returns a playbook that fetches a file from each host to `FOLDER/HOST/PATH`. @throws PlayError `input` for a relative
 * path
 */
export function fetchPlaybook(pattern: string, path: string, folder: string): Playbook {
  return workPlaybook('fetch', pattern, fetchWork(path, folder));
}

/**
 * Returns a playbook that stores each host's facts in `found`.
 * @param maxAge use saved facts of at most this many seconds, and save new ones
 */
export function factsPlaybook(pattern: string, found: Map<string, HostFacts>, maxAge?: number): Playbook {
  const cache = maxAge === undefined ? undefined : factsCache(defaultCacheDir(), maxAge);
  return workPlaybook('facts', pattern, factsWork(found, cache));
}
