import { join, relative } from 'node:path';
import { Command } from 'commander';
import type { CommandContext } from '../../../cli/context.ts';
import { print } from '../../../cli/process/terminal.ts';
import { reported } from '../../../cli/reported.ts';
import type { Demo, Shipped } from '../../../cli/shipped.ts';
import { nameOption } from '../../../connection/lab/names.ts';
import { labPaths } from '../../../connection/lab/paths.ts';
import { loadInventory } from '../../../inventory/load.ts';
import { perform, type RequestResult } from '../../../job/perform.ts';
import { loadPlaybook } from '../../../load/load-playbook.ts';
import type { RunEvent } from '../../../model/results/events.ts';
import { duration } from '../../../report/text/text.ts';
import { defaultCacheDir } from '../../../run/options.ts';
import { failedError, PlayError } from '../../../util/errors.ts';
import { packageRoot } from '../../../util/package.ts';
import type { Script } from '../../../util/sh.ts';
import { readProfile } from '../image/profile.ts';
import { hostCommand } from '../inside.ts';
import { labUp } from '../lab.ts';
import { command } from '../machine/command.ts';

/** `ts-play demo`. */
export function demoCommand({ shipped, exit }: CommandContext): Command {
  return new Command('demo')
    .option('--name <lab>', 'the lab to use', 'lab')
    .action(async (flags: { readonly name: string }) => {
      if (shipped.demo !== undefined) exit(await runDemo(flags.name, shipped.demo, shipped));
    });
}

/**
 * Boots the lab, runs the demo's playbook twice, shows a failover, and reports the state of the hosts. The lab stays up.
 * @returns 0 only if all steps succeed and the second run changes nothing
 */
async function runDemo(lab: string, demo: Demo, shipped: Shipped): Promise<number> {
  const inventory = await loadInventory(pathOf(demo.inventory));
  const directory = join(labPaths(lab).state, 'demo');
  heading('1. The lab: three Debian hosts with systemd, in their own network');
  const profile = await readProfile(pathOf(demo.profile));
  await labUp({ name: lab, profile, disabled: demo.disabled, say: print });

  heading(`2. ts-play ${demo.playbook} -i ${demo.inventory}`);
  const first = await runOnLab(demo.playbook, briefly);
  if (first.journal) print(`To list each change: npx ts-play show ${first.journal.file}`);
  if (first.exitCode !== 0) return first.exitCode;

  heading('3. The same playbook again');
  const second = await runOnLab(demo.playbook, onlyIfSurprising());
  if (second.exitCode !== 0) return second.exitCode;
  const changed = total(second, 'changed');
  if (changed > 0) throw failedError(`the second run made ${changed} changes`);
  print(`${total(second, 'ok')} tasks were checked in ${duration(second.durationMs)}, and nothing changed.`);

  heading('4. A failover');
  await withCleanExit((signal) =>
    demo.failover({ name: lab, inventory, directory, signal, exec, say: print }),
  );

  heading(`5. ts-play ${demo.report} -i ${demo.inventory}`);
  const status = await runOnLab(demo.report, (event) => [event]);
  if (status.exitCode !== 0) return status.exitCode;
  heading('What to try next');
  const name = nameOption(lab);
  print(demo.next(name, name && ` -e lab_name=${lab}`, pathOf).join('\n'));
  return 0;

  async function exec(host: string, script: Script): Promise<string> {
    const args = await hostCommand(lab, host, ['sh', '-euc', script.reveal()]);
    return command(['nsenter', ...args], { failing: `a command failed on ${host}` });
  }

  async function runOnLab(file: string, shown: Filter): Promise<RequestResult> {
    const path = pathOf(file);
    const { playbook } = await loadPlaybook(path, defaultCacheDir(), shipped);
    const vars = { lab_name: lab };
    const request = { playbook: path, inventory: [pathOf(demo.inventory)], vars, journal: directory };
    const options = { inventory, playbookName: path, extraVars: { vars, loose: new Set<string>() } };
    return reported({ output: 'live', verbosity: 0, diff: false }, (view, signal) =>
      perform(
        { asked: request, request, playbook, options },
        { signal, onEvent: (event) => shown(event).forEach(view.onEvent) },
      ),
    );
  }
}

/** Returns the events to show. The journal has all events. */
type Filter = (event: RunEvent) => readonly RunEvent[];

/** Reporters count an auxiliary change, but do not list it. The demo ends with its own report. */
function briefly(event: RunEvent): readonly RunEvent[] {
  if (event.type === 'report' && !event.isOutcome) return [];
  return [event.type === 'task' && event.status === 'changed' ? { ...event, auxiliary: true } : event];
}

/** Shows a run at its end, and only if it has failed or changed something. */
function onlyIfSurprising(): Filter {
  const events: RunEvent[] = [];
  return (event) => {
    events.push(event);
    return event.type === 'recap' && (event.exitCode !== 0 || total(event, 'changed') > 0) ? events : [];
  };
}

function total({ hosts }: Pick<RequestResult, 'hosts'>, status: 'ok' | 'changed'): number {
  return Object.values(hosts).reduce((sum, host) => sum + host[status], 0);
}

/** Lets `work` clean up after a signal. A second signal does not exit at once, because npm repeats the terminal's Ctrl-C. */
async function withCleanExit(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const names = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const interrupt = new AbortController();
  const abort = () => interrupt.abort(new PlayError({ kind: 'aborted', what: 'interrupted' }));
  for (const name of names) process.on(name, abort);
  try {
    await work(interrupt.signal);
  } finally {
    for (const name of names) process.off(name, abort);
    // Ctrl-C also ends child processes, whose errors would be misleading.
    interrupt.signal.throwIfAborted();
  }
}

/** The path of a file in the package, as the user must type it. */
function pathOf(file: string): string {
  return relative('.', join(packageRoot, file));
}

function heading(text: string): void {
  print(`\n${text}`);
}
