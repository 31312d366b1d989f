// Kills playbooks/site.ts with SIGKILL at random moments: first on new hosts, then each time with other settings, which restart
// every broker and reload both HAProxies. After each round a run must end with 0, and the next one must change nothing.
// `node spec/hosts/killed-runs.mjs --kills 50`
//   --kills N     how often a run is killed (20)
//   --rounds N    in how many rounds (5)
//   --image NAME  Debian release of the hosts (bookworm)
//   --name LAB    name of the lab, which must not exist yet (killed-runs)
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { root, tsPlay } from '../bench/lab.mjs';

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '20' },
    rounds: { type: 'string', default: '5' },
    image: { type: 'string', default: 'bookworm' },
    name: { type: 'string', default: 'killed-runs' },
  },
});
const [kills, rounds] = [Number(values.kills), Number(values.rounds)];
const HOSTS = ['hadoop001', 'hadoop002', 'hadoop003'];
/** The longest time before a run is killed, in milliseconds. */
const LONGEST_MS = 20_000;
/** How long a whole run may take, in milliseconds. */
const LIMIT_MS = 1_200_000;

/** Runs site.ts, and kills it after some milliseconds. @returns its exit code, or null if it was killed, and its output */
async function site(settings, killAfter) {
  const vars = { lab_name: values.name, ...settings };
  const extra = Object.entries(vars).flatMap(([name, value]) => ['-e', `${name}=${value}`]);
  const args = [
    'playbooks/site.ts',
    '-i',
    'spec/hosts/support/inventory.yml',
    '--wait',
    '--output',
    'plain',
    ...extra,
  ];
  const child = spawn(process.execPath, [join(root, 'lib/bin.mjs'), ...args], { cwd: root });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
  const timer = setTimeout(() => child.kill('SIGKILL'), killAfter ?? LIMIT_MS);
  const code = await new Promise((resolve) => child.on('close', resolve));
  clearTimeout(timer);
  return { code, output };
}

/**
 * Counts hosts on which the changes of two runs are running at the same time. The processes of all hosts are visible on this
 * machine; each host has a process namespace of its own.
 */
function overlaps() {
  const runs = new Map();
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (!readFileSync(`/proc/${pid}/comm`, 'utf8').startsWith('ts-play-')) continue;
      const [, run] =
        /ts-play-apply (\S+) \{.*"task":/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8')) ?? [];
      if (run === undefined) continue;
      const host = readlinkSync(`/proc/${pid}/ns/pid`);
      runs.set(host, new Set([...(runs.get(host) ?? []), run]));
    } catch {
      // The process has just ended.
    }
  }
  return [...runs.values()].filter((all) => all.size > 1).length;
}

const exec = async (host, command) => {
  const { stdout } = await tsPlay(['lab', 'exec', '--name', values.name, host, '--', 'sh', '-c', command]);
  return stdout.trim();
};

/** Kills runs with these settings, then lets one end. @returns the problems */
async function round(number, times) {
  // Labs can have a limit of 20,000 files.
  const nofile = 10_000 + number;
  const settings = { rabbit_nofile: nofile, haproxy_maxconn: 3000 + number };
  for (let i = 0; i < times; i += 1) {
    const { code, output } = await site(settings, random() * LONGEST_MS);
    if (code === 0 || code === null) killed += code === null ? 1 : 0;
    else return [`a run with --wait ended with ${code}\n${output}`];
  }
  const last = await site(settings);
  if (last.code !== 0) return [`the last run ended with ${last.code}\n${last.output}`];
  const again = await site(settings);
  const isEmpty = again.code === 0 && /\bnothing changed\b/.test(again.output);
  const limits = await Promise.all(
    HOSTS.map((host) => exec(host, "awk '/open files/ { print $4 }' /proc/$(pgrep -o beam.smp)/limits")),
  );
  return [
    ...(isEmpty ? [] : [`the second run was not empty: ${again.code}\n${again.output}`]),
    ...limits.flatMap((limit, i) =>
      limit === String(nofile) ? [] : [`${HOSTS[i]}: the broker was not restarted: ${limit} open files`],
    ),
  ];
}

await prepareClone({ specs: true });
const { random } = await import('./support/random.ts');
let killed = 0;
let overlapping = 0;
const watch = setInterval(() => {
  overlapping += overlaps();
}, 250);
const problems = [];
try {
  await tsPlay(
    ['lab', 'up', '--name', values.name, '--image', values.image, '--profile', 'inventory/lab.profile.yml'],
    { seconds: 900 },
  );
  for (let number = 0; problems.length === 0 && killed < kills; number += 1) {
    const before = killed;
    const started = Date.now();
    problems.push(...(await round(number, Math.min(Math.ceil(kills / rounds), kills - killed))));
    const seconds = Math.round((Date.now() - started) / 1000);
    console.log(
      `round ${number + 1}: ${killed - before} runs killed, ${problems.length} problems, ${seconds} s`,
    );
  }
} finally {
  clearInterval(watch);
  await tsPlay(['lab', 'down', '--name', values.name], { always: true, seconds: 300 });
}
for (const problem of problems) console.log(problem);
console.log(`${killed} runs killed, ${overlapping} overlaps, ${problems.length} problems`);
process.exitCode = problems.length + overlapping === 0 ? 0 : 1;
