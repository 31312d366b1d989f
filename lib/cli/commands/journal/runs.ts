import { Command, Option } from 'commander';
import { listRuns, type RunSummary } from '../../../journal/list.ts';
import { EXIT } from '../../../model/results/exit-code.ts';
import { countTroubled, countUnknown, type RecapEvent } from '../../../report/state.ts';
import { duration, oneLine, plural } from '../../../report/text/text.ts';
import { runsFolder } from '../../../request/runs-folder.ts';
import { aligned } from '../../../util/text/aligned.ts';
import { writeErr, writeOut } from '../../process/terminal.ts';

/** Reasons for exit codes other than those of hosts. */
const ENDS: Readonly<Record<number, string>> = {
  [EXIT.input]: 'refused',
  [EXIT.aborted]: 'interrupted',
  [EXIT.unexpected]: 'stopped by an error',
};

/** The text of `ts-play runs`: a line for each run. */
export function runsTable(runs: readonly RunSummary[]): string {
  const rows = runs.map((run) => [
    String(run.id),
    // In the time zone of the user.
    new Date(run.start.started).toLocaleString('sv'),
    oneLine(run.start.playbook),
    run.last === undefined ? '' : duration(run.last.at),
    resultOf(run),
  ]);
  return aligned([['run', 'started', 'playbook', 'duration', 'result'], ...rows]).join('\n');
}

/** `ok, 3 changed`, `1 of 3 hosts failed, 2 changed`, `interrupted`. */
function resultOf({ start: { check }, last }: RunSummary): string {
  const how = check ? ' (check mode)' : '';
  if (last?.event.type !== 'recap') return `not finished: it is running or was killed${how}`;
  const recap = last.event;
  const changed = Object.values(recap.hosts).reduce((sum, host) => sum + host.changed, 0);
  const parts = [endOf(recap), ...(changed > 0 ? [`${changed} ${check ? 'would change' : 'changed'}`] : [])];
  const unknown = countUnknown(Object.values(recap.hosts));
  if (unknown > 0) parts.push(`${unknown} unknown`);
  return `${parts.join(', ')}${how}`;
}

function endOf({ exitCode, hosts }: RecapEvent): string {
  if (exitCode === EXIT.ok) return 'ok';
  const all = Object.values(hosts);
  const { failed, unreachable } = countTroubled(all);
  const parts = [
    ...(ENDS[exitCode] === undefined ? [] : [ENDS[exitCode]]),
    ...(failed > 0 ? [`${failed} of ${plural(all.length, 'host')} failed`] : []),
    ...(unreachable > 0 ? [`${unreachable} of ${plural(all.length, 'host')} unreachable`] : []),
  ];
  // A gate did not hold.
  return parts.join(', ') || 'stopped by a gate';
}

/** `ts-play runs`. */
export function runsCommand(): Command {
  return new Command('runs')
    .addOption(new Option('--output <kind>').choices(['plain', 'json']).default('plain'))
    .addHelpText('after', '\nTo see the output of a run: ts-play show RUN')
    .action(async ({ output }: { readonly output: 'plain' | 'json' }) => {
      const folder = await runsFolder();
      const runs = await listRuns(folder);
      if (output === 'json') writeOut(`${JSON.stringify(runs, undefined, 2)}\n`);
      else if (runs.length === 0) writeErr(`no runs in ${folder}\n`);
      else writeOut(`${runsTable(runs)}\n`);
    });
}
