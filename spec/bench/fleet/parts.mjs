// @ts-check
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../lab.mjs';
import { median, ratio } from '../measure.mjs';
import { FORKS, HOSTS, manyHostsProject } from '../parts/many-hosts.mjs';
import { row, times } from '../table.mjs';
import { installServer, timed, withFleet } from './fleet.mjs';

const SIMULATED = { hosts: 10_000, fewer: 1000, forks: 50, connectMs: 2000, lookMs: 500 };

/** Each host is an object in the worker that answers after a pause. All else is real: engine, workers, server and client. */
const PLAYBOOK = `import { setTimeout as sleep } from 'node:timers/promises';
import { command, defineConnection, definePlaybook, sh } from 'ts-play';
import { ScriptedHost } from 'ts-play/testing';

const simulated = defineConnection({
  names: ['simulated'],
  prepare: () => ({
    user: 'root',
    async open() {
      await sleep(${SIMULATED.connectMs});
      return new ScriptedHost((part, { parts }) => (part === parts[0] ? sleep(${SIMULATED.lookMs}, 'asked') : 'asked'));
    },
  }),
});
const tasks = Array.from({ length: 20 }, (_, i) => command({ run: sh\`touch /run/\${i}\`, creates: '/run/' + i }));
export default definePlaybook({ connections: [simulated], plays: [{ name: 'many', hosts: 'all', tasks }] });
`;

/**
 * The run of the part `many-hosts`, locally and through two workers.
 * @param {{ lab: import('../lab.mjs').Lab, temp: string, rounds: number }} given
 */
export async function fleetOverSsh({ lab, temp, rounds }) {
  const { playbook, many } = await manyHostsProject(lab, temp);
  // The script runs in the lab's network, from which the server cannot be downloaded.
  await installServer();
  const script = join(root, 'spec/bench/fleet/over-ssh.mjs');
  const { stdout } = await lab.enter([
    process.execPath,
    script,
    playbook,
    many,
    String(FORKS),
    String(rounds),
  ]);
  await lab.down();
  const { local, workers } = JSON.parse(stdout);
  return [
    row({
      what: `20 converged tasks on ${HOSTS} hosts, through Temporal and two workers`,
      measured: times(workers),
      against: `a local run: ${times(local)}`,
      figure: ratio(workers, local),
      bound: 'most',
      target: 1.3,
      unit: '×',
    }),
  ];
}

/** The most megabytes that a process and its children have had. @param {string} pid @returns {number} */
function peakOf(pid) {
  try {
    const own = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    return children.reduce((sum, child) => sum + peakOf(child), own);
  } catch {
    return 0;
  }
}

/** @param {{ rounds: number, say: (text: string) => void }} given */
export function simulatedFleet({ rounds, say }) {
  return withFleet(async (fleet) => {
    const { hosts, fewer, forks } = SIMULATED;
    /** @param {number} count */
    const inventory = (count) =>
      `all:\n  vars: { ansible_connection: simulated }\n  hosts:\n    host[1:${count}].example.org:\n`;
    fleet.write({
      'many.ts': PLAYBOOK,
      [`${hosts}.yml`]: inventory(hosts),
      [`${fewer}.yml`]: inventory(fewer),
    });
    mkdirSync(join(fleet.project, 'node_modules'));
    symlinkSync(root, join(fleet.project, 'node_modules/ts-play'));
    let runs = 0;
    /** Runs on new workers. @param {number} count of workers @param {number} size of the fleet */
    const measure = async (count, size) => {
      runs += 1;
      const queue = ['--queue', `bench-${runs}`];
      const workers = await Promise.all(Array.from({ length: count }, () => fleet.worker('', queue)));
      let megabytes = 0;
      // The process of the run ends with it.
      const timer = setInterval(() => {
        megabytes = Math.max(megabytes, ...workers.map(({ child }) => peakOf(String(child.pid))));
      }, 500);
      const ms = await timed(() =>
        fleet.submit(['many.ts', '-i', `${size}.yml`, '-f', String(forks), ...queue]),
      ).finally(() => clearInterval(timer));
      for (const { child } of workers) child.kill();
      say(`${size} hosts, ${count} workers: ${times([ms])}, ${Math.round(megabytes)} MB`);
      return { ms, megabytes };
    };
    const all = [];
    for (let round = 0; round < rounds; round += 1) {
      // The runs mostly wait. Side by side, other load on the machine affects all of them.
      const [small, four, one] = await Promise.all([measure(1, fewer), measure(4, hosts), measure(1, hosts)]);
      all.push({ small, four, one });
    }
    const [one, four] = [all.map((each) => each.one.ms), all.map((each) => each.four.ms)];
    const [large, small] = [all.map((each) => each.one.megabytes), all.map((each) => each.small.megabytes)];
    /** @type {{ historySizeBytes: string, historyLength: string }[]} */
    const histories = JSON.parse(fleet.server.command('workflow', 'list', '--output', 'json'));
    const size = Math.max(...histories.map(({ historySizeBytes }) => Number(historySizeBytes))) / 1e6;
    const length = Math.max(...histories.map(({ historyLength }) => Number(historyLength)));
    return [
      row({
        what: `20 converged tasks on 10,000 simulated hosts, four Temporal workers with ${forks} forks each`,
        measured: times(four),
        against: `one worker: ${times(one)}`,
        figure: ratio(one, four),
        bound: 'least',
        target: 3,
        unit: '× faster',
      }),
      row({
        what: '10,000 simulated hosts: peak memory of a single worker',
        measured: `${Math.round(median(large))} MB`,
        against: `1,000 hosts: ${Math.round(median(small))} MB`,
        figure: ratio(large, small),
        bound: 'most',
        target: 1.25,
        unit: '×',
      }),
      row({
        what: '10,000 simulated hosts: largest workflow history',
        measured: `${size.toFixed(1)} MB, ${length} events`,
        against: "Temporal's limits: 50 MB, 51,200 events",
        figure: size,
        bound: 'most',
        target: 25,
        unit: ' MB',
      }),
    ];
  });
}
