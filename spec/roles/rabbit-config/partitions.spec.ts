import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { FIRST_START, restarted } from '../../../roles/domain/rabbitmq/boot/restarted.ts';
import { argumentsOf } from '../../../roles/domain/rabbitmq/erlang/program.ts';
import { partitionHandlingOf, type Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import {
  askPartitionFiles,
  DETECTOR_HEADER,
  type PartitionFiles,
} from '../../../roles/rabbit-config/partition-files.ts';
import { adviceOf } from '../../../roles/rabbit-config/partition-step.ts';
import {
  handlingType,
  partitionFiles,
  partitionsRunning,
} from '../../../roles/rabbit-config/partition-tasks.ts';
import { type PartitionView, plans } from '../../../roles/rabbit-config/partitions.ts';
import { ADVANCED, CONF } from '../../../roles/rabbit-config/paths.ts';
import { knownHost } from '../../known-host.ts';
import { resourcesOf } from '../../resources.ts';
import { inEveryShell } from '../../support/sandbox.ts';
import { answer, appStopped, defaultsOf, down, running } from '../domain/rabbitmq/nodes.ts';

const own = (vars: Partial<Vars> = {}): Vars => ({
  ...(defaultsOf(rabbitConfig.definition.vars.properties) as unknown as Vars),
  ...vars,
});
const nothing: PartitionFiles = { ours: undefined, files: [], elsewhere: undefined };
const inFile = (value: string, path = CONF): Partial<PartitionView> => ({
  configFiles: { ...nothing, files: [{ path, value }] },
});
const ours = (value: string, more: Partial<PartitionFiles> = {}): Partial<PartitionView> => ({
  configFiles: { ...nothing, ...more, ours: value },
});
const inventory = (vars: Partial<Vars>): Partial<PartitionView> => ({
  own: own(vars),
  configured: partitionHandlingOf(knownHost('a', { roles: [rabbitConfig(vars)] }))?.value,
});
const view = (name: string, overrides: Partial<PartitionView> = {}): PartitionView => ({
  name,
  own: own(),
  configured: undefined,
  configFiles: nothing,
  ...overrides,
});
/** The plans and messages for hosts a, b, c …, one for each case. */
const planned = (cases: readonly Partial<PartitionView>[], count = cases.length) => {
  const views = cases.map((overrides, i) => view('abcdefg'.charAt(i), overrides));
  const decided = plans(views, count);
  return { plans: [...decided.values()], warnings: adviceOf(views, decided) };
};
const PAUSE = { dropIn: 'pause_minority', running: 'pause_minority' } as const;
const HEAL = { dropIn: 'autoheal', running: 'autoheal' } as const;

describe('the partition handling of brokers', () => {
  it('is pause_minority by default with three or more brokers', () => {
    assert.deepEqual(planned([{}, {}, {}]), { plans: [PAUSE, PAUSE, PAUSE], warnings: [] });
    assert.deepEqual(planned([{}, {}]).plans, [{}, {}]);
    assert.deepEqual(planned([{}, {}], 3).plans, [PAUSE, PAUSE], 'one broker is not part of this run');
  });

  it('is the same in a second run, and on hosts without a broker yet', () => {
    const again = planned([ours('pause_minority'), ours('pause_minority'), {}]);
    assert.deepEqual(again, { plans: [PAUSE, PAUSE, PAUSE], warnings: [] });
  });

  it('returns to RabbitMQ’s default when only two brokers are left', () => {
    const gone = { dropIn: 'absent', running: 'ignore' };
    assert.deepEqual(planned([ours('pause_minority'), ours('pause_minority')]).plans, [gone, gone]);
  });

  it('comes from the inventory if set there, without our drop-in file', () => {
    const set = inventory({ rabbit_config_partition_handling: 'autoheal' });
    assert.deepEqual(planned([set, set, set]).plans, Array(3).fill({ running: 'autoheal' }));
    const later = { ...ours('pause_minority'), ...set };
    assert.deepEqual(planned([later, later, later]).plans[0], { dropIn: 'absent', running: 'autoheal' });
    const line = inventory({ rabbit_config_settings: { cluster_partition_handling: 'pause_if_all_down' } });
    assert.deepEqual(planned([line, line, line]), { plans: [{}, {}, {}], warnings: [] });
  });

  it('is not changed with keep', () => {
    const keep = { ...ours('pause_minority'), ...inventory({ rabbit_config_partition_handling: 'keep' }) };
    assert.deepEqual(planned([keep, keep, keep]), { plans: [{}, {}, {}], warnings: [] });
  });

  it('is the same on all brokers, whatever a file of others says on one', () => {
    for (const value of ['ignore', 'autoheal', 'pause_if_all_down']) {
      const other = ours('pause_minority', { files: [{ path: '/etc/rabbitmq/conf.d/90-own.conf', value }] });
      const rest = [ours('pause_minority'), ours('pause_minority')];
      assert.deepEqual(planned([other, ...rest]).plans, [PAUSE, PAUSE, PAUSE]);
      assert.deepEqual(planned([{ ...other, own: undefined }, ...rest]).plans, [{}, PAUSE, PAUSE]);
    }
  });

  it("comes from the inventory's advanced.config", () => {
    const heal = ours('pause_minority', {
      files: [{ path: ADVANCED, value: 'autoheal' }],
      written: [ADVANCED],
    });
    assert.deepEqual(planned([heal, heal, heal]).plans[0], { dropIn: 'absent', running: 'autoheal' });
  });

  it('is copied to a new broker that has no value', () => {
    const limited = { own: undefined, configured: 'autoheal' };
    assert.deepEqual(planned([limited, limited, {}]).plans, [{}, {}, HEAL]);
  });

  it('gets a warning if the inventory has different values', () => {
    const { plans: decided, warnings } = planned([{ configured: 'autoheal' }, { configured: 'ignore' }, {}]);
    assert.deepEqual(decided[2], {});
    assert.match(warnings.join('|'), /^the brokers .* different settings.*a: .*autoheal.*b: .*ignore[^|]*$/);
  });

  it('ignores the old value in a rabbitmq.conf that is replaced, with a warning', () => {
    const rewritten = {
      ...inFile('autoheal'),
      ...inventory({ rabbit_config_listeners: ['5672'] }),
    };
    const { plans: decided, warnings } = planned([rewritten, {}, {}]);
    assert.deepEqual(decided, [PAUSE, PAUSE, PAUSE]);
    assert.match(
      warnings.join('|'),
      /^\/etc\/rabbitmq\/rabbitmq\.conf of a has .*autoheal.*whole file is replaced.*pause_minority[^|]*$/,
    );
    const kept = {
      ...rewritten,
      ...inventory({ rabbit_config_listeners: ['5672'], rabbit_config_partition_handling: 'autoheal' }),
    };
    assert.deepEqual(planned([kept, kept, kept]).warnings, []);
  });

  it('is not written to a folder that the broker does not read', () => {
    const there = { configFiles: { ...nothing, elsewhere: '/srv/*.conf' } };
    const { plans: decided, warnings } = planned([there, {}, {}]);
    assert.deepEqual(decided, [{ unread: true }, PAUSE, PAUSE]);
    assert.match(warnings.join('|'), /^a reads \/srv\/\*\.conf instead of \/etc\/rabbitmq\/conf\.d[^|]*$/);
  });
});

describe('the tasks for partition handling', () => {
  it('write or remove the drop-in file, and set the value in the running broker', () => {
    const titles = [...partitionFiles(PAUSE), ...partitionsRunning(PAUSE)].map(({ title }) => title);
    assert.deepEqual(titles, [
      'directory /etc/rabbitmq/conf.d',
      'file /etc/rabbitmq/conf.d/50-ts-play-partitions.conf',
      'broker runs with cluster_partition_handling pause_minority',
    ]);
    assert.deepEqual(
      partitionFiles({ dropIn: 'absent' }).map(({ title }) => title),
      ['file /etc/rabbitmq/conf.d/50-ts-play-partitions.conf absent'],
    );
    assert.deepEqual([...partitionFiles({}), ...partitionsRunning({})], []);
  });

  const [task] = partitionsRunning(PAUSE);
  const changes = (...args: Parameters<typeof answer>) => task?.assess(answer(...args), []).changes;

  it('compare with the running broker', () => {
    assert.deepEqual(changes(running('a', { partitionHandling: 'pause_minority' })), []);
    assert.deepEqual(changes(running('a')), [
      { what: 'cluster_partition_handling', from: 'ignore', to: 'pause_minority' },
    ]);
    assert.deepEqual(changes(down('a')), [], 'a stopped broker reads the file when it starts');
    assert.deepEqual(changes(appStopped('a')), [], 'so does a stopped application');
    const { script } = task?.assess(answer(running('a')), []).apply() ?? {};
    assert.ok(String(script).includes(argumentsOf(['pause_minority']).list));
  });

  it('change nothing in a broker that will restart and read the file', () => {
    const restart = restarted({ what: 'configuration', files: [CONF] });
    for (const resources of [restart.resources, resourcesOf({ [FIRST_START]: 'rabbit@a' })]) {
      const pending = [{ task: 'x', resources }];
      assert.deepEqual(handlingType.diff(running('a'), { handling: 'autoheal' }, pending), []);
    }
  });
});

inEveryShell('the fact about partition handling in files', (box) => {
  const put = (path: string, text: string) => {
    mkdirSync(dirname(box().path(path)), { recursive: true });
    writeFileSync(box().path(path), text);
  };
  beforeEach(() => box().rebase('/etc/rabbitmq'));
  const readAll = async () => {
    const reply = await box().run(askPartitionFiles.script);
    assert.deepEqual([reply.code, reply.stderr], [0, '']);
    return askPartitionFiles.parse({ ...reply, stdout: reply.stdout.replaceAll(box().root, '') });
  };
  const read = async () => {
    const { detector: _, ...rest } = await readAll();
    return rest;
  };
  const LINE = 'cluster_partition_handling = autoheal\n';

  it('is empty without files, and with files that don’t set it', async () => {
    assert.deepEqual(await read(), nothing);
    put('etc/rabbitmq/rabbitmq.conf', `# ${LINE}heartbeat = 30\ncluster_partition_handling.x = y\n`);
    put('etc/rabbitmq/advanced.config', '[{rabbit, [\n %% {cluster_partition_handling, autoheal}\n]}].\n');
    put('etc/rabbitmq/conf.d/notes.txt', LINE);
    assert.deepEqual(await read(), nothing);
  });

  it('has the members of new queues from our start arguments', async () => {
    put(
      'etc/rabbitmq/rabbitmq-env.conf',
      'SERVER_START_ARGS="-rabbit quorum_cluster_size 5 -run x" # ts-play\n',
    );
    assert.deepEqual(await read(), { ...nothing, members: 5 });
  });

  it('has the tick times, and who sets the failure detector', async () => {
    put('etc/rabbitmq/rabbitmq.conf', `# net_ticktime = 1\nnet_ticktime = 20\n${LINE}`);
    const found = async (advanced: string) => {
      put('etc/rabbitmq/advanced.config', advanced);
      const { tickTimes = [], detector } = await readAll();
      return [...tickTimes.map(({ seconds }) => seconds), detector];
    };
    assert.deepEqual(await found('[].'), [20, 'unset']);
    assert.deepEqual(await found('[{kernel, [{net_ticktime, 120}]},\n{aten, [{poll_interval, 900}]}].'), [
      20,
      120,
      'set',
    ]);
    assert.deepEqual(await found(`${DETECTOR_HEADER}\n[{aten, [{poll_interval, 500}]}].`), [20, 'ours']);
  });

  it('has the values of all files that the broker reads, in the same order', async () => {
    put('etc/rabbitmq/conf.d/50-ts-play-partitions.conf', 'cluster_partition_handling = pause_minority\n');
    put('etc/rabbitmq/conf.d/90-x.conf', `  cluster_partition_handling=ignore # why\n`);
    put('etc/rabbitmq/rabbitmq.conf', `${LINE}cluster_partition_handling = pause_minority`);
    put(
      'etc/rabbitmq/advanced.config',
      "[{rabbit, [{tcp_listeners, [5672]},\n  {cluster_partition_handling,\n   {pause_if_all_down, ['rabbit@a'], ignore}}]}].",
    );
    assert.deepEqual(await read(), {
      ours: 'pause_minority',
      files: [
        { path: '/etc/rabbitmq/rabbitmq.conf', value: 'pause_minority' },
        { path: '/etc/rabbitmq/conf.d/90-x.conf', value: 'ignore' },
        { path: '/etc/rabbitmq/advanced.config', value: 'pause_if_all_down' },
      ],
      elsewhere: undefined,
    });
  });

  it('has the value in the old format, which the broker prefers', async () => {
    put('etc/rabbitmq/rabbitmq.config', '[{rabbit,[{cluster_partition_handling, autoheal}]}].\n');
    put('etc/rabbitmq/rabbitmq.conf', 'cluster_partition_handling = ignore\n');
    put('etc/rabbitmq/advanced.config', '[{rabbit,[{cluster_partition_handling, ignore}]}].\n');
    const old = '/etc/rabbitmq/rabbitmq.config';
    const files = [{ path: old, value: 'autoheal' }];
    assert.deepEqual(await read(), { ...nothing, files, main: old, advanced: old });
    // The main file overrides drop-in files then.
    put('etc/rabbitmq/conf.d/90-x.conf', 'cluster_partition_handling = ignore\n');
    assert.deepEqual((await read()).files, [
      { path: '/etc/rabbitmq/conf.d/90-x.conf', value: 'ignore' },
      ...files,
    ]);
  });

  it('follows the paths in rabbitmq-env.conf', async () => {
    const env = (text: string) => put('etc/rabbitmq/rabbitmq-env.conf', text);
    env(
      `CONFIG_FILE=${box().path('srv/main')}\nRABBITMQ_ADVANCED_CONFIG_FILE=${box().path('srv/adv.config')}\n`,
    );
    put('srv/main.conf', LINE);
    put('srv/adv.config', '[{rabbit,[{cluster_partition_handling,ignore}]}].\n');
    put('etc/rabbitmq/rabbitmq.conf', 'cluster_partition_handling = ignore\n');
    assert.deepEqual((await read()).files, [
      { path: '/srv/main.conf', value: 'autoheal' },
      { path: '/srv/adv.config', value: 'ignore' },
    ]);
    const { main, advanced } = await read();
    assert.deepEqual([main, advanced], ['/srv/main.conf', '/srv/adv.config']);
    env(`CONFIG_FILES=${box().path('srv/conf.d')}\n`);
    put('srv/conf.d/a.conf', LINE);
    const { elsewhere, files } = await read();
    assert.deepEqual([elsewhere, files.at(-1)?.path], ['/srv/conf.d', '/srv/conf.d/a.conf']);
    for (const same of ['/etc/rabbitmq/conf.d', '/etc/rabbitmq/conf.d/*.conf']) {
      env(`CONFIG_FILES="${box().root}${same}"\n`);
      assert.equal((await read()).elsewhere, undefined, same);
    }
  });
});
