import assert from 'node:assert/strict';
import type { GateContext } from '../../../lib/index.ts';
import { diskLimitFits } from '../../../roles/rabbit-config/disk-limit.ts';
import { known } from '../domain/rabbitmq/nodes.ts';

/** 10.24 GB of free space, and 8.19 GB of memory. */
const HOST = `Filesystem 1024-blocks Used Available Capacity Mounted on
/dev/vda 30000000 20000000 10000000 67% /
MemTotal:        8000000 kB`;

function rejection(kind: string, value: string, conf = '', others = {}): Promise<string> {
  return rejectionOf({ rabbit_config_settings: { ...others, [`disk_free_limit.${kind}`]: value } }, conf);
}

async function rejectionOf(vars: Record<string, unknown>, conf = ''): Promise<string> {
  const context: Partial<GateContext> = {
    next: [known('a', '192.0.2.11', vars)],
    query: async (_, { parse }) =>
      new Map([['a', parse({ code: 0, stdout: `${HOST}\n${conf}`, stderr: '' })]]),
  };
  return (await diskLimitFits.check(context as GateContext)).join();
}

describe('a disk limit', () => {
  for (const [kind, above, below] of [
    ['absolute', '11GB', '10GB'],
    ['absolute', '10GiB', '9G'],
    ['absolute', '10300000000', '10200000000'],
    ['relative', '1.5', '1.2'],
  ] as const)
    it(`is rejected at ${above}, but not at ${below}`, async () => {
      assert.match(await rejection(kind, above), /^a: .* only 10240 MB is free/);
      assert.equal(await rejection(kind, below), '');
    });

  it('is also checked if it comes from the disk reserve', async () => {
    assert.match(
      await rejectionOf({ rabbit_config_disk_reserve: 1.5 }),
      /limit in rabbit_config_disk_reserve/,
    );
    assert.equal(await rejectionOf({ rabbit_config_disk_reserve: 1.2 }), '');
  });

  it('is the absolute one if both are set', async () => {
    assert.match(
      await rejection('absolute', '11GB', '', { 'disk_free_limit.relative': '0.1' }),
      /absolute = 11GB/,
    );
  });

  it('is accepted if it is unchanged, although the disk has filled up', async () => {
    assert.equal(await rejection('absolute', '11GB', 'disk_free_limit.absolute = 11GB'), '');
  });
});
