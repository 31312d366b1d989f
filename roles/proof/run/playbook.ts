import { action, sh, type Task } from '../../../lib/index.ts';
import { PROGRAM, shippedPlaybook } from '../site.ts';
import type { Run } from './run.ts';

/** The proof has the leases of the hosts, and keeps other runs away. Under another name, its playbooks don't see these leases. */
const OWN_LEASES = sh`TS_PLAY_APPLY_NAME=ts-play-proof`;

/**
 * Runs a playbook on the cluster while the clients are running. It adds a line to the file `notes` of the run: name,
 * start and end in milliseconds since the epoch, exit code. The task never fails: the verdict evaluates the exit code.
 */
export function playbook({ own, work }: Run, [name = '', ...args]: readonly string[], notes: string): Task {
  const inventories = own.inventories.flatMap((path) => ['-i', path]);
  // Unlike an argument, the environment is not visible to other users.
  const parent = sh`TS_PLAY_PARENT_RUN=${own.parent_run ?? ''}`;
  const now = sh`${process.execPath} -p ${'Date.now()'}`;
  return action(
    {
      title: `${name} under load`,
      run: sh`cd ${work}
began=$(${now})
${OWN_LEASES} ${parent} ${process.execPath} ${PROGRAM} ${shippedPlaybook(name)} ${inventories} ${args} --output plain >${name}.log 2>&1 && code=0 || code=$?
echo "${name} $began $(${now}) $code" >>${notes}`,
    },
    { timeLimit: 1800 },
  );
}
