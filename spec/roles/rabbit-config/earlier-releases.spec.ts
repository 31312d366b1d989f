import assert from 'node:assert/strict';
import { askBroker, type Live } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { configSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { migrateEarlierState } from '../../../roles/rabbit-config/earlier-releases/migrate.ts';
import { askPartitionFiles } from '../../../roles/rabbit-config/partition-files.ts';
import { answer, running } from '../domain/rabbitmq/nodes.ts';
import { assertMatches, first, hostsWith, scene, titlesOf } from '../scene.ts';

const tasksFor = (live: Partial<Live>, files = '') =>
  scene(hostsWith<Vars>(configSettings, [{}]), {
    [askBroker.name]: running('a', live),
    [askPartitionFiles.name]: files,
  }).tasksOf(migrateEarlierState);

describe('the migration of what earlier releases have left', () => {
  it("has no task on a broker with today's watchdog", async () =>
    assert.deepEqual(await tasksFor({ watchdog: 'new', rejoinLoop: null }, 'watchdog=yes partitions'), []));

  it('removes the scripts of the former watchdogs after their lines and processes', async () =>
    assertMatches(
      titlesOf(await tasksFor({ rejoinLoop: 'old' }, 'rejoin=yes\nclient-watchdog')),
      /rabbitmq-env.conf.*ts-play-rejoin/,
      /rabbitmq-env.conf.*ts-play-clients/,
      /without the watchdogs/,
      /ts-play-rejoin.erl/,
      /ts-play-clients.erl/,
    ));

  it('ends each former watchdog, also without its script', async () => {
    for (const name of ['rejoinLoop', 'clientWatchdog']) {
      const task = first(await tasksFor({ [name]: 'old' }));
      const changes = (version: string | null) =>
        task.assess(answer(running('a', { [name]: version })), []).changes;
      assert.deepEqual(
        [changes('old'), changes(null)],
        [[{ what: 'watchdog', from: 'old', to: 'none' }], []],
      );
    }
  });
});
