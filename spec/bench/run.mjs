// `npm run bench`: compares ts-play with Ansible, with the floor and with its own targets, in one run.
//   --only NAME   one of the parts below (repeatable); TS_PLAY_BENCH_TYPES=user,cron selects cases of task-types
//   --pairs N     rounds of each comparison; each part has its own default
//   --baseline DIRECTORY   a built checkout of another version, which runs in the same rounds; not for fleet-simulated
//   --prepare     only installs the peers and builds the clusters for floor and converged, and keeps them; the machine need not be idle
//   --keep        leaves the labs running, so that the next benchmark reuses these clusters
//   --save        stores each part's rows in results.json, from which `npm run generate` writes the tables

import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { benchmarkTable, saveResult } from '../../lib/dev/benchmark-results.mjs';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { Ansible } from './ansible.mjs';
import { setBaseline, takeBaselineRows } from './baseline.mjs';
import { fileTasks } from './changes/file-tasks.mjs';
import { ansibleCluster } from './clusters.mjs';
import { interrupt } from './execute.mjs';
import { simulatedFleet } from './fleet/simulated.mjs';
import { initClusters } from './init-cluster.mjs';
import { Lab } from './lab.mjs';
import { lock, unlock } from './lock.mjs';
import { describeMachine } from './machine.mjs';
import { ansiblePlaybook } from './parts/ansible-playbook.mjs';
import { againstFloor, converged, rounds as convergedRounds } from './parts/converged.mjs';
import { firstRunPackages } from './parts/first-run-packages.mjs';
import { manyHosts, rounds as manyHostsRounds, someHosts } from './parts/many-hosts.mjs';
import { postgres } from './parts/postgres.mjs';
import { server } from './parts/server.mjs';
import { webapp } from './parts/webapp.mjs';
import { usePeers } from './peers.mjs';
import { taskTypes } from './task-types/part.mjs';

const parts = {
  'task-types': { measure: taskTypes, rounds: 1, lab: true, hasOwnBaseline: true },
  server: { measure: server, rounds: 2, lab: true },
  'file-tasks': { measure: fileTasks, rounds: 1, peer: true, lab: true },
  'ansible-playbook': { measure: ansiblePlaybook, rounds: 3, peer: true, lab: true },
  'first-run-packages': { measure: firstRunPackages, rounds: 3, lab: true },
  floor: { measure: againstFloor, rounds: 9, lab: true, init: true },
  converged: { measure: converged, rounds: convergedRounds, peer: true, lab: true, init: true },
  webapp: { measure: webapp, rounds: 3, peer: true, lab: true },
  postgres: { measure: postgres, rounds: 1 },
  'many-hosts': { measure: manyHosts, rounds: manyHostsRounds, lab: true },
  'some-hosts': { measure: someHosts, rounds: 3, peer: true, lab: true },
  'fleet-simulated': { measure: simulatedFleet, rounds: 1 },
};

const say = (text) => process.stderr.write(`bench: ${text}\n`);

function usage(text) {
  process.stderr.write(
    `${text}\nusage: npm run bench -- [--only ${Object.keys(parts).join('|')}]… [--pairs N] [--baseline DIRECTORY] [--prepare] [--keep] [--save]\n`,
  );
  process.exit(1);
}

function options() {
  try {
    const { values } = parseArgs({
      options: {
        only: { type: 'string', multiple: true, default: [] },
        pairs: { type: 'string' },
        baseline: { type: 'string' },
        prepare: { type: 'boolean' },
        keep: { type: 'boolean' },
        save: { type: 'boolean' },
      },
    });
    for (const name of values.only) if (!(name in parts)) usage(`there is no part "${name}"`);
    const pairs = values.pairs === undefined ? undefined : Number(values.pairs);
    if (pairs !== undefined && !(Number.isInteger(pairs) && pairs > 0))
      usage('--pairs takes a positive whole number');
    return { ...values, pairs };
  } catch (error) {
    return usage(error.message);
  }
}

