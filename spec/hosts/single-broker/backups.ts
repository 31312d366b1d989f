import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lines, sh } from '../../../lib/index.ts';
import { writer } from '../../../roles/domain/rabbitmq/erlang/writer.ts';
import { playbooksOn } from '../migration/support/playbooks.ts';
import { inBroker } from '../migration/support/workload.ts';
import { on } from '../support/lab.ts';
import { type ApiRequest, PLUGINS, topology } from './topology.ts';

/** `TS_PLAY_BACKUPS=20` asks for so many topologies, and `SEED=7` for the first one. */
const FIRST = Number(process.env.SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.TS_PLAY_BACKUPS ?? 3) }, (_, index) => FIRST + index);
const KINDS = [
  'users',
  'vhosts',
  'permissions',
  'topic_permissions',
  'parameters',
  'global_parameters',
  'policies',
  'exchanges',
  'queues',
  'bindings',
];
const API = 'http://127.0.0.1:15672/api';
const CURL = sh`curl -sS --fail-with-body -u guest:guest -H content-type:application/json`;

/** An exclusive queue with a binding, as a connected client has. */
const EXCLUSIVE = `Queue = rabbit_misc:r(<<"/">>, queue, <<"replies">>),
{new, _} = rabbit_amqqueue:declare(Queue, false, false, [], whereis(rabbit_sup), <<"spec">>),
ok = rabbit_binding:add({binding, rabbit_misc:r(<<"/">>, exchange, <<"amq.direct">>), <<>>, Queue, []}, <<"spec">>).`;

async function build(host: string, requests: readonly ApiRequest[]): Promise<void> {
  const calls = requests.map(({ method, path, body }) => {
    const url = [API, ...path.map(encodeURIComponent)].join('/');
    return sh`${CURL} -X ${method} -d ${JSON.stringify(body)} ${url} || echo ${url}`;
  });
  assert.equal(await on(host, String(lines(...calls))), '');
  await inBroker(host, EXCLUSIVE);
}

/** The management plugin's export, which ts-play does not use: one line for each item, without the cluster's id. */
async function exported(host: string): Promise<readonly string[]> {
  const sections: Record<string, readonly object[]> = JSON.parse(
    await on(host, String(sh`${CURL} ${API}/definitions`)),
  );
  for (const kind of KINDS) assert.ok(sections[kind]?.length, `the export has ${kind}`);
  return KINDS.flatMap(
    (kind) => sections[kind]?.map((item) => `${kind} ${JSON.stringify(item, inOrder)}`) ?? [],
  )
    .filter((line) => !line.includes('"internal_cluster_id"'))
    .sort();
}

/** The order of keys and of tags has no meaning. */
function inOrder(key: string, value: unknown): unknown {
  if (Array.isArray(value)) return key === 'tags' ? value.toSorted() : value;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => a.localeCompare(b)));
}

/** Replaces the broker's cluster with a new, empty one. */
const reset = (host: string) =>
  on(
    host,
    'set -e; systemctl stop rabbitmq-server; rm -rf /var/lib/rabbitmq/mnesia/*; systemctl start rabbitmq-server',
  );

/** Adds tests for a host with a new standalone broker. They leave it empty. */
export function describeBackups(host: string, address: string): void {
  describe('random topologies', () => {
    const directory = mkdtempSync(join(tmpdir(), 'ts-play-backups-'));
    const inventory = join(directory, 'inventory.json');
    const { succeeds } = playbooksOn(inventory);

    async function assertRestored(from: string): Promise<void> {
      const before = await exported(host);
      await reset(host);
      // The new broker has its own guest.
      await succeeds('restore', '--from', from, '--changed');
      const after = await exported(host);
      const lost = before.filter((line) => !after.includes(line));
      assert.deepEqual(
        after.filter((line) => !before.includes(line)),
        lost,
      );
    }

    before(async () => {
      const hosts = { [host]: { ansible_host: address, ansible_connection: 'lab', ansible_user: 'root' } };
      writeFileSync(inventory, JSON.stringify({ brokers: { hosts } }));
      await on(host, `systemctl start rabbitmq-server\n${writer.enablePlugins(PLUGINS).reveal()}`);
    });
    after(async () => {
      rmSync(directory, { recursive: true });
      await on(host, 'rm /etc/rabbitmq/enabled_plugins');
      await reset(host);
    });

    it('are restored from a backup of an earlier release, which rabbitmqctl has exported', async () => {
      await build(
        host,
        SEEDS.flatMap((seed) => topology(2 * seed, false)),
      );
      const file = join(directory, 'earlier.json');
      const document = await on(host, String(writer.exportDefinitions()));
      writeFileSync(file, document.replace(/^[^{]*\{/, '{"ts_play_backup":1,"cluster_id":"earlier",'));
      await assertRestored(file);
    });

    it('are restored into an empty cluster from a file of backup.ts', async () => {
      await build(
        host,
        SEEDS.flatMap((seed) => topology(2 * seed + 1, true)),
      );
      await succeeds('backup', '--to', directory);
      await assertRestored(directory);
    });
  });
}
