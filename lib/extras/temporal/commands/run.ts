import type { RunFlags } from '../../../cli/context.ts';
import { ignoresHangUp, writeErr, writeOut } from '../../../cli/process/terminal.ts';
import type { Executor } from '../../../job/check-request.ts';
import type { Job } from '../../../job/job.ts';
import type { openJob } from '../../../request/job.ts';
import { openForWorkers } from '../client/open.ts';
import { detach, executorOn } from '../client/runs.ts';
import { refuseLocal } from '../client/submit.ts';
import { TEMPORAL_SHAPES } from '../option-shapes.ts';
import { checkTemporalOptions, type FleetOptions } from '../options.ts';
import { sdk } from '../sdk.ts';

/** What `--temporal` changes in a command that runs a playbook. @throws PlayError `input` */
export function onTemporal(
  flags: RunFlags,
  args: readonly string[],
): { readonly open: typeof openJob; readonly executor: Executor; detach(job: Job): Promise<void> } {
  const { temporal: address, namespace, queue, slice, workerTimeout } = flags;
  const options: FleetOptions = { address, namespace, queue, slice, workerTimeout };
  checkTemporalOptions(options, 'a run on Temporal', TEMPORAL_SHAPES.FleetOptions);
  refuseLocal({ ...flags, askVaultPass: false, vaultId: [], vaultPasswordFile: [] });
  sdk('client');
  const announce = (id: string) =>
    writeErr(`run ${id} on Temporal; to follow it elsewhere: ts-play attach ${id}\n`);
  return {
    open: (request, opening) => openForWorkers(request, opening, options),
    executor: executorOn(options, { leave: whenHungUp(), onStart: announce }),
    async detach(job) {
      const interrupt = new AbortController();
      for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => interrupt.abort());
      const attached = args.filter((word) => word !== '--detach');
      const id = await detach(job, options, interrupt.signal, attached);
      writeOut(`${flags.output === 'json' ? JSON.stringify({ type: 'detached', id }) : id}\n`);
      if (process.stderr.isTTY) writeErr(`to follow it: ts-play attach ${id}\n`);
    },
  };
}

/** A closed terminal ends the client, but not its run. */
export function whenHungUp(): AbortSignal {
  const hungUp = new AbortController();
  if (!ignoresHangUp()) process.once('SIGHUP', () => hungUp.abort());
  return hungUp.signal;
}
