import assert from 'node:assert/strict';
import { askSpace } from '../../../roles/domain/rabbitmq/health/disk-space.ts';
import { hasPrivatePorts } from '../../../roles/domain/settings/rabbitmq/listeners.ts';
import { diskLimitFits, fittedReserve } from '../../../roles/rabbit-config/disk-limit.ts';
import { recoversFromStalls } from '../../../roles/rabbit-config/failover/gate.ts';
import { askPartitionFiles } from '../../../roles/rabbit-config/partition-files.ts';
import { CONF } from '../../../roles/rabbit-config/paths.ts';
import { validate } from '../../../roles/rabbit-config/validate.ts';
import { down } from '../domain/rabbitmq/nodes.ts';
import { assertMatches, type Facts, first } from '../scene.ts';
import { cluster } from './cluster.ts';

describe('the disk reserve', () => {
  /** On hosts with 10 GB of memory. @param free the gigabytes on b; the others have 7.5 */
  async function outcome(free: number, vars: object = {}, settings: object = {}) {
    const { context, gate, warnings } = cluster(vars, {
      [askSpace.name]: (host) => ({
        free: (host === 'b' ? free : 7.5) * 1e9,
        memory: 10e9,
        settings: new Map(Object.entries(settings)),
      }),
    });
    const fit = await fittedReserve(context);
    const reserves = context.hosts.map(({ name, vars: own }) => fit(name, own).rabbit_config_disk_reserve);
    return { reserves, warnings, reasons: await diskLimitFits.check(gate) };
  }

  it('is left out by default on a host with little space', async () => {
    for (const free of [5, 6.5]) {
      const { reserves, warnings, reasons } = await outcome(free);
      assert.deepEqual([reserves, reasons], [[0.6, 0, 0.6], []]);
      assertMatches(warnings, /^b gets no disk reserve, because that needs 7(\.0)? GB/);
    }
  });

  it('stays when the disk fills up', async () => {
    const full = await outcome(1, {}, { 'disk_free_limit.relative': '0.6' });
    assert.deepEqual(full, { reserves: [0.6, 0.6, 0.6], warnings: [], reasons: [] });
  });

  it('is an error on that host if the inventory asks for it', async () => {
    for (const vars of [
      { rabbit_config_disk_reserve: 0.6 },
      { rabbit_config_settings: { 'disk_free_limit.relative': '0.6' } },
    ])
      assertMatches((await outcome(5, vars)).reasons, /^b: disk_free_limit\.relative = 0\.6/);
  });

  it('needs no warning if the inventory turns it off', async () => {
    assert.deepEqual(await outcome(0, { rabbit_config_disk_reserve: 0 }), {
      reserves: [0, 0, 0],
      warnings: [],
      reasons: [],
    });
  });
});

describe('a rabbitmq.conf that the inventory keeps', () => {
  const keep = { rabbit_config_keep: [CONF] };

  it('gets neither private ports nor a disk reserve', () => {
    const { hosts } = cluster(keep).context;
    assert.deepEqual(
      [hasPrivatePorts(first(hosts)), first(hosts).vars.rabbit_config_disk_reserve],
      [false, 0],
    );
    validate(hosts);
  });

  it('is an error together with a setting for it', () => {
    const { hosts } = cluster({ ...keep, rabbit_config_settings: { heartbeat: 30 } }).context;
    assert.throws(() => validate(hosts), /sets heartbeat for .*, which rabbit_config_keep lists/);
  });
});

describe('fast failover by default', () => {
  const keep = { rabbit_config_partition_handling: 'keep' };
  const reasons = async (vars: object, facts?: Facts) =>
    (await recoversFromStalls.check(cluster(vars, facts).gate)).join();
  const reading = (output: string) => ({ [askPartitionFiles.name]: output });

  it('is refused if a broker keeps the partition handling ignore', async () => {
    assert.match(await reasons(keep), /^a keeps the partition handling ignore.*rabbit_failover: standard/);
    assert.match(await reasons(keep, reading(`other=ignore ${CONF}`)), /^a keeps/);
  });

  it('is accepted with pause_minority, with Khepri, or if the inventory decides', async () => {
    const khepri = { ...down('a'), disk: { ...down('a').disk, khepri: true } };
    assert.equal(await reasons({}), '');
    assert.equal(await reasons(keep, reading(`other=pause_minority ${CONF}`)), '');
    assert.equal(await reasons(keep, reading('ours=pause_minority')), '');
    assert.equal(await reasons(keep, { 'state of the broker': khepri }), '');
    assert.equal(await reasons({ ...keep, rabbit_failover: 'standard' }), '');
  });
});
