import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunRequest } from '../../../lib/model/results/run-request.ts';
import { type RequestResult, runRequest } from '../../../roles/program/project.ts';
import { runOnTemporal } from '../../../roles/program/temporal.ts';
import { randomOf } from './support/cases.ts';
import { localHosts, type Program, useFleet, workInProject } from './support/fleet.ts';

const FIRST = Number(process.env['TS_PLAY_FLEET_SEED'] ?? 1);
/** Without it: one short playbook, with one of the signals at each boundary. */
const CASES = process.env['TS_PLAY_HANDOVER_CASES'];

/** Each would end otherwise if a task ran again, or in another order. */
const PATTERNS = [
  ['remove', 'append', 'line'],
  ['stop', 'migrate', 'start'],
  ['write', 'append', 'remove'],
  ['write', 'beside', 'migrate'],
  ['start', 'append', 'stop'],
] as const;
/** These want different states of one file, which a play refuses. */
const EXCLUSIVE: readonly string[] = ['remove', 'write', 'line'];

/** When the task `at` has made its change, it stops the worker: `retry.until` is called at that moment. */
const playbookOf = (plays: number) => `import { existsSync, writeFileSync } from 'node:fs';
import { action, command, file, line, sh } from 'ts-play';
const tasksOf = (play) => ({ vars: { out, plays, at, signal } }) => plays[play].map((kind, index) => {
  const [title, path, stopped] = [play + '.' + index + ' ' + kind, out + '/data', out + '/stopped'];
  const log = sh\`echo \${title} $(ls \${out} | grep -v log) >> \${out}/log\`;
  const until = () => {
    if (existsSync(out + '/.sent')) return true;
    writeFileSync(out + '/.sent', '');
    process.kill(process.ppid, signal);
    if (signal === 'SIGKILL') process.kill(process.pid, signal);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    return true;
  };
  const options = { title, ...(title === at && { retry: { attempts: 1, until } }) };
  switch (kind) {
    case 'remove': return file({ path, state: 'absent' }, options);
    case 'write': return file({ path, content: title + '\\n' }, options);
    case 'beside': return file({ path: path + index, content: title }, options);
    case 'line': return line({ path, line: title, create: true }, options);
    case 'append': return action({ title, run: sh\`\${log}; echo \${title} >> \${path}\` }, options);
    case 'stop': return command({ run: sh\`\${log}; : > \${stopped}\`, creates: stopped }, options);
    case 'start': return file({ path: stopped, state: 'absent' }, { ...options, notify: { name: 'tell ' + title, script: log } });
    default: return action({ title, run: log }, options);
  }
});
export const plays = [...Array(${plays}).keys()].map((at) => ({ name: 'p' + at, hosts: 'all', tasks: tasksOf(at) }));
export default { plays };
`;

function caseOf(seed: number) {
  const random = randomOf(seed);
  const below = (count: number) => Math.floor(random() * count);
  const kinds = Array.from({ length: CASES ? 2 : 1 }, () => PATTERNS[below(PATTERNS.length)] ?? []).flat();
  const cut = CASES ? 1 + below(kinds.length) : kinds.length;
  const plays: string[][] = [];
  for (const [at, kind] of kinds.entries()) {
    const last = plays.at(-1);
    const isRefused = EXCLUSIVE.includes(kind) && last?.some((each) => EXCLUSIVE.includes(each));
    if (last === undefined || at === cut || isRefused) plays.push([kind]);
    else last.push(kind);
  }
  return { playbook: below(2) ? 'locked.mjs' : 'sliced.mjs', plays };
}

describe('a run whose worker is stopped at each boundary of its tasks @full', function () {
  this.timeout(1_800_000);
  const fleet = useFleet();
  workInProject(fleet);
  let worker: Program;
  before(async () => {
    fleet().write({
      'locked.mjs':
        "import { plays } from './sliced.mjs';\nexport default { plays, lock: { name: 'handover', hosts: 'all' } };",
      'inventory.yml': localHosts(1),
    });
    worker = await fleet().worker('');
  });

  async function outcome(perform: () => Promise<RequestResult>) {
    const { out } = fleet();
    fleet().clear();
    fleet().write({ data: 'old\n' }, out);
    const { exitCode, tasks, errors } = await perform();
    const names = readdirSync(out).filter((name) => name !== '.sent');
    const files = names.map((name) => `${name}: ${readFileSync(join(out, name), 'utf8')}`);
    return {
      exitCode,
      errors,
      files,
      log: fleet().lines('log'),
      tasks: tasks.map(({ task, status }) => `${task}: ${status}`),
    };
  }

  for (let seed = FIRST; seed < FIRST + Number(CASES ?? 1); seed += 1)
    it(`ends like a local run or with an unknown action, for the random playbook ${seed}`, async () => {
      const { playbook, plays } = caseOf(seed);
      fleet().write({ 'sliced.mjs': playbookOf(plays.length) });
      const request = (more = {}): RunRequest => {
        const vars = { out: fleet().out, plays, at: '', signal: '', ...more };
        return { playbook, inventory: 'inventory.yml', journal: false, vars };
      };
      const local = await outcome(() => runRequest(request()));
      const boundaries = local.tasks.flatMap((text) => /^(\d\.\d+ \w+): changed$/.exec(text)?.[1] ?? []);
      assert.deepEqual([local.exitCode, boundaries.length > 1], [0, true], JSON.stringify(local));
      const signals = ['SIGKILL', 'SIGTERM'];
      for (const [index, at] of boundaries.entries())
        for (const signal of CASES ? signals : [signals[index % 2]]) {
          const options = { address: fleet().server.address, workerTimeout: 6 };
          const next = worker.ended.then(() => fleet().worker(''));
          const spread = await outcome(() => runOnTemporal(request({ at, signal }), options));
          const what = `${signal} after ${at}: ${JSON.stringify(spread)}`;
          assert.ok(readdirSync(fleet().out).includes('.sent'), what);
          worker = await next;
          const [error] = spread.errors;
          if (error === undefined) assert.deepEqual(spread, local, what);
          else {
            assert.match(`${error.task} ${error.what}`, /(append|migrate) its outcome is unknown/, what);
            assert.deepEqual(spread.log, local.log.slice(0, spread.log.length), what);
          }
        }
    });
});
