// @ts-check
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { throughAnsible, throughTsPlay } from '../../hosts/ansible-roles/sides.mjs';
import { paired } from '../baseline.mjs';
import { root } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { MITOGEN } from '../peers.mjs';
import { row, times } from '../table.mjs';

/** @import { Trial } from '../../hosts/ansible-roles/sides.mjs' */
/** @import { Bench } from '../changes/route.mjs' */

/** A playbook with one role on a converged host, through `ts-play site.yml`. @param {Bench} bench */
export function ansiblePlaybook(bench) {
  return atEachLatency(bench, (trial, latency) =>
    compare(
      trial,
      `Converged Ansible playbook through \`ts-play site.yml\`, ${latency} ms latency`,
      [
        { name: bench.peers.Ansible, target: latency === 0 ? 1.5 : 1 },
        { name: bench.peers.Mitogen, target: 0, env: MITOGEN },
      ],
      bench.rounds,
    ),
  );
}

/** @param {Bench} bench @param {(trial: Trial, latency: number) => ReturnType<typeof compare>} measure */
async function atEachLatency(bench, measure) {
  const trial = await converge(bench);
  const relayConfig = join(bench.temp, 'ansible_relay_config');
  await writeFile(relayConfig, `${await trial.lab.relay(trial.host)}Include ${trial.lab.sshConfig}\n`);
  const rows = [];
  try {
    for (const latency of [0, 50]) {
      await trial.lab.delay(latency);
      rows.push(...(await measure(latency === 0 ? trial : { ...trial, relayConfig }, latency)));
    }
  } finally {
    await trial.lab.delay(0).catch(() => {});
  }
  return rows;
}

/** Converges the host, and fills the caches. @param {Bench} bench */
async function converge({ bareLab: lab, temp: folder }) {
  await lab.up();
  const roles = join(root, 'spec', 'bench', 'ansible', 'roles');
  const trial = {
    lab,
    folder,
    roles,
    name: 'converged',
    host: 'hadoop001',
    user: 'root',
    vars: { converged_sites: ['shop'] },
    isYaml: true,
  };
  await throughTsPlay(trial);
  return trial;
}

/**
 * @param {Trial} trial
 * @param {string} what
 * @param {{ name: string, target: number, env?: Record<string, string> }[]} peers
 * @param {number} rounds
 */
async function compare(trial, what, peers, rounds) {
  /** @param {typeof throughTsPlay} side */
  const timed =
    (side, env = {}) =>
    async () => {
      const { ms, code, changed, output } = await side({ ...trial, env });
      if (code !== 0 || changed.length > 0)
        throw new Error(`the role has failed, or changed ${changed}:\n${output}`);
      return ms;
    };
  const sides = Object.fromEntries(peers.map(({ name, env }) => [name, timed(throughAnsible, env)]));
  /** @type {Record<string, number[]>} */
  const { tsPlay = [], ...others } = await alternate(
    { tsPlay: paired(what, timed(throughTsPlay)), ...sides },
    rounds,
  );
  return peers.map(({ name, target }) =>
    row({
      what,
      target,
      measured: times(tsPlay),
      against: `${name}: ${times(others[name] ?? [])}`,
      figure: ratio(others[name] ?? [], tsPlay),
      bound: 'least',
      unit: '× faster',
      rounds,
    }),
  );
}
