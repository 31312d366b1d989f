import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Vars } from '../../../../lib/index.ts';
import {
  keepsData,
  locationTasks,
  withPlannedNames,
} from '../../../../roles/domain/rabbitmq/location/index.ts';
import { disksMounted } from '../../../../roles/domain/rabbitmq/location/mounts.ts';
import { DROP_IN } from '../../../../roles/domain/rabbitmq/node/data-folder.ts';
import { askBroker, type Snapshot } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { replacementTasks } from '../../../../roles/erlang-cookie/replaced.ts';
import { knownHost } from '../../../known-host.ts';
import { converge, Sandbox } from '../../../support/sandbox.ts';
import { answer, context, down, running } from './nodes.ts';

const ENV = 'etc/rabbitmq/rabbitmq-env.conf';
const LONG = { rabbit_long_names: true };

describe('the name and data directory of a node', () => {
  let box: Sandbox;
  const onDisk = () => ({ rabbit_data_dir: box.path('disk/mq') });
  const unmount = () => box.standIn('mountpoint', 'exit 1');

  function put(path: string, text: string): void {
    mkdirSync(dirname(box.path(path)), { recursive: true });
    writeFileSync(box.path(path), text);
  }

  function play(vars: Vars, broker: Snapshot = running('a'), name = 'a') {
    const hosts = [{ ...knownHost(name, { vars }), vars: {} }];
    const made = context(
      hosts,
      {},
      {
        query: async (_hosts, fact) =>
          new Map([
            [name, fact.parse(fact.name === askBroker.name ? answer(broker) : await box.run(fact.script))],
          ]),
      },
    );
    return { ...made.context, moment: 'preflight' as const, roles: [], next: hosts };
  }

  const problems = async (...args: Parameters<typeof play>) =>
    (await keepsData.check(play(...args))).join('\n');

  async function apply(vars: Vars, broker?: Snapshot): Promise<void> {
    const made = play(vars, broker);
    for (const task of (await locationTasks(made, made.hosts))('a')) await converge(box, task);
  }

  beforeEach(() => {
    box = new Sandbox();
    box.rebase('/etc/rabbitmq', '/etc/systemd', '/var/lib/rabbitmq', '/usr/lib/rabbitmq', '/run/ts-play');
    box.standIn('hostname', 'case $1 in -f) echo a.example.org ;; *) echo a ;; esac');
    box.standIn('realpath', 'exec /usr/bin/realpath "$@"');
    box.standIn('mountpoint', '[ "$2" = @ROOT@/disk ]');
    for (const name of ['systemctl', 'findmnt']) box.standIn(name);
    mkdirSync(box.path('run'));
  });
  afterEach(() => box.dispose());

  it('are set on an empty broker, which then requires its disk', async () => {
    put(ENV, 'NODENAME=hare\nLOG_BASE=/logs');
    await apply({ ...onDisk(), ...LONG });
    assert.equal(
      readFileSync(box.path(ENV), 'utf8'),
      `LOG_BASE=/logs\nRABBITMQ_NODENAME=hare@a.example.org\nRABBITMQ_USE_LONGNAME=true\nRABBITMQ_MNESIA_BASE=${box.path('disk/mq')}\n`,
    );
    assert.ok(
      readFileSync(box.path(DROP_IN), 'utf8').includes(`AssertPathIsMountPoint=${box.path('disk')}\n`),
    );
    assert.equal(await problems({ ...onDisk(), ...LONG }, running('a', { queues: 1 })), '');
    unmount();
    assert.match(await problems(onDisk()), /^a: the data disk is not mounted at .*\/disk,/);
    assert.equal((await disksMounted.check(play({}))).length, 1);
  });

  it('keep the broker stopped on a new empty disk until a run creates the directory', async () => {
    const directory = box.path('disk/mq');
    await apply(onDisk());
    assert.ok(readFileSync(box.path(DROP_IN), 'utf8').includes(`\nAssertPathIsDirectory=${directory}\n`));
    rmSync(directory, { recursive: true });
    await apply(onDisk());
    assert.ok(existsSync(directory));
  });

  it('stay as they are without variables', async () => {
    await apply({});
    assert.equal(existsSync(box.path(ENV)), false);
  });

  it('need a disk in /etc/fstab to be mounted, even without variables', async () => {
    const blank = down('a', [], 0, false);
    box.standIn('findmnt', 'echo /; echo none; echo @ROOT@/var/lib/rabbit');
    assert.equal(await problems({}, blank), '');
    box.standIn('findmnt', 'echo @ROOT@/var/lib/rabbitmq');
    assert.match(await problems({}, blank), /not mounted/);
  });

  it('require a disk that /etc/fstab lists above the default directory', async () => {
    box.rebase('/etc/fstab');
    const mount = box.path('var/lib/rabbitmq');
    const broker = async () => askBroker.parse(await box.run(askBroker.script));
    put('var/lib/rabbitmq/mnesia/rabbit@a/schema.DAT', '');
    put('etc/fstab', `/dev/a / ext4\n\n#/dev/b ${mount} xfs\n/dev/c ${mount.slice(0, -2)} xfs\n`);
    await apply({}, await broker());
    assert.equal(existsSync(box.path(DROP_IN)), false);

    put('etc/fstab', `/dev/b\t${mount}/ xfs nofail`);
    box.standIn('findmnt', 'echo @ROOT@/var/lib/rabbitmq');
    assert.match(await problems({}, await broker()), /not mounted/);
    box.standIn('mountpoint', '[ "$2" = @ROOT@/var/lib/rabbitmq ]');
    await apply({}, await broker());
    assert.ok(readFileSync(box.path(DROP_IN), 'utf8').endsWith(`AssertPathIsMountPoint=${mount}\n`));
    assert.equal((await broker()).disk.hasOptionalMount, undefined);
  });

  for (const [kind, broker, reason] of [
    ['a cluster member', running('a', { members: ['rabbit@a', 'rabbit@b'] }), /is a cluster member/],
    ['a broker with a queue', running('a', { queues: 1 }), /without its data .*1 queue/],
    ['a stopped broker', down('a'), /may have data/],
  ] as const)
    it(`cannot change on ${kind}`, async () => {
      assert.match(await problems(onDisk(), broker), reason);
      assert.match(await problems(LONG, broker), /cannot rename rabbit@a to rabbit@a.example.org/);
    });

  it('reject a directory on the root file system, with other files, or that is overridden', async () => {
    unmount();
    assert.match(await problems(onDisk()), /is on the root file system/);
    assert.equal(await problems({ ...onDisk(), rabbit_allow_root_disk: true }), '');
    put('disk/mq/www', '');
    assert.match(await problems(onDisk()), /contains other files/);
    put(ENV, 'MNESIA_DIR=/srv/one\n');
    assert.match(await problems(onDisk()), /RABBITMQ_MNESIA_DIR overrides/);
  });

  it('must match the queues on the disk after a change of the host name', async () => {
    const blank = down('a', [], 0, false);
    put('var/lib/rabbitmq/mnesia/rabbit@old/schema.DAT', '');
    assert.equal(await problems({}, blank), '');
    put('var/lib/rabbitmq/mnesia/rabbit@old/quorum/rabbit@old/2F_Q/config', '');
    assert.match(await problems({}, blank), /has queues of rabbit@old, but .* as rabbit@a/);
    put('var/lib/rabbitmq/mnesia/rabbit@a/quorum/rabbit@a/2F_Q/config', '');
    assert.equal(await problems({}, blank), '');
  });

  it('keep a new server in the cluster if it has the old data disk', async () => {
    const member = running('b', {
      members: ['rabbit@a', 'rabbit@b', 'rabbit@c'],
      up: ['rabbit@b', 'rabbit@c'],
    });
    const made = play(onDisk(), down('a', [], 0, false));
    const query: typeof made.query = async (hosts, fact) => {
      const answers = new Map(await made.query(hosts, fact));
      if (fact.name !== askBroker.name) return answers;
      return answers.set('b', { ...fact.parse(answer(member)), disk: { ...member.disk, khepri: true } });
    };
    const isForgotten = async () => (await replacementTasks({ ...made, query }))('a').length > 0;
    assert.equal(await isForgotten(), true);
    put('disk/mq/rabbit@a/coordination/rabbit@a/names.dets', '');
    assert.equal(await isForgotten(), false);
  });

  it('use the inventory name if the host knows no domain', async () => {
    box.standIn('hostname', 'echo a');
    assert.match(await problems(LONG, running('a'), '192.0.2.11'), /needs a fully qualified host name/);
    const made = play(LONG, running('a'), 'a.lan');
    const planned = await withPlannedNames(made, made.hosts, new Map([['a.lan', running('a')]]));
    assert.equal(planned.get('a.lan')?.node, 'rabbit@a.lan');
  });
});
