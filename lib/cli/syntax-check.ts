import { factBook } from '../inventory/facts/book.ts';
import type { Inventory } from '../inventory/inventory.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunEvent } from '../model/results/events.ts';
import type { RunOptions } from '../run/options.ts';
import { type RunResult, run } from '../run/run.ts';
import { filePlace, PlayError } from '../util/errors.ts';
import { listTasks } from './list.ts';
import { writeErr, writeOut } from './process/terminal.ts';

/** The most warnings about variables that can't be read. */
const MOST = 10;

/**
 * `--syntax-check`: everything that a run checks before it contacts a host, and the tasks that are known without a host. The
 * types are already checked, because the playbook is loaded. Prints what it checked, and warnings on stderr.
 * @throws PlayError `input` with all mistakes
 */
export async function syntaxCheck(
  playbook: Playbook | ParametricPlaybook,
  options: RunOptions,
): Promise<RunResult> {
  let plays: Extract<RunEvent, { type: 'run' }>['plays'] = [];
  const warnings = new Set<string>();
  const onEvent = (event: RunEvent) => {
    if (event.type === 'run') plays = event.plays;
    if (event.type === 'warning')
      warnings.add(event.host === undefined ? event.text : `${event.host}: ${event.text}`);
  };
  const connect = () => Promise.reject(new Error('--syntax-check must not contact a host'));
  const result = await run(playbook, { ...options, designOnly: true, syntaxCheck: true, onEvent, connect });
  // Calls the functions that return tasks: their errors would stop a run half-way.
  await listTasks(playbook, options, () => {});
  const { inventory, playbookName } = options;
  for (const text of [...warnings, ...unreadable(inventory)]) writeErr(`warning: ${text}\n`);
  const lines = [
    `no errors in ${playbookName}; no host was contacted`,
    '  types: the playbook, and the files that it imports',
    `  inventory: ${inventory.sources.join(', ') || 'a list of hosts'}, ${counted(inventory.hosts.size, 'host')}`,
    ...plays.map(
      ({ play, hosts }) =>
        `  play ${play}: variables and connection settings of ${counted(hosts.length, 'host')}`,
    ),
  ];
  writeOut(`${lines.join('\n')}\n`);
  return result;
}

function counted(count: number, thing: string): string {
  return `${count} ${thing}${count === 1 ? '' : 's'}`;
}

/** Warnings about variables that no play uses, but that would be an error if one did. */
function unreadable({ hosts }: Inventory): readonly string[] {
  const found = new Set<string>();
  for (const host of hosts.values()) {
    for (const name of Object.keys(host.vars)) {
      try {
        factBook().attempt(() => host.vars[name]);
      } catch (thrown) {
        if (!(thrown instanceof PlayError)) throw thrown;
        found.add(`${filePlace(thrown.where)} ${thrown.what}; this is an error only for a play that uses it`);
      }
    }
  }
  const hidden = found.size - MOST;
  return [...[...found].slice(0, MOST), ...(hidden > 0 ? [`${hidden} more variables can't be read`] : [])];
}
