import { setFlagsFromString } from 'node:v8';
import { Command } from 'commander';
import { positive } from '../../../cli/options/run-flags.ts';
import { addServerOptions, type TemporalFlags } from '../../../cli/options/temporal-options.ts';
import { addVaultOptions, type VaultFlags, vaultOptions } from '../../../cli/options/vault-options.ts';
import { whileUnderWay } from '../../../cli/process/guard.ts';
import { writeErr, writeOut } from '../../../cli/process/terminal.ts';
import { EXIT } from '../../../model/results/exit-code.ts';
import { inputError } from '../../../util/errors.ts';
import { openVault } from '../../../vault/identities.ts';
import { isRunProcess } from '../worker/process/run-process.ts';
import { serveRun } from '../worker/process/serve-run.ts';
import { runWorker } from '../worker/serve.ts';

interface WorkerFlags extends TemporalFlags, VaultFlags {
  readonly slots?: number;
}

const HELP = `
The current directory is the project: the worker runs only its playbooks and inventories, with the SSH keys of the user who started it.
On Ctrl-C or SIGTERM, the worker finishes the changes in progress and leaves the remaining tasks to other workers.`;

/** `ts-play worker`. */
export function workerCommand(): Command {
  const command = addServerOptions(new Command('worker'))
    .option('--queue <name>', 'the task queue to serve (default: ts-play)')
    .option('--slots <n>', 'number of slices to work on at the same time (default: 2)', positive);
  return addVaultOptions(command)
    .addHelpText('after', HELP)
    .action(async (flags: WorkerFlags) => {
      // By default, V8 lets garbage grow to three times the inventory and all else that a run keeps.
      setFlagsFromString('--heap-growing-percent=50');
      if (isRunProcess()) return serveRun(whileUnderWay);
      // Applies only to threads that start later: the workflow thread allocates little.
      setFlagsFromString('--max-semi-space-size=2');
      const { temporal: address, namespace, queue, slots } = flags;
      const vault = vaultOptions(flags);
      if (vault.ask || vault.vaultIds?.some((id) => /(^|@)prompt$/.test(id)))
        throw inputError("a worker can't ask for a password", {
          next: 'give it a file: --vault-password-file FILE',
        });
      await openVault(vault);
      const stop = new AbortController();
      for (const name of ['SIGINT', 'SIGTERM'])
        process.on(name, () => {
          if (stop.signal.aborted) process.exit(EXIT.aborted);
          writeErr('stopping when the running changes have ended; a second signal stops at once\n');
          stop.abort();
        });
      const onReady = (text: string) => writeOut(`${text}\n`);
      await runWorker({ address, namespace, queue, slots, vault, signal: stop.signal, onReady });
    });
}
