import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheOr, isBaseline, paired } from '../baseline.mjs';
import { alternate, median } from '../measure.mjs';
import { play } from '../site.mjs';
import { row, times } from '../table.mjs';

export const rounds = 7;

const roundTrip = 50;
const tasks = 100;

const playbook = `import { definePlaybook, defineRole, file } from 'ts-play';

const small = defineRole({
  name: 'small',
  description: '${tasks} small tasks',
  prefix: 'small_',
  vars: { type: 'object', additionalProperties: false, properties: {} },
  steps: [
    async () => () =>
      Array.from({ length: ${tasks} }, (_, n) => file({ path: \`/var/tmp/ts-play-bench-\${n}\`, content: \`\${n}\\n\` })),
  ],
});

export default definePlaybook({
  name: 'latency',
  plays: [{ name: 'small tasks', hosts: 'hadoop001', roles: [small()] }],
});
`;

/** A converged role of ${tasks} tasks on a host with a round trip of ${roundTrip} ms: the time without the connect. */
export async function latency({ lab, temp, rounds: count, say }) {
  const cache = join(temp, 'cache');
  const path = join(temp, 'latency.ts');
  await writeFile(path, playbook);
  await lab.up();
  await play(lab, cache, path);

  let trips = 0;
  const connects = [];
  const beyondConnect = async () => {
    const { changed, recap, events } = await play(lab, cacheOr(cache), path);
    if (changed > 0 || recap.hosts.hadoop001.ok !== tasks) throw new Error('the role was not converged');
    const connect = events.find(({ type }) => type === 'connected').durationMs;
    if (!isBaseline()) {
      trips = Math.max(trips, recap.hosts.hadoop001.roundTrips);
      connects.push(connect);
    }
    return recap.durationMs - connect;
  };
  const near = (await alternate({ beyondConnect }, count)).beyondConnect;
  say(`latency: ${lab.name} is now ${roundTrip} ms away`);
  connects.length = 0;
  await lab.delay(roundTrip);
  try {
    const what = `Converged role of ${tasks} tasks, ${roundTrip} ms latency: time after connecting`;
    const { far } = await alternate({ far: paired(what, beyondConnect) }, count);
    const bound = { bound: 'most', target: 3 };
    return [
      row({
        what,
        measured: `${times(far)}; connecting takes ${times(connects)}`,
        against: `without latency: ${times(near)}`,
        figure: (median(far) - median(near)) / roundTrip,
        unit: '× the latency added',
        ...bound,
      }),
      row({
        what: `Converged role of ${tasks} tasks: commands sent to the host`,
        measured: String(trips),
        against: '',
        figure: trips,
        unit: ' round trips',
        ...bound,
      }),
    ];
  } finally {
    await lab.delay(0).catch(() => {});
  }
}
