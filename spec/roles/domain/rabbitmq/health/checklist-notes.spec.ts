import assert from 'node:assert/strict';
import { askChecklist, type Checklist } from '../../../../../roles/domain/rabbitmq/health/checklist.ts';
import { checklistNotes } from '../../../../../roles/domain/rabbitmq/health/checklist-notes.ts';
import { packed } from '../packed.ts';

/** A broker with 8 GB of memory that follows the checklist. */
const broker = (over: Partial<Checklist> = {}): Checklist => ({
  diskLimit: 4e9,
  diskFree: 100e9,
  memoryLimit: 3.2e9,
  memory: 8e9,
  files: 65_536,
  cores: 4,
  anonymous: null,
  oldTls: [],
  guest: null,
  partitionHandling: 'pause_minority',
  prometheus: true,
  deprecated: [],
  ...over,
});
const notes = (over: Partial<Checklist>, members = 3) =>
  checklistNotes(new Map([['a', broker(over)]]), members);

describe('the production checklist', () => {
  it('has no notes about a broker that follows it, or that can’t report', () => {
    assert.deepEqual(notes({}), []);
    const limits = { diskLimit: null, memoryLimit: null, memory: null, files: null };
    const security = { anonymous: null, oldTls: null, guest: null };
    const unknown = {
      ...limits,
      ...security,
      cores: null,
      partitionHandling: null,
      prometheus: null,
      deprecated: null,
    };
    assert.deepEqual(notes(unknown), []);
    assert.equal(askChecklist.parse({ code: 0, stdout: '', stderr: '' }), undefined);
    assert.deepEqual(askChecklist.parse(packed(broker())), broker());
  });

  it('recommends a disk limit of at least 1 GB and the size of the memory limit', () => {
    const low = { diskLimit: 50_000_000 };
    const both = new Map([
      ['a', broker(low)],
      ['b', broker(low)],
    ]);
    assert.deepEqual(checklistNotes(both, 3), [
      'a, b: the disk can fill up before publishers are blocked, which happens at 50 MB of free space; add disk_free_limit.absolute: 4GB to rabbit_config_settings',
    ]);
    assert.match(notes({ ...low, memoryLimit: 4e8 })[0] ?? '', /absolute: 1GB/);
    assert.deepEqual(notes({ diskLimit: 1e9, memoryLimit: 4e8 }), []);
  });

  it('does not recommend a disk limit that would block publishers at once', () => {
    assert.match(
      notes({ diskLimit: 50_000_000, diskFree: 2.1e9 })[0] ?? '',
      /; first make more space than the 2\.1 GB that are free now, then add /,
    );
  });

  it('notes a memory limit that leaves too little for the system', () => {
    assert.match(notes({ memoryLimit: 7.6e9, diskLimit: 8e9 })[0] ?? '', /^a: .* 95 % of the memory/);
  });

  it('notes a low limit of open files on members of a cluster', () => {
    assert.match(notes({ files: 1024 })[0] ?? '', /only 1024 files .*rabbit_nofile: 65536/);
    assert.deepEqual(notes({ files: 1024 }, 1), []);
  });

  it('notes a single core, little memory, logins without a password, and old versions of TLS', () => {
    assert.match(notes({ cores: 1 })[0] ?? '', /^a: the broker has a single CPU core/);
    assert.deepEqual(notes({ cores: 1 }, 1), []);
    const small = { memory: 2e9, memoryLimit: 8e8 };
    assert.match(notes(small)[0] ?? '', /^a: the broker has only 2\.0 GB of memory/);
    assert.deepEqual(notes(small, 1), []);
    assert.match(
      notes({ anonymous: 'app' })[0] ?? '',
      /without a password, as app; add anonymous_login_user/,
    );
    assert.match(notes({ oldTls: ['tlsv1', 'tlsv1.1'] })[0] ?? '', /can use tlsv1, tlsv1\.1, which/);
  });

  it('notes the user guest with its default password', () => {
    assert.match(notes({ guest: 'local' }, 1)[0] ?? '', /^a: every program on the host can log in as guest/);
    assert.match(notes({ guest: 'anywhere' })[0] ?? '', /^a: everybody who reaches the broker/);
  });

  it('notes members of a cluster without metrics for Prometheus', () => {
    assert.match(notes({ prometheus: false })[0] ?? '', /^a: .*add rabbitmq_prometheus to rabbit_plugins/);
    assert.deepEqual(notes({ prometheus: false }, 1), []);
  });

  it('notes brokers that ignore network partitions, unless they are only two', () => {
    assert.match(notes({ partitionHandling: 'ignore' })[0] ?? '', /^a: .* stays divided .*pause_minority/);
    assert.deepEqual(notes({ partitionHandling: 'ignore' }, 2), []);
  });

  it('names each deprecated feature once, with its replacement', () => {
    const deprecated = ['transient_nonexcl_queues', 'something_new'];
    const texts = checklistNotes(
      new Map([
        ['a', broker({ deprecated })],
        ['b', broker({ deprecated })],
      ]),
      3,
    );
    assert.equal(texts.length, 2);
    assert.match(texts[0] ?? '', /something_new: a later version of RabbitMQ removes it/);
    assert.match(texts[1] ?? '', /transient_nonexcl_queues: some versions from RabbitMQ 4\.3 on reject/);
  });
});
