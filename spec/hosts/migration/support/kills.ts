import { join } from 'node:path';
import { packageRoot } from '../../../../lib/util/package.ts';
import { scriptsEnded } from '../../support/cluster.ts';
import { LAB, tsPlay } from '../../support/lab.ts';
import { random } from '../../support/random.ts';

export interface Kill {
  /** The name of a shipped playbook. */
  readonly playbook: string;
  readonly inventory: string;
  readonly args?: readonly string[];
  /** All hosts on which the run may leave a script. */
  readonly hosts: readonly string[];
  /** The run is killed when a line of its JSON output matches */
  readonly at: RegExp;
  /** for the nth time, by default the first, */
  readonly nth?: number;
  /** and a random time of up to so many milliseconds has passed. Default 0. */
  readonly within?: number;
}

/** Kills a run with SIGKILL. @returns its last event, or undefined if it ended before */
export async function killedRun({ playbook, inventory, args = [], hosts, at, nth = 1, within = 0 }: Kill) {
  let timer: NodeJS.Timeout | undefined;
  let matches = 0;
  const path = join(packageRoot, 'playbooks', `${playbook}.ts`);
  const { code, stdout, stderr } = await tsPlay(
    [path, '-i', inventory, '-e', `lab_name=${LAB}`, '--output', 'json', ...args],
    {
      onLine(line, kill) {
        if (at.test(line)) matches += 1;
        if (matches === nth) timer ??= setTimeout(() => kill('SIGKILL'), random() * within);
      },
    },
  );
  clearTimeout(timer);
  if (code === 0) return undefined;
  if (code !== null)
    throw new Error(
      `${playbook} failed before it was killed:\n${stdout.match(/^.*"(error|reasons)":[{[][^\]].*/gm)?.join('\n')}${stderr}`,
    );
  await scriptsEnded(hosts);
  return stdout.trim().split('\n').at(-1) ?? '';
}
