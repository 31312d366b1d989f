// @ts-check
// Runs Ansible's integration targets with ansible-playbook and with ts-play, and compares each invocation.
// The targets change their controller as root, so both programs run inside a lab host, with Debian 12's ansible-core.
//   CHECKOUT [TARGET…]   a checkout of Ansible's repository, and the targets to run. Default: all in targets.mjs
//   --results DIRECTORY  has the output of both sides. Ansible's side of a target that has passed is reused
//   --lab NAME           uses and keeps this lab
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execute, interrupt } from '../../bench/execute.mjs';
import { Lab, root, tsPlay } from '../../bench/lab.mjs';
import { compareRecords, hasPassed } from './records.mjs';
import { TARGETS } from './targets.mjs';

const HOST = 'hadoop001';
const PACKAGES = 'ansible-core,acl,locales,python-is-python3';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { results: { type: 'string' }, lab: { type: 'string' } },
});
const [checkout = '', ...named] = positionals;
const targets = named.length > 0 ? named : TARGETS;
const integration = resolve(checkout, 'test/integration');
if (!existsSync(integration))
  throw new Error(`${integration} is missing: pass the path of an Ansible checkout`);
const unknown = targets.find((target) => !TARGETS.includes(target));
if (unknown) throw new Error(`${unknown} is not listed in targets.mjs`);
const lab = new Lab(values.lab ?? 'ansible-suite', tmpdir());
process.once('SIGINT', () => interrupt(new Error('interrupted')));

/** Runs a pipeline in which `"$@"` runs a command in the host. @param {string} script @param {Record<string, string>} env */
function pipe(script, env) {
  const inHost = [process.execPath, join(root, 'lib/bin.mjs'), 'lab', 'exec', '--name', lab.name, HOST, '--'];
  return execute('bash', ['-o', 'pipefail', '-c', script, 'bash', ...inHost], { env });
}

/** @param {string} from @param {string[]} names @param {string} to */
const upload = (from, names, to) =>
  pipe('tar -cC "$from" $names | "$@" tar -xC "$to"', { from, names: names.join(' '), to });

/** Checks that the targets belong to the host's release series. @returns a directory name with both versions */
async function matchVersions() {
  const pattern = /(?:__version__ = '|core )((\d+\.\d+)[\w.]*)/;
  const source = pattern.exec(await readFile(join(checkout, 'lib/ansible/release.py'), 'utf8'));
  const installed = pattern.exec((await lab.exec(HOST, 'ansible --version 2>&1 | cat')).stdout);
  if (!installed || installed[2] !== source?.[2])
    throw new Error(
      `the lab has ansible-core ${installed?.[1]}, but the checkout is ${source?.[1]}: check out the matching tag`,
    );
  return `core-${installed[1]}-targets-${source?.[1]}`;
}

async function install() {
  await lab.exec(HOST, 'rm -rf /opt/suite /opt/ts-play && mkdir -p /opt/suite/bin /opt/ts-play/node_modules');
  await upload(integration, ['targets'], '/opt/suite');
  await upload(import.meta.dirname, ['record.sh', 'run-target.sh'], '/opt/suite');
  await upload(root, ['package.json', 'lib', 'dist/bundle', 'node_modules/jiti'], '/opt/ts-play');
  await upload(dirname(process.execPath), [basename(process.execPath)], '/opt/ts-play');
  await lab.exec(
    HOST,
    `set -e
    ln -s ../record.sh /opt/suite/bin/ansible-playbook
    locale -a | grep -q en_US || localedef -i en_US -f UTF-8 en_US.UTF-8
    # Some inventories have placeholder hosts, which no task should connect to.
    echo 'HostName 127.0.0.1' >/root/.ssh/config`,
  );
}

/** @param {'ansible' | 'ts-play'} side @param {string} target @param {string} to the directory for the records */
async function run(side, target, to) {
  await rm(to, { recursive: true, force: true });
  await mkdir(to, { recursive: true });
  const script = `/opt/suite/run-target.sh ${side} ${target} && tar -cC /opt/suite/work/records .`;
  await pipe('"$@" sh -c "$script" | tar -xC "$to"', { script, to });
}

try {
  await tsPlay(['lab', 'up', '--name', lab.name, '--hosts', '1', '--packages', PACKAGES]);
  const results = resolve(values.results ?? join(root, '.ts-play/ansible-suite'), await matchVersions());
  console.log(`results: ${results}`);
  await install();
  const total = { invocations: 0, equal: 0, passed: 0 };
  for (const target of targets) {
    const [theirs, ours] = [join(results, target, 'ansible'), join(results, target, 'ts-play')];
    if (!hasPassed(theirs)) await run('ansible', target, theirs);
    await run('ts-play', target, ours);
    const { count, differences } = compareRecords(theirs, ours);
    const failures = [theirs, ours]
      .filter((side) => !hasPassed(side))
      .map((side) => `  FAILED: ${side}/target.log`);
    console.log(
      [`${target}: ${count - differences.length} of ${count}`, ...failures, ...differences].join('\n'),
    );
    total.invocations += count;
    total.equal += count - differences.length;
    if (failures.length === 0) total.passed++;
  }
  console.log(
    `${total.equal} of ${total.invocations} invocations agree in success or failure and in the recap`,
  );
  console.log(`${total.passed} of ${targets.length} targets pass their own assertions with both programs`);
  if (total.equal < total.invocations || total.passed < targets.length) process.exitCode = 1;
} finally {
  if (values.lab === undefined) await lab.down();
}
