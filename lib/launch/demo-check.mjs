// @ts-check
// Stops `ts-play demo` on a machine that cannot run it, before a new clone spends minutes on its installation and build.
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { whyNoLab } from './lab-probe.mjs';

/**
 * Exits with an explanation if no lab can run.
 * @param {string[]} args the arguments after `demo`
 * @returns whether the demo is going to start a lab
 */
export function checkDemo(args) {
  if (!isRun(args)) return false;
  const reason = whyNoLab();
  if (reason === undefined) return true;
  const root = relative('.', fileURLToPath(new URL('../..', import.meta.url))) || '.';
  process.stderr.write(`the demo cannot start its containers on this machine
  why: ${reason}
  next: run it as root on Debian 12; a virtual machine works, but an unprivileged container does not

These commands need no lab:
  # List the tasks that build the cluster.
  node ${root}/lib/bin.mjs ${root}/playbooks/site.ts -i ${root}/inventory/lab.yml --list-tasks
  # Read the facts of this machine.
  node ${root}/lib/bin.mjs facts all -i localhost, -e ansible_connection=local
  # Create a project for your own hosts.
  node ${root}/lib/bin.mjs init ~/my-project
`);
  process.exit(1);
}

/** Leaves `--help` and invalid arguments to the command line. @param {string[]} args */
function isRun(args) {
  try {
    parseArgs({ args, options: { name: { type: 'string' } } });
    return true;
  } catch {
    return false;
  }
}
