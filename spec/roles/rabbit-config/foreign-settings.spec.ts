import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { WRITTEN } from '../../../roles/domain/rabbitmq/node/config-files.ts';
import { askFileSettings } from '../../../roles/domain/rabbitmq/node/foreign-settings.ts';
import { noForeignSettings } from '../../../roles/rabbit-config/foreign-settings.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { CONF } from '../../../roles/rabbit-config/paths.ts';
import { foreignSettingProblems } from '../../../roles/rabbit-status/foreign-settings.ts';
import { inEveryShell } from '../../support/sandbox.ts';
import { assertMatches } from '../scene.ts';
import { cluster } from './cluster.ts';

const DEPLOYED = {
  'rabbitmq.conf': `# ${WRITTEN}\ndisk_free_limit.relative = 0.6\nmanagement.tcp.ip = 10.0.0.2\ndistribution.listener.interface = 10.0.0.2\n`,
  'conf.d/50-ts-play-partitions.conf': '# Managed by ts-play.\ncluster_partition_handling = pause_minority\n',
  'conf.d/50-ts-play-failover.conf': '# Managed by ts-play for rabbit_failover: fast.\nnet_ticktime = 3\n',
};
const DROP_IN = 'conf.d/90-own.conf';

inEveryShell('a file that ts-play did not write', (box) => {
  beforeEach(() => box().rebase('/etc/rabbitmq'));

  /** The reasons of site.ts and the problems of status.ts, if the broker b has these files too. */
  async function outcome(files: Readonly<Record<string, string>>, vars: object = {}) {
    for (const [name, text] of Object.entries({ ...DEPLOYED, ...files })) {
      const path = box().path(`etc/rabbitmq/${name}`);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    const reply = await box().run(askFileSettings.script);
    assert.deepEqual([reply.code, reply.stderr], [0, '']);
    assert.doesNotMatch(reply.stdout, /hunter2/);
    const found = askFileSettings.parse({ ...reply, stdout: reply.stdout.replaceAll(box().root, '') });
    const { gate } = cluster(vars, { [askFileSettings.name]: (host) => (host === 'b' ? found : []) });
    const problems = foreignSettingProblems(gate.playHosts, new Map([['b', found]]));
    return { reasons: await noForeignSettings.check(gate), problems: problems.map(({ text }) => text) };
  }
  const ALLOWED = { reasons: [], problems: [] };

  const refused = [
    [DROP_IN, 'management.tcp.ip = 0.0.0.0', 'management.tcp.ip'],
    [DROP_IN, 'heartbeat = 5\nmanagement.listener.ip=0.0.0.0\n', 'management.listener.ip'],
    ['conf.d/10-early.conf', '  cluster_partition_handling = ignore # why\n', 'cluster_partition_handling'],
    ['conf.d/my file.conf', 'net_ticktime = 3\r\n', 'net_ticktime'],
    [DROP_IN, '# Managed by ts-play.\ndisk_free_limit.absolute = 1MB\n', 'disk_free_limit.absolute'],
    ['advanced.config', '[{rabbit, [{cluster_partition_handling, ignore}]}].', 'cluster_partition_handling'],
    ['rabbitmq-env.conf', 'SERVER_ADDITIONAL_ERL_ARGS="-kernel net_ticktime 120"\n', 'net_ticktime'],
  ] as const;
  for (const [name, text, key] of refused)
    it(`is an error and a problem if ${name} sets ${key}`, async () => {
      const { reasons, problems } = await outcome({ [name]: text });
      const what = `/etc/rabbitmq/${name} on b sets ${key}, which ts-play manages`;
      assert.deepEqual(problems, [what]);
      assertMatches(reasons, RegExp(`^${RegExp.escape(what)}: remove`));
    });

  it('is an error if it sets what the inventory begins to manage', async () => {
    const files = { [DROP_IN]: 'heartbeat = 5\nlisteners.tcp.extra = 5000\n' };
    const vars = { rabbit_config_settings: { heartbeat: 30 }, rabbit_config_listeners: ['10.0.0.2:5672'] };
    assertMatches((await outcome(files, vars)).reasons, /sets heartbeat, listeners\.tcp\.extra,/);
  });

  it('may set other keys, and have comments', async () => {
    const files = {
      [DROP_IN]: '# net_ticktime = 60\nheartbeat = 5\ndefault_pass = hunter2\nmanagement.tcp.compress = true',
      'conf.d/90-own.conf.off': 'net_ticktime = 60\n',
      'advanced.config': '%% {net_ticktime, 60}\n[].\n',
    };
    assert.deepEqual(await outcome(files), ALLOWED);
  });

  it('may set what the inventory leaves to others', async () => {
    const files = {
      'rabbitmq.conf': 'cluster_partition_handling = autoheal\nnet_ticktime = 60\n',
      [DROP_IN]: 'management.tcp.ip = ::\n',
    };
    const kept = { rabbit_config_keep: [CONF], rabbit_failover: 'standard' };
    assertMatches(
      (await outcome(files, kept)).reasons,
      /rabbitmq\.conf on b sets cluster_partition_handling, which/,
    );
    assert.deepEqual(await outcome(files, { ...kept, rabbit_config_partition_handling: 'keep' }), ALLOWED);
  });

  it('is checked before any change', () => {
    assert.ok(
      rabbitConfig.definition.gates?.includes(noForeignSettings) &&
        noForeignSettings.at?.includes('preflight'),
    );
  });
});
