// @ts-check
import { join } from 'node:path';
import { cacheOr, paired } from '../baseline.mjs';
import { tsPlayCluster } from '../clusters.mjs';
import { names } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { play } from '../site.mjs';
import { assertComplete } from '../standing.mjs';
import { row, times } from '../table.mjs';

/** Compares restart-rolling.ts with restarts of the units alone. @param {import('../clusters.mjs').Bench} bench */
export async function rollingRestart(bench) {
  const { lab, temp, rounds } = bench;
  const what = 'Rolling restart of three brokers';
  await tsPlayCluster(bench);
  const run = (/** @type {string[]} */ ...args) =>
    play(lab, cacheOr(join(temp, 'cache')), 'playbooks/restart-rolling.ts', args);
  const playbook = async () => {
    // Fills the caches of the type check and the compiled code.
    await run('--check');
    const { ms, events } = await run();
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
    // This also gives the proxies time to see the last broker again, which the next playbook would otherwise wait for.
    await assertComplete(lab);
    return ms;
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