const { only, pairs, baseline, prepare, keep = prepare, save } = options();
try {
  lock();
} catch (error) {
  process.stderr.write(`bench: ${error.message}\n`);
  process.exit(1);
}
const chosen = Object.entries(parts).filter(([name]) => only.length === 0 || only.includes(name));
const temp = await mkdtemp(join(os.tmpdir(), 'ts-play-bench-'));
const prefix = process.env.TS_PLAY_TEST_LAB ?? 'bench';
const EMPTY = ['--profile', 'spec/bench/empty.profile.yml'];
const labs = {
  bareLab: new Lab(`${prefix}-bare`, temp, ['--hosts', '1', '--packages', 'python3,rsync']),
  emptyLab: new Lab(`${prefix}-empty`, temp, EMPTY),
  initLab: new Lab(`${prefix}-init`, temp, EMPTY),
  initPeerLab: new Lab(`${prefix}-init-peer`, temp, ['--profile', 'spec/bench/ansible.profile.yml']),
  initBaselineLab: new Lab(`${prefix}-init-old`, temp, EMPTY),
  typesLab: new Lab(`${prefix}-types`, temp, [
    '--hosts',
    '1',
    '--image',
    'trixie',
    '--profile',
    'spec/bench/task-types/profile.yml',
  ]),
  webLab: new Lab(`${prefix}-web`, temp, ['--profile', 'spec/hosts/tasks/tasks.profile.yml']),
};
let exitCode = 0;

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(signal, () => {
    if (exitCode !== 130) say('interrupted: taking the labs down …');
    exitCode = 130;
    interrupt(new Error('interrupted'));
  });
}

async function prepareClusters(bench) {
  if (chosen.some(([, { init }]) => init)) await initClusters(bench);
  if (chosen.some(([name]) => name === 'converged')) await ansibleCluster(bench);
  return [];
}

/** Measures the chosen parts, and prints their table. @returns their rows */
async function measureParts(bench) {
  const about = await describeMachine();
  const all = [];
  for (const [name, { measure, rounds, lab, init, hasOwnBaseline }] of chosen) {
    say(`${name} …`);
    // Idle brokers take CPU time from other parts.
    if (lab && !init && !keep) for (const idle of [labs.initLab, labs.initBaselineLab]) await idle.down();
    if (lab && name !== 'converged' && !keep) await labs.initPeerLab.down();
    const own = await measure({ ...bench, rounds: pairs ?? rounds });
    const compared = takeBaselineRows();
    if (baseline && !init && !hasOwnBaseline && compared.length === 0)
      say(`${name} does not measure --baseline`);
    const rows = [...own, ...compared].map((each) => ({ ...each, rounds: each.rounds ?? pairs ?? rounds }));
    for (const { what, figure, measured, against } of rows)
      say(`${what}: ${figure}; ${measured}; ${against}`);
    if (save)
      saveResult(name, { ...about, rows: rows.map(({ met: _met, target: _target, ...kept }) => kept) });
    all.push({ ...about, name, rows });
  }
  process.stdout.write(`${benchmarkTable(all)}\n`);
  if (save) say('saved in spec/bench/results.json; update the tables with: npm run generate');
  return all.flatMap(({ rows }) => rows);
}

try {
  if (baseline !== undefined) setBaseline(resolve(baseline), temp);
  await prepareClone();
  if (chosen.some(([, { lab }]) => lab) && process.getuid?.() !== 0)
    throw new Error('labs need root: run it as root');
  const peers = chosen.some(([, { peer }]) => peer) ? await usePeers({ temp, say }) : undefined;
  // Node.js would parse these certificates at each start, which is no cost of ts-play.
  delete process.env.NODE_EXTRA_CA_CERTS;
  const bench = { ...labs, baseline: baseline && resolve(baseline), peers, temp, say };
  const rows = prepare ? await prepareClusters(bench) : await measureParts(bench);
  for (const { what, figure, target } of rows.filter(({ met }) => !met)) {
    say(`${what}: ${figure}, but it must be ${target}`);
    exitCode ||= 2;
  }
} catch (error) {
  if (exitCode !== 130) process.stderr.write(`bench: ${error.message}\n`);
  exitCode ||= 1;
} finally {
  for (const lab of Object.values(labs)) {
    await new Ansible(lab, temp).forget();
    if (!keep && chosen.some(([, part]) => part.lab)) await lab.down().catch((error) => say(error.message));
  }
  await rm(temp, { recursive: true, force: true });
  unlock();
}
process.exitCode = exitCode;
