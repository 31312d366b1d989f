import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { secret, sh } from '../../../lib/index.ts';
import { isRescue } from '../../../lib/model/flow/block.ts';
import { printWritten, writtenIn } from '../../../roles/domain/rabbitmq/node/config-files.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { advancedConfig } from '../../../roles/rabbit-config/advanced.ts';
import { shownConf } from '../../../roles/rabbit-config/conf.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { ADVANCED, CONF } from '../../../roles/rabbit-config/paths.ts';
import { answer, context, defaultsOf, known, running } from '../domain/rabbitmq/nodes.ts';
import { isNotForAddresses } from './cluster.ts';

const { definition } = rabbitConfig;
const defaults = defaultsOf(definition.vars.properties) as unknown as Vars;
const BOTH = `written=${CONF}\nwritten=${ADVANCED}\ndetector=unset`;
const KEPT = { rabbit_config_keep: [CONF] };
const [WRITES, RESTARTS] = [1, 3];

interface Given {
  readonly vars?: object;
  /** What the host says about its files. */
  readonly files: string;
  readonly hasInterNode?: boolean;
}

/** The titles of the tasks that a step gives a broker whose files changed after its start. */
async function titles(step: number, { vars = {}, files, hasInterNode }: Given) {
  const host = { ...known('a', 'a', { rabbit_watchdog: false, ...vars }), vars: { ...defaults, ...vars } };
  const said: Readonly<Record<string, string>> = {
    'state of the broker': answer(running('a', hasInterNode ? { up: ['rabbit@a', 'rabbit@b'] } : {})).stdout,
    'partition handling in configuration files': files,
    'TLS between nodes': hasInterNode ? 'yes' : '',
    'start time of the broker and change time of its files': 'started=1\nchanged=2',
  };
  const layout = await definition.steps[step]?.({
    ...context([host], {}).context,
    query: async (asked, { name, parse }) =>
      new Map(asked.map((each) => [each.name, parse({ code: 0, stdout: said[name] ?? '', stderr: '' })])),
  });
  return (
    layout?.(host)
      .flatMap((task) => (isRescue(task) ? [] : task.title))
      .filter(isNotForAddresses) ?? []
  );
}

describe('the files of rabbit-config after the last variable has gone', () => {
  it('lose their settings, and the broker restarts', async () => {
    const both = ['directory /etc/rabbitmq', `file ${ADVANCED}`, `file ${CONF}`];
    assert.deepEqual(await titles(WRITES, { files: BOTH }), both);
    assert.deepEqual(await titles(WRITES, { files: `written=${ADVANCED}`, vars: KEPT }), both.slice(0, 2));
    for (const given of [{ files: `written=${CONF}` }, { files: `written=${ADVANCED}`, vars: KEPT }])
      assert.deepEqual(await titles(RESTARTS, given), [
        'broker runs with its configuration',
        'wait until a has no alarm',
      ]);
  });

  it('stay if others wrote them, or if the inventory keeps them', async () => {
    const cases: readonly Given[] = [
      { files: 'detector=unset', vars: KEPT },
      { files: BOTH, vars: { rabbit_config_keep: [CONF, ADVANCED] } },
    ];
    for (const given of cases)
      for (const step of [WRITES, RESTARTS]) assert.deepEqual(await titles(step, given), []);
  });

  it('leave virtual hosts with queues their default queue type', async () => {
    const [pinned] = (await titles(WRITES, { files: `${BOTH}\nqueue-type` })).slice(-2);
    assert.equal(pinned, 'virtual hosts with queues keep their default queue type');
  });

  it('do not turn off TLS between nodes in a running cluster', async () => {
    await assert.rejects(titles(WRITES, { files: BOTH, hasInterNode: true }), /can't be turned off/);
  });

  it('leave advanced.config to fast failover, which writes it once', async () => {
    const written = await titles(WRITES, { files: BOTH, vars: { rabbit_failover: 'fast' } });
    assert.equal(written.filter((title) => title === `file ${ADVANCED}`).length, 1);
    assert.ok(written.indexOf(`file ${ADVANCED}`) > written.indexOf(`file ${CONF}`));
  });

  it('are recognised only by the first line that the role writes', () => {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-written-'));
    const contents = {
      conf: shownConf(defaults, []),
      advanced: advancedConfig({ ...defaults, rabbit_config_advanced: secret('[].') })?.reveal() ?? '',
      mention: '# ts-play does not manage this\nheartbeat = 5\n',
      later: `heartbeat = 5\n${shownConf(defaults, [])}`,
    };
    for (const [name, text] of Object.entries(contents)) writeFileSync(join(folder, name), text);
    const script = printWritten(sh`${[...Object.keys(contents), 'missing']}`).toString();
    const { stdout } = spawnSync('sh', ['-euc', script], { cwd: folder, encoding: 'utf8' });
    rmSync(folder, { recursive: true });
    assert.deepEqual(writtenIn(stdout), ['conf', 'advanced']);
  });
});
