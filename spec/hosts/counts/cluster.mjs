// @ts-check
// The running lab of a count, on which site.ts has built the cluster of spec/hosts/support/inventory.yml.
import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { interrupt } from '../../bench/execute.mjs';
import { Lab, tsPlay } from '../../bench/lab.mjs';

/**
 * Reads `--name LAB`, `--inventory FILE` and the count's own option, and checks that the cluster is healthy.
 * @param {string} option takes a number
 * @param {number} byDefault
 */
export async function healthyCluster(option, byDefault) {
  const { values } = parseArgs({
    options: { name: { type: 'string' }, inventory: { type: 'string' }, [option]: { type: 'string' } },
  });
  const count = Number(values[option] ?? byDefault);
  if (!Number.isInteger(count) || count < 1) throw new Error(`--${option} takes a positive whole number`);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => interrupt(new Error('interrupted')));
  const lab = new Lab(values.name ?? 'lab', tmpdir());
  const inventory = values.inventory ?? 'spec/hosts/support/inventory.yml';
  const status = () =>
    tsPlay(['playbooks/status.ts', '-i', inventory, '-e', `lab_name=${lab.name}`], {
      codes: [0, 1, 2, 3, 4],
    });
  const { code, stdout, stderr } = await status();
  if (code !== 0)
    throw new Error(`the lab ${lab.name} needs a healthy cluster: run site.ts\n${stdout}${stderr}`);
  return { lab, count, status };
}
