// @ts-check
// Kills and freezes busy workers and restarts the server, while runs through Temporal change real hosts. Each change appends a
// line on its host; the lines are compared with what the run has reported. `node spec/hosts/counts/fleet-faults.mjs`
//   --kills N     workers killed with SIGKILL (20)
//   --freezes N   workers stopped until another one has their slice, and then continued (5)
//   --restarts N  servers killed with SIGKILL and started again (5)
//   --name LAB    name of the lab (fleet-faults)
//   --keep        use a lab that is up, and leave it

import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { prepareClone } from '../../../lib/launch/setup.mjs';
import { withFleet } from '../../bench/fleet/fleet.mjs';
import { names, root, tsPlay } from '../../bench/lab.mjs';

await prepareClone({ specs: true });
/** @type {typeof import('../support/random.ts')} */
const { random } = await import(`${root}/spec/hosts/support/random.ts`);

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '20' },
    freezes: { type: 'string', default: '5' },
    restarts: { type: 'string', default: '5' },
    name: { type: 'string', default: 'fleet-faults' },
    keep: { type: 'boolean', default: false },
  },
});
const TIMEOUT = 6;
const MOST_RUNS = 40;
const TASKS = 120;
/** The state of an activity that a worker has. */
const STARTED = 2;

/** Commands whose guard holds only after their end, and every fifth task an action. Neither can run twice without a trace. */
const PLAYBOOK = `import { action, command, definePlaybook, sh } from 'ts-play';
export default definePlaybook({ plays: ['a', 'b'].map((name) => ({ name, hosts: 'all', tasks: ({ vars }) =>
  Array.from({ length: ${TASKS / 2} }, (_, i) => {
    const [title, log] = [name + i, '/var/tmp/' + vars['log']];
    const run = sh\`echo \${title} >> \${log}\`;
    return i % 5 === 4
      ? action({ title, run })
      : command({ run: sh\`\${run}; sleep 0.8; : > \${log + title}\`, creates: log + title }, { title });
  }) })) });
`;
const INVENTORY = JSON.stringify({
  all: {
    vars: { ansible_connection: 'lab', lab_name: values.name, ansible_user: 'root' },
    hosts: Object.fromEntries(names.map((name, at) => [name, { ansible_host: `192.0.2.${11 + at}` }])),
  },
});

const faults = /** @type {const} */ (['kills', 'freezes', 'restarts'])
  .flatMap((kind) => Array.from({ length: Number(values[kind]) }, () => ({ kind, rank: random() })))
  .sort((one, other) => one.rank - other.rank);
const counts = {
  runs: 0,
  kills: 0,
  freezes: 0,
  restarts: 0,
  changes: 0,
  unknown: 0,
  double: 0,
  lost: 0,
  other: 0,
};

/** @param {import('../../bench/fleet/fleet.mjs').Fleet} fleet */
async function count(fleet) {
  fleet.write({ 'work.ts': PLAYBOOK, 'inventory.json': INVENTORY });
  const workers = await Promise.all([1, 2, 3].map(() => fleet.worker('')));
  while (faults.length > 0 && counts.runs < MOST_RUNS) {
    counts.runs += 1;
    const log = `fleet-${Date.now()}`;
    const options = [
      '-e',
      `log=${log}`,
      '--slice',
      '1',
      '--worker-timeout',
      String(TIMEOUT),
      '--output',
      'json',
    ];
    const client = fleet.submit(['work.ts', '-i', 'inventory.json', ...options]);
    const limit = setTimeout(() => client.child.kill('SIGKILL'), 1_800_000);
    while (client.code === undefined) {
      await sleep(1000 + random() * 3000);
      // As systemd would: a worker ends if it starts while the server is away.
      for (const [at, { code }] of workers.entries())
        if (code !== undefined) workers[at] = fleet.submit(['worker']);
      const [fault] = faults;
      if (fault === undefined || !client.stdout.includes('"applying"')) continue;
      const busy = await busyWorkers(fleet.server.address, client.id).catch(() => []);
      const at = workers.findIndex(({ child }) => busy.some((name) => name.startsWith(`${child.pid}@`)));
      const worker = workers[at];
      if (worker === undefined) continue;
      if (fault.kind === 'kills') {
        worker.child.kill('SIGKILL');
        workers[at] = fleet.submit(['worker']);
      } else if (fault.kind === 'freezes') {
        worker.child.kill('SIGSTOP');
        await sleep((TIMEOUT + 2 + random() * 6) * 1000);
        worker.child.kill('SIGCONT');
      } else {
        await fleet.server.kill();
        await sleep(random() * 2 * TIMEOUT * 1000);
        await fleet.server.start();
      }
      faults.shift();
      counts[fault.kind] += 1;
      console.error(`${fault.kind}: ${counts[fault.kind]}`);
    }
    clearTimeout(limit);
    await compare(client, log);
    console.log(JSON.stringify(counts));
  }
}

/** The names of the workers that have a slice of the run. @param {string} address @param {string} id */
async function busyWorkers(address, id) {
  const { Client, Connection } = await import('@temporalio/client');
  const connection = Connection.lazy({ address });
  const described = new Client({ connection }).workflow.getHandle(id).describe();
  const { raw } = await described.finally(() => connection.close());
  return (raw.pendingActivities ?? []).flatMap(({ state, lastWorkerIdentity }) =>
    state === STARTED ? (lastWorkerIdentity ?? []) : [],
  );
}

/** @param {import('../../extras/temporal/support/fleet.ts').Program} client @param {string} log */
async function compare({ events, code, output }, log) {
  const tasks = events.filter((event) => event.type === 'task');
  const failed = tasks.filter(({ status }) => status === 'failed');
  const unknown = failed.filter(({ error }) => /outcome is unknown/.test(error?.what ?? ''));
  counts.unknown += unknown.length;
  if (failed.length > unknown.length || code !== (unknown.length > 0 ? 2 : 0)) {
    counts.other += 1;
    console.log(`exit code ${code}\n${JSON.stringify(failed)}\n${output.slice(-1500)}`);
  }
  for (const host of names) {
    const lines = (
      await tsPlay(['lab', 'exec', '--name', values.name, host, '--', 'cat', `/var/tmp/${log}`])
    ).stdout
      .split('\n')
      .slice(0, -1);
    const done = tasks.filter((task) => task.host === host && ['changed', 'ok'].includes(task.status));
    counts.changes += lines.length;
    counts.double += lines.length - new Set(lines).size;
    counts.lost += done.filter(({ task }) => !lines.includes(task)).length;
    if (!failed.some((task) => task.host === host)) counts.lost += Math.abs(TASKS - done.length);
  }
}

try {
  if (!values.keep)
    await tsPlay(['lab', 'up', '--name', values.name, '--hosts', '3', '--bare'], { seconds: 900 });
  await withFleet(count);
} finally {
  if (!values.keep) await tsPlay(['lab', 'down', '--name', values.name], { always: true, seconds: 300 });
}
process.exitCode = faults.length + counts.double + counts.lost + counts.other === 0 ? 0 : 1;
