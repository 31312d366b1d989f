// @ts-check
// Each host is an object in a worker that answers after a pause. The engine, the workers, the server and the client are real.
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../lab.mjs';
import { median, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';
import { withFleet } from './fleet.mjs';

/** `TS_PLAY_BENCH_HOSTS` scales the benchmark down for a trial. */
const HOSTS = Number(process.env['TS_PLAY_BENCH_HOSTS'] ?? 10_000);
const FORKS = 50;
const SLOW = { connectMs: 1500, answerMs: 200 };
const TICKS_PER_SECOND = 100;

/** The balancer answers immediately, because the tasks that are delegated to it run one at a time. @param {typeof SLOW} delays */
const playbookOf = ({ connectMs, answerMs }) => `import { setTimeout as sleep } from 'node:timers/promises';
import { action, defineConnection, definePlaybook, sh, withResult } from 'ts-play';
import { ScriptedHost } from 'ts-play/testing';

const connection = (name: string, connectMs: number, answerMs: number) =>
  defineConnection({
    names: [name],
    prepare: () => ({
      user: 'root',
      async open() {
        await sleep(connectMs);
        return new ScriptedHost((part, { parts }) => (answerMs && part === parts[0] ? sleep(answerMs, '1.2.3') : '1.2.3'));
      },
    }),
  });
export default definePlaybook({
  connections: [connection('simulated', ${connectMs}, ${answerMs}), connection('instant', 0, 0)],
  plays: [{ name: 'deploy', hosts: 'web', tasks: ({ name }) => [
    action({ title: 'migrate', run: sh\`migrate\` }, { once: true }),
    withResult(action({ title: 'upgrade', run: sh\`upgrade\` }), ({ stdout }) => [
      action({ title: 'register', run: sh\`register \${name} \${stdout}\` }, { on: 'balancer' }),
    ]),
  ] }],
});
`;

/**
 * The peak memory and the CPU time of a process and of each descendant.
 * @param {unknown} pid
 * @returns {{ pid: string, megabytes: number, seconds: number }[]}
 */
function usageOf(pid) {
  try {
    const read = (/** @type {string} */ name) => readFileSync(`/proc/${pid}/${name}`, 'utf8');
    const megabytes = Number(/VmHWM:\s*(\d+)/.exec(read('status'))?.[1] ?? 0) / 1024;
    const [user, system] = read('stat').replace(/.*\) /s, '').split(' ').slice(11);
    const seconds = (Number(user) + Number(system)) / TICKS_PER_SECOND;
    const children = read(`task/${pid}/children`).match(/\d+/g) ?? [];
    return [{ pid: String(pid), megabytes, seconds }, ...children.flatMap(usageOf)];
  } catch {
    return [];
  }
}

/** @param {number[]} numbers */
const sum = (numbers) => numbers.reduce((total, each) => total + each, 0);
/** @param {number} count */
const hostCount = (count) => `${count.toLocaleString('en')} simulated hosts`;

/**
 * Runs the playbook with a new server and new workers.
 * @param {{ hosts: number, workers: number, say: (text: string) => void }} given
 */
function simulate({ hosts, workers: count, say }) {
  return withFleet(async (fleet) => {
    fleet.write({
      'deploy.ts': playbookOf(SLOW),
      hosts: `balancer ansible_connection=instant\n[web]\nhost[000001:${String(hosts).padStart(6, '0')}].eu.example.org\n[web:vars]\nansible_connection=simulated\n`,
    });
    mkdirSync(join(fleet.project, 'node_modules'));
    symlinkSync(root, join(fleet.project, 'node_modules/ts-play'));
    const workers = await Promise.all(Array.from({ length: count }, () => fleet.worker('')));
    const began = performance.now();
    const client = fleet.submit(['deploy.ts', '-i', 'hosts', '-f', String(FORKS), '--output', 'json']);
    /** @type {Map<string, number>} */
    const cpu = new Map();
    let megabytes = 0;
    const sample = () => {
      const ofWorkers = workers.map(({ child }) => usageOf(child.pid));
      const all = [...ofWorkers.flat(), ...usageOf(client.child.pid), ...usageOf(fleet.server.pid)];
      for (const { pid, seconds } of all) cpu.set(pid, seconds);
      megabytes = Math.max(megabytes, ...ofWorkers.map((own) => sum(own.map((each) => each.megabytes))));
      return sum([...cpu.values()]);
    };
    const startUp = sample();
    const timer = setInterval(sample, 500);
    const { code, stdout, stderr } = await client.ended.finally(() => clearInterval(timer));
    const [ms, seconds] = [performance.now() - began, sample() - startUp];
    const changes = stdout.match(/"status":"changed"/g)?.length;
    const warnings =
      stdout
        .match(/"type":"(?:warning|error)".{0,300}/g)
        ?.slice(0, 5)
        .join('\n') ?? '';
    /** @type {{ historySizeBytes?: string }[]} */
    const histories = JSON.parse(fleet.server.command('workflow', 'list', '--output', 'json'));
    const history = Math.max(...histories.map(({ historySizeBytes = 0 }) => Number(historySizeBytes))) / 1e6;
    say(
      `${hosts} hosts, ${count} workers: ${times([ms])}, ${Math.round(seconds)} s of CPU, ${Math.round(megabytes)} MB, history ${history.toFixed(1)} MB`,
    );
    if (warnings) say(warnings);
    if (code !== 0 || changes !== 2 * hosts + 1)
      throw new Error(`exit code ${code}, ${changes} changes: ${stderr}`);
    return { ms, megabytes };
  });
}

/** @param {string} what @param {number} figure @param {number} target */
function megabytesRow(what, figure, target) {
  const [measured, against] = [`${Math.round(figure)} MB`, `limit: ${target} MB`];
  return row({ what, measured, against, figure, bound: 'most', target, unit: ' MB' });
}

/** Compares one worker with four workers. @param {{ rounds: number, say: (text: string) => void }} given */
export async function simulatedFleet({ rounds, say }) {
  const all = [];
  for (let round = 0; round < rounds; round += 1) {
    const run = (/** @type {number} */ workers) => simulate({ hosts: HOSTS, workers, say });
    // The runs mostly wait. Side by side, other load on the machine affects both.
    const [one, four] = await Promise.all([run(1), run(4)]);
    all.push({ one, four });
  }
  const [one, four] = [all.map((each) => each.one.ms), all.map((each) => each.four.ms)];
  const peaks = all.map((each) => Math.max(each.one.megabytes, each.four.megabytes));
  return [
    row({
      what: `Changes with \`once\`, \`on\` and \`withResult\` on ${hostCount(HOSTS)}, four Temporal workers with ${FORKS} forks each`,
      measured: times(four),
      against: `one worker: ${times(one)}`,
      figure: ratio(one, four),
      bound: 'least',
      target: 3,
      unit: '× faster',
    }),
    megabytesRow(`${hostCount(HOSTS)}: peak memory of a worker`, median(peaks), 500),
  ];
}
