import assert from 'node:assert/strict';
import type { Fact, HostView, RoleUse } from '../../../lib/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { noExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { plan } from '../../../lib/run/prepare/plan.ts';
import { layOut } from '../../../lib/testing/index.ts';
import { askBroker } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { haproxySettings } from '../../../roles/domain/settings/haproxy.ts';
import { WATCHDOG } from '../../../roles/domain/settings/watchdog.ts';
import { haproxyBuild } from '../../../roles/haproxy-build/index.ts';
import { oneTickTime } from '../../../roles/rabbit-config/failover/gate.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { askPartitionFiles } from '../../../roles/rabbit-config/partition-files.ts';
import { ADVANCED, CONF, FAILOVER } from '../../../roles/rabbit-config/paths.ts';
import { answer, context, known, running } from '../domain/rabbitmq/nodes.ts';

const fast = { rabbit_failover: 'fast' };
const KEPT = { rabbit_config_keep: [CONF] };
const OURS = `tick=3 ${FAILOVER}\ndetector=ours`;

function inventoryWith(vars: object, ofBrokers: object = {}) {
  const all = { vars: { haproxy_install: 'package', haproxy_stats_password: 'long-enough', ...vars } };
  const groups = {
    all,
    brokers: { vars: ofBrokers, hosts: { a: {}, b: {} } },
    proxies: { hosts: { p: {} } },
  };
  return parseInventory(JSON.stringify(groups), 'hosts.yml');
}

/** The answers of two members with this tick time and these files. */
const replies =
  (tickTime: number, files: string) =>
  (host: string, { name }: { readonly name: string }) =>
    name === askBroker.name
      ? answer(running(host, { members: ['rabbit@a', 'rabbit@b'], tickTime }))
      : { code: 0, stderr: '', stdout: name === askPartitionFiles.name ? files : '' };

describe('rabbit_failover on brokers', () => {
  const laidOut = async (vars: object, tickTime: number, files = '') => {
    const options = { inventory: inventoryWith(vars), hosts: 'brokers', answer: replies(tickTime, files) };
    const {
      titles: { a = [], b = [] },
      warnings,
    } = await layOut(rabbitConfig(), options);
    const ticks = [...a, ...b].flatMap((title) => /run with net_ticktime (\d+)/.exec(title)?.[1] ?? []);
    return { ticks, files: b.filter((title) => title.startsWith('file ')), warnings: warnings.join('\n') };
  };

  it('leaves the timing of two brokers', async () => {
    const { ticks, files } = await laidOut(KEPT, 20, `tick=20 ${CONF}`);
    assert.deepEqual([ticks, files], [[], [`file ${WATCHDOG}`]]);
  });

  it('writes its files, and lets one member change the tick time of all', async () => {
    const { ticks, files } = await laidOut(fast, 60);
    assert.deepEqual(
      [ticks, files],
      [['3'], [CONF, WATCHDOG, FAILOVER, ADVANCED].map((path) => `file ${path}`)],
    );
  });

  it('prefers a tick time in the variables', async () => {
    const { ticks } = await laidOut({ ...fast, rabbit_config_settings: { net_ticktime: '10' } }, 60);
    assert.deepEqual(ticks, ['10']);
  });

  it('returns to the tick time of the remaining files', async () => {
    const { ticks, files } = await laidOut(KEPT, 3, OURS);
    assert.deepEqual(
      [ticks, files],
      [['60'], [`file ${WATCHDOG}`, `file ${ADVANCED} absent`, `file ${FAILOVER} absent`]],
    );
    assert.deepEqual((await laidOut(KEPT, 3, `tick=20 ${CONF}\n${OURS}`)).ticks, ['20']);
  });

  it('leaves another advanced.config alone, and names what it lacks', async () => {
    const { files, warnings } = await laidOut(fast, 3, 'detector=unset');
    assert.ok(!files.includes(`file ${ADVANCED}`));
    assert.match(warnings, /add \{aten, \[\{poll_interval, 500\}\]\} to \S+advanced.config on a/);
    assert.doesNotMatch((await laidOut(fast, 3, 'detector=unset\ndetector=set')).warnings, /aten/);
    assert.match(
      (await laidOut({ ...fast, rabbit_config_advanced: '[].' }, 3)).warnings,
      /to rabbit_config_advanced/,
    );
  });

  const refusal = async (vars: object, files: string, limit = 2, ofSecond: object = {}) => {
    const playHosts = [known('a', '192.0.2.11', vars), known('b', '192.0.2.12', { ...vars, ...ofSecond })];
    const query = async <T>(hosts: readonly Pick<HostView, 'name'>[], fact: Fact<T>) =>
      new Map(hosts.map(({ name }) => [name, fact.parse(replies(60, files)(name, fact))]));
    const made = context([], {}, { playHosts, query }).context;
    return (
      await oneTickTime.check({ ...made, moment: 'preflight', roles: [], next: playHosts.slice(0, limit) })
    ).join();
  };

  it('must be the same in the variables of all members', async () => {
    assert.match(
      await refusal(fast, '', 2, { rabbit_config_settings: { net_ticktime: '9' } }),
      /differs between/,
    );
    assert.deepEqual(
      [await refusal(fast, OURS, 1), await refusal(fast, ''), await refusal({}, '', 1)],
      ['', '', ''],
    );
  });

  it('is refused if a managed advanced.config decides, or the broker reads another directory', async () => {
    assert.match(
      await refusal(fast, `tick=120 ${ADVANCED}\nwritten=${ADVANCED}`),
      /a: \S+advanced.config sets net_ticktime to 120/,
    );
    assert.match(await refusal(fast, 'elsewhere=/srv/conf'), /the broker reads \/srv\/conf/);
  });
});

describe('rabbit_failover on proxies', () => {
  const timing = (use: RoleUse, vars: object, ofBrokers?: object) => {
    const [play] = plan(
      { plays: [{ name: 'proxies', hosts: 'proxies', roles: [use] }] },
      inventoryWith(vars, ofBrokers),
      noExtraVars,
      {},
    );
    const host = play?.allHosts[0];
    return [
      play?.roles[0]?.vars.get('p')?.['haproxy_check_timeout'],
      host?.setting(haproxySettings, 'haproxy_check_timeout'),
    ];
  };

  it('changes only defaults', () => {
    const slow = { haproxy_check_timeout: '9s' };
    assert.deepEqual(timing(haproxyBuild(), {}), ['5s', '5s']);
    assert.deepEqual(timing(haproxyBuild(), fast), ['1s', '1s']);
    assert.deepEqual(timing(haproxyBuild(), { ...fast, ...slow }), ['9s', '9s']);
    assert.deepEqual(timing(haproxyBuild(slow), fast), ['9s', '9s']);
  });

  it('must be that of the brokers', () => {
    assert.throws(() => timing(haproxyBuild(), {}, fast), /rabbit_failover is fast for a, but not for p/);
  });
});
