// @ts-check
import { join } from 'node:path';
import { throughAnsible, throughTsPlay } from '../../life/ansible-roles/sides.mjs';
import { root } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

/**
 * A role of Ansible on a converged host, through `ansibleRole` and through ansible-playbook.
 * @param {{ bareLab: import('../lab.mjs').Lab, temp: string, rounds: number }} bench
 */
export async function ansibleRole({ bareLab: lab, temp: folder, rounds }) {
  await lab.up();
  const roles = join(root, 'spec', 'bench', 'ansible', 'roles');
  const trial = { lab, folder, roles, name: 'converged', vars: {}, host: 'hadoop001', user: 'root' };
  /** @param {typeof throughTsPlay} side */
  const timed = (side) => async () => {
    const { ms, code, changed, output } = await side(trial);
    if (code !== 0 || changed.length > 0)
      throw new Error(`the role has failed, or changed ${changed}:\n${output}`);
    return ms;
  };
  // It converges the host, and fills the caches.
  await throughTsPlay(trial);
  const { tsPlay = [], ansible = [] } = await alternate(
    { tsPlay: timed(throughTsPlay), ansible: timed(throughAnsible) },
    rounds,
  );
  return [
    row({
      what: 'A role of Ansible, converged',
      measured: times(tsPlay),
      against: `ansible-playbook with pipelining: ${times(ansible)}`,
      figure: ratio(tsPlay, ansible),
      bound: 'most',
      target: 1.2,
      unit: "× Ansible's time",
      rounds,
    }),
  ];
}
