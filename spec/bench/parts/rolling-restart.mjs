// @ts-check
import { join } from 'node:path';
import { cacheOr, paired } from '../baseline.mjs';
import { tsPlayCluster } from '../clusters.mjs';
import { names } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { play } from '../site.mjs';
import { row, times } from '../table.mjs';

/** Compares restart-rolling.ts with restarts of the units alone. @param {import('../clusters.mjs').Bench} bench */
export async function rollingRestart(bench) {
  const { lab, temp, rounds } = bench;
  const what = 'Rolling restart of three brokers';
  await tsPlayCluster(bench);
  const playbook = async () => {
    const { ms, events } = await play(lab, cacheOr(join(temp, 'cache')), 'playbooks/restart-rolling.ts');
    const restarts = events.filter(
      ({ task, status }) => task === 'restart the broker' && status === 'changed',
    );
    if (restarts.length !== names.length)
      throw new Error(`restart-rolling.ts restarted ${restarts.length} brokers`);
    return ms;
  };
  const units = async () => {
    const started = performance.now();
    for (const host of names) await lab.exec(host, 'systemctl restart rabbitmq-server');
    return performance.now() - started;
  };
  const { own, floor } = await alternate(
    { own: paired(what, playbook, { needsWarmUp: false }), floor: units },
    rounds,
  );
  return [
    row({
      what,
      measured: times(own),
      against: `\`systemctl restart\` on each host in turn: ${times(floor)}`,
      figure: ratio(own, floor),
      bound: 'most',
      target: 1.5,
      unit: '× the time',
    }),
  ];
}
