// @ts-check
import { setTimeout as sleep } from 'node:timers/promises';
import { baselineRow } from '../baseline.mjs';
import { initClusters } from '../init-cluster.mjs';
import { names } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

/** How long the proxies may need to see a restarted broker again, which the next playbook would otherwise wait for. */
const SETTLE_MS = 3000;

/** Compares restart-rolling.ts with restarts of the units alone, on the cluster of `init`. @param {import('../clusters.mjs').Bench} bench */
export async function rollingRestart(bench) {
  const what = 'Rolling restart of three brokers';
  const { current, baseline } = await initClusters(bench);
  const { lab } = current;
  const playbook = async (/** @type {typeof current} */ { play }) => {
    // Fills the caches of the type check and the compiled code.
    await play('restart-rolling.ts', '--check');
    const { ms, events } = await play('restart-rolling.ts');
    const restarts = events.filter(
      ({ task, status }) => task === 'restart the broker' && status === 'changed',
    );
    if (restarts.length !== names.length)
      throw new Error(`restart-rolling.ts restarted ${restarts.length} brokers`);
    return ms;
  };
  const units = async () => {
    const each = names.map((host) => `ssh -F ${lab.sshConfig} ${host} systemctl restart rabbitmq-server`);
    const { ms } = await lab.enter(['sh', '-c', each.join(' && ')], { seconds: 900 });
    await sleep(SETTLE_MS);
    await current.play('status.ts');
    return ms;
  };
  const { own, floor, earlier } = await alternate(
    { own: () => playbook(current), floor: units, ...(baseline && { earlier: () => playbook(baseline) }) },
    bench.rounds,
  );
  return [
    row({
      what,
      measured: times(own),
      against: `\`systemctl restart\` on each host in turn: ${times(floor)}`,
      figure: ratio(own, floor),
      bound: 'most',
      target: 1.2,
      unit: '× the time',
    }),
    ...(earlier ? [baselineRow(what, own ?? [], earlier)] : []),
  ];
}
