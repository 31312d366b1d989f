import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inputError } from '../../../util/errors.ts';
import { packageRoot } from '../../../util/package.ts';
import { command } from './command.ts';

/** The probe gets its own process, because the bundled command line cannot import ES modules. */
const PRINT_REASON = "import(process.argv[1]).then(({ whyNoLab }) => process.stdout.write(whyNoLab() ?? ''))";

/** @throws PlayError if this machine cannot boot lab hosts */
export async function probeMachine(): Promise<void> {
  const probe = pathToFileURL(join(packageRoot, 'lib/launch/lab-probe.mjs')).href;
  const why = await command([process.execPath, '-e', PRINT_REASON, probe], {
    // A module that the caller preloads could write to stdout.
    env: { ...process.env, NODE_OPTIONS: '' },
    failing: 'could not check whether this machine can run a lab',
  });
  if (why === '') return;
  throw inputError('the lab cannot start its containers on this machine', {
    why,
    next: 'run the command as root on Debian 12 (a virtual machine works), or use your own hosts with -i',
  });
}
