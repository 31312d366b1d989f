// @ts-check
// Cuts the power of all hosts of a cluster, and runs status.ts without a pause while they boot, until it finds no problems.
// `node spec/hosts/counts/power-cuts.mjs [--name LAB] [--cuts 10]`. It stops at the first hang, so that you can look at the hosts.
import { names, tsPlay } from '../../bench/lab.mjs';
import { healthyCluster } from './cluster.mjs';

/** A cluster that takes longer hangs. */
const SECONDS = 240;

const { lab, count, status } = await healthyCluster('cuts', 10);

async function poll() {
  const began = Date.now();
  const calls = [];
  for (;;) {
    const last = await status();
    calls.push(last);
    const seconds = Math.round((Date.now() - began) / 1000);
    if (last.code === 0 || seconds > SECONDS) return { calls, last, seconds };
  }
}

for (let cut = 1; cut <= count && !process.exitCode; cut += 1) {
  await Promise.all(names.map((host) => tsPlay(['lab', 'kill', '--name', lab.name, host])));
  const [{ calls, last, seconds }] = await Promise.all([poll(), tsPlay(['lab', 'up', '--name', lab.name])]);
  const starting = calls.filter(({ stdout }) => stdout.includes('is starting')).length;
  const longest = Math.round(Math.max(...calls.map(({ ms }) => ms)) / 1000);
  console.log(
    `cut ${cut}/${count}: ${last.code === 0 ? 'healthy' : 'NOT HEALTHY'} after ${seconds} s; ${calls.length} calls of status.ts, ${starting} saw a starting broker, the longest took ${longest} s`,
  );
  if (last.code !== 0) {
    console.log(last.stdout + last.stderr);
    process.exitCode = 1;
  }
}
