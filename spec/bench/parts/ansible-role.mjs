// @ts-check
import { join } from 'node:path';
import { throughAnsible, throughTsPlay } from '../../life/ansible-roles/sides.mjs';
import { root } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

/** @typedef {{ bareLab: import('../lab.mjs').Lab, temp: string, rounds: number }} Bench */

/** A role of Ansible on a converged host, through `ansibleRole`. @param {Bench} bench */
export function ansibleRole(bench) {
  return againstAnsible(
    bench,
    { what: 'Converged Ansible role through `ansibleRole`', target: 1.2 },
    { vars: {} },
  );
}

/** A playbook with that role and shorter loops, through `ts-play site.yml`. @param {Bench} bench */
export function ansiblePlaybook(bench) {
  return againstAnsible(
    bench,
    { what: 'Converged Ansible playbook through `ts-play site.yml`', target: 1.1 },
    { vars: { converged_sites: ['shop'] }, isYaml: true },
  );
}

/**
 * @param {Bench} bench
 * @param {{ what: string, target: number }} goal
 * @param {{ vars: Record<string, unknown>, isYaml?: boolean }} variant
 */
async function againstAnsible({ bareLab: lab, temp: folder, rounds }, goal, variant) {
  await lab.up();
  const roles = join(root, 'spec', 'bench', 'ansible', 'roles');
  const trial = { lab, folder, roles, name: 'converged', host: 'hadoop001', user: 'root', ...variant };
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
      ...goal,
      measured: times(tsPlay),
      against: `ansible-playbook with pipelining: ${times(ansible)}`,
      figure: ratio(tsPlay, ansible),
      bound: 'most',
      unit: "× Ansible's time",
      rounds,
    }),
  ];
}
