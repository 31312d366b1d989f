import assert from 'node:assert/strict';
import { sh } from '../../../../lib/index.ts';
import {
  PROGRESS_FILE,
  type Progress,
  parseProgress,
  progressStored,
} from '../../../../roles/domain/migration/progress/progress.ts';
import { askUnfinished, noMigrationInPlace } from '../../../../roles/domain/migration/progress/unfinished.ts';
import { isMigrated } from '../../../../roles/domain/rabbitmq/queues/migrated.ts';
import { converge, inEveryShell } from '../../../support/sandbox.ts';
import { context, known } from '../rabbitmq/nodes.ts';
import { packed } from '../rabbitmq/packed.ts';

const progress: Progress = {
  way: 'migrate-queues',
  startedAt: '2026-01-01T00:00:00.000Z',
  serial: 1,
  phase: `at "it's" $HOME\n`,
  next: 'go on',
  details: null,
};

inEveryShell('the progress of a migration', (box) => {
  it('is stored with its format for root alone, and removed', async () => {
    box().rebase('/var/lib/ts-play');
    box().standIn('sync');
    await converge(box(), progressStored({ progress }));
    const { stdout } = await box().run(sh`cat ${PROGRESS_FILE}`);
    assert.match(stdout, /^\{"format":1,/);
    assert.deepEqual(parseProgress(stdout), progress);
    assert.equal((await box().run(sh`stat -c %a ${PROGRESS_FILE}`)).stdout.trim(), '600');
    await converge(box(), progressStored({ progress: undefined }));
    assert.notEqual((await box().run(sh`cat ${PROGRESS_FILE}`)).code, 0);
  });
});

describe('an unfinished migration', () => {
  async function reasons(stored: Readonly<Record<string, Progress>>, vhosts: unknown = []) {
    const hosts = ['a', 'b', 'c'].map((name) => ({ ...known(name, name), vars: {} }));
    const { context: made } = context(
      hosts,
      {},
      {
        async query(asked, fact) {
          const text = (host: string) => (stored[host] ? JSON.stringify({ format: 1, ...stored[host] }) : '');
          const reply = (host: string) =>
            fact.name === askUnfinished().name
              ? packed(host === 'a' ? null : vhosts)
              : { code: 0, stdout: text(host), stderr: '' };
          return new Map(asked.map(({ name }) => [name, fact.parse(reply(name))]));
        },
      },
    );
    return noMigrationInPlace.check({ ...made, moment: 'preflight', next: hosts, roles: [] });
  }

  it('refuses other playbooks with its newest phase, its closed virtual host, and what to type', async () => {
    const stored = { a: progress, c: { ...progress, serial: 2, phase: 'later' } };
    const vhosts = [
      { vhost: 'shop', closed: true },
      { vhost: 'open', closed: false },
    ];
    assert.match(
      (await reasons(stored, vhosts)).join(),
      /\(later\), and clients can't connect to the virtual host shop: go on$/,
    );
    assert.match((await reasons(stored, null)).join(), /\(later\): go on$/);
  });

  it('does not refuse them without progress, or for a new cluster', async () => {
    assert.deepEqual(await reasons({}), []);
    assert.deepEqual(await reasons({ a: { ...progress, way: 'blue-green' } }), []);
  });

  it('refuses a newer format and a damaged file', () => {
    assert.throws(() => parseProgress(JSON.stringify({ ...progress, format: 2 })), /has format 2/);
    for (const text of ['{', 'null', '{"format":1}', JSON.stringify(progress)])
      assert.throws(() => parseProgress(text), /is damaged/);
  });
});

describe('the mark of migrated virtual hosts', () => {
  it('counts only for those that it names', () => {
    const marked = (value: unknown) =>
      isMigrated({ globalParameters: [{ name: 'ts-play-migrated', value }] }, 'shop');
    assert.deepEqual([{ vhosts: ['shop'] }, { vhosts: ['/'] }, { vhosts: 'shop' }, {}, null].map(marked), [
      true,
      false,
      false,
      false,
      false,
    ]);
  });
});
