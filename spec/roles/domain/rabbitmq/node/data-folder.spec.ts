import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { lines, sh } from '../../../../../lib/index.ts';
import { setNode } from '../../../../../roles/domain/rabbitmq/node/commands.ts';
import {
  defineFindLog,
  putAside,
  setFolders,
} from '../../../../../roles/domain/rabbitmq/node/data-folder.ts';
import { inEveryShell } from '../../../../support/sandbox.ts';

inEveryShell('the folders of a node', (box) => {
  const put = (path: string, text: string) => {
    mkdirSync(dirname(box().path(path)), { recursive: true });
    writeFileSync(box().path(path), text);
  };
  const found = async () => {
    const { stdout } = await box().run(
      lines(setNode, setFolders, defineFindLog, sh`find_log; printf '%s\n' "$node" "$d" "$flags" "$log"`),
      { setE: true },
    );
    return stdout.trim().split('\n');
  };

  beforeEach(() => {
    box().rebase('/etc/rabbitmq', '/etc/systemd');
    box().standIn('hostname', 'echo mq1');
    box().standIn(
      'systemctl',
      `case $* in *EnvironmentFiles*) cat @ROOT@/environment-files 2>/dev/null ;; *) cat @ROOT@/environment ;; esac`,
    );
  });

  it('are the usual ones by default', async () => {
    assert.deepEqual(await found(), [
      'rabbit@mq1',
      '/var/lib/rabbitmq/mnesia/rabbit@mq1',
      '/var/lib/rabbitmq/mnesia/rabbit@mq1-feature_flags',
      '/var/log/rabbitmq/rabbit@mq1.log',
    ]);
  });

  it('come from rabbitmq-env.conf, where the prefix may be missing', async () => {
    put(
      'etc/rabbitmq/rabbitmq-env.conf',
      'NODENAME=hare\nMNESIA_BASE=/data\nRABBITMQ_LOG_BASE="/logs of/mq"\n',
    );
    assert.deepEqual(await found(), [
      'hare@mq1',
      '/data/hare@mq1',
      '/data/hare@mq1-feature_flags',
      '/logs of/mq/hare@mq1.log',
    ]);
    put('etc/rabbitmq/rabbitmq-env.conf', 'RABBITMQ_NODENAME=hare@x\nNODENAME=other\nMNESIA_DIR=/data/one\n');
    assert.deepEqual((await found()).slice(0, 3), [
      'hare@x',
      '/data/one',
      '/var/lib/rabbitmq/mnesia/hare@x-feature_flags',
    ]);
  });

  it("come from the unit's environment, unless the file sets them too", async () => {
    put('etc/systemd/system/rabbitmq-server.service.d/data.conf', '[Service]\nEnvironment=x\n');
    put('environment', 'LANG=C RABBITMQ_MNESIA_BASE=/data RABBITMQ_NODENAME=hare\n');
    assert.deepEqual((await found()).slice(0, 2), ['hare@mq1', '/data/hare@mq1']);
    put('etc/rabbitmq/rabbitmq-env.conf', 'RABBITMQ_MNESIA_BASE=/srv\n');
    assert.deepEqual((await found()).slice(0, 2), ['hare@mq1', '/srv/hare@mq1']);
  });

  it("come from the unit's environment files, which override its lines", async () => {
    put('etc/systemd/system/rabbitmq-server.service.d/data.conf', '[Service]\nEnvironmentFile=x\n');
    put('environment', 'RABBITMQ_MNESIA_BASE=/data\n');
    put('environment-files', `${box().path('srv/mq')} (ignore_errors=no)\n/missing (ignore_errors=yes)\n`);
    put('srv/mq', '# Broker\nRABBITMQ_MNESIA_BASE="/srv"\nRABBITMQ_NODENAME=hare\n');
    assert.deepEqual((await found()).slice(0, 2), ['hare@mq1', '/srv/hare@mq1']);
  });

  it('come from a file that uses variables without a value', async () => {
    put('etc/rabbitmq/rabbitmq-env.conf', 'CTL_ERL_ARGS="$CTL_ERL_ARGS $OTHER -x"\nfalse\nNODENAME=hare\n');
    assert.equal((await found())[0], 'hare@mq1');
  });

  it('are put aside on the same file system', async () => {
    put('etc/rabbitmq/rabbitmq-env.conf', `MNESIA_BASE=${box().path('data')}\n`);
    put('data/rabbit@mq1/messages', 'x');
    await box().run(putAside);
    const [aside = ''] = readdirSync(box().path('data'));
    assert.match(aside, /^put-aside-/);
    assert.ok(existsSync(box().path('data', aside, 'rabbit@mq1/messages')));
  });

  it('find the log with log.dir, unless the environment sets it', async () => {
    put('etc/rabbitmq/rabbitmq.conf', 'log.dir = /logs/\n');
    assert.equal((await found()).at(-1), '/logs/rabbit@mq1.log');
    put('srv/main.conf', 'log.dir=/main\n');
    put('etc/rabbitmq/rabbitmq-env.conf', `CONFIG_FILE=${box().path('srv/main')}\n`);
    assert.equal((await found()).at(-1), '/main/rabbit@mq1.log');
    put('etc/rabbitmq/rabbitmq-env.conf', 'LOG_BASE=/env\n');
    assert.equal((await found()).at(-1), '/env/rabbit@mq1.log');
  });
});
