// `npm run bench`: compares ts-play with Ansible, with the floor and with its own targets, in one run.
//   --only NAME   one part: first-run, floor, converged, latency, ad-hoc, many-hosts, size, growth, version, loading,
//                 tree, large-file, file-tasks, ansible-modules, ansible-role, fleet-ssh, fleet-simulated (repeatable)
//   --pairs N     rounds of each comparison; each part has its own default
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { Ansible, ensureAnsible } from './ansible.mjs';
import { ansibleModules } from './changes/ansible-modules.mjs';
import { filesAgainstTree, fileTasks } from './changes/file-tasks.mjs';
import { largeFile } from './changes/large-file.mjs';
import { smallFiles } from './changes/tree.mjs';
import { interrupt } from './execute.mjs';
import { fleetOverSsh, simulatedFleet } from './fleet/parts.mjs';
import { Lab, root } from './lab.mjs';
import { lock, unlock } from './lock.mjs';
import { describeMachine } from './machine.mjs';
import { adHoc, rounds as adHocRounds } from './parts/ad-hoc.mjs';
import { ansibleRole } from './parts/ansible-role.mjs';
import { againstFloor, converged, rounds as convergedRounds } from './parts/converged.mjs';
import { firstRun, rounds as firstRunRounds } from './parts/first-run.mjs';
import { growth, rounds as growthRounds } from './parts/growth.mjs';
import { latency, rounds as latencyRounds } from './parts/latency.mjs';
import { manyHosts, rounds as manyHostsRounds } from './parts/many-hosts.mjs';
import { size } from './parts/size.mjs';
import { loading, loadingRounds, startUp, versionRounds } from './parts/start-up.mjs';
import { markdown } from './table.mjs';

const parts = {
  tree: { measure: smallFiles, rounds: 5, lab: true },
  'large-file': { measure: largeFile, rounds: 3, lab: true },
  'files-and-tree': { measure: filesAgainstTree, rounds: 5, lab: true },
  'file-tasks': { measure: fileTasks, rounds: 1, peer: true, lab: true },
  'ansible-modules': { measure: ansibleModules, rounds: 5, lab: true },
  'ansible-role': { measure: ansibleRole, rounds: 5, peer: true, lab: true },
  'first-run': { measure: firstRun, rounds: firstRunRounds, peer: true, lab: true },
  floor: { measure: againstFloor, rounds: 15, lab: true },
  converged: { measure: converged, rounds: convergedRounds, peer: true, lab: true },
  latency: { measure: latency, rounds: latencyRounds, lab: true },
  'ad-hoc': { measure: adHoc, rounds: adHocRounds, lab: true },
  'many-hosts': { measure: manyHosts, rounds: manyHostsRounds, peer: true, lab: true },
  'fleet-ssh': { measure: fleetOverSsh, rounds: 3, lab: true },
  'fleet-simulated': { measure: simulatedFleet, rounds: 1 },
  growth: { measure: growth, rounds: growthRounds },
  size: { measure: size, rounds: 1, lab: true },
  version: { measure: startUp, rounds: versionRounds },
  loading: { measure: loading, rounds: loadingRounds },
};

const say = (text) => process.stderr.write(`bench: ${text}\n`);

function usage(text) {
  process.stderr.write(
    `${text}\nusage: npm run bench -- [--only ${Object.keys(parts).join('|')}]… [--pairs N]\n`,
  );
  process.exit(1);
}

function options() {
  try {
    const { values } = parseArgs({
      options: { only: { type: 'string', multiple: true, default: [] }, pairs: { type: 'string' } },
    });
    for (const name of values.only) if (!(name in parts)) usage(`there is no part "${name}"`);
    const pairs = values.pairs === undefined ? undefined : Number(values.pairs);
    if (pairs !== undefined && !(Number.isInteger(pairs) && pairs > 0))
      usage('--pairs takes a positive whole number');
    return { only: values.only, pairs };
  } catch (error) {
    return usage(error.message);
  }
}

const { only, pairs } = options();
try {
  lock();
} catch (error) {
  process.stderr.write(`bench: ${error.message}\n`);
  process.exit(1);
}
const chosen = Object.entries(parts).filter(([name]) => only.length === 0 || only.includes(name));
const temp = await mkdtemp(join(os.tmpdir(), 'ts-play-bench-'));
const labs = {
  lab: new Lab('bench', temp),
  peerLab: new Lab('bench-ansible', temp),
  bareLab: new Lab('bench-bare', temp, 'python3,rsync'),
};
let exitCode = 0;

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(signal, () => {
    if (exitCode !== 130) say('interrupted: taking the labs down …');
    exitCode = 130;
    interrupt(new Error('interrupted'));
  });
}

try {
  await prepareClone();
  if (chosen.some(([, { lab }]) => lab) && process.getuid?.() !== 0)
    throw new Error('labs need root: run it as root');
  if (chosen.some(([, { peer }]) => peer)) await ensureAnsible(say);
  const rows = [];
  for (const [name, { measure, rounds }] of chosen) {
    say(`${name} …`);
    const own = await measure({ ...labs, temp, rounds: pairs ?? rounds, say });
    for (const { what, figure, measured, against } of own) say(`${what}: ${figure}; ${measured}; ${against}`);
    rows.push(...own.map((each) => ({ ...each, rounds: each.rounds ?? pairs ?? rounds })));
  }
  const table = markdown(rows);
  process.stdout.write(`${table}\n`);
  if (only.length === 0) {
    const command = pairs === undefined ? 'npm run bench' : `npm run bench -- --pairs ${pairs}`;
    const page = join(root, 'docs', 'measurements.md');
    const notes = [`\`${command}\``, ...(await describeMachine())].map((line) => `- ${line}\n`).join('');
    const results = /(?<=<!-- benchmark -->\n).*(?=<!-- \/benchmark -->)/s;
    await writeFile(
      page,
      (await readFile(page, 'utf8')).replace(results, () => `${table}\n\n${notes}`),
    );
    say('written to docs/measurements.md');
  }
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
    if (chosen.some(([, part]) => part.lab)) await lab.down().catch((error) => say(error.message));
  }
  await rm(temp, { recursive: true, force: true });
  unlock();
}
process.exitCode = exitCode;
