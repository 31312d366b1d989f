import assert from 'node:assert/strict';
import { secret } from '../../../lib/index.ts';
import { prioritiesOf } from '../../../roles/domain/keepalived/instances.ts';
import { priorities } from '../../../roles/domain/keepalived/priority.ts';
import type { KeepalivedVars } from '../../../roles/domain/settings/keepalived.ts';
import { keepalivedBuild } from '../../../roles/keepalived-build/index.ts';
import { validateKeepalived } from '../../../roles/keepalived-build/validate.ts';
import { knownHost } from '../../known-host.ts';
import { holder, proxies } from './hosts.ts';

/** Validates two hosts with the variables `both`; the second host also has the variables `second`. */
function validate(both: Partial<KeepalivedVars> = {}, second: Partial<KeepalivedVars> = {}): void {
  const [a, b] = proxies;
  const hosts = [holder(a, both), holder(b, { ...both, ...second })];
  validateKeepalived(hosts, { playHosts: hosts, placeOf: (_, file) => ({ file }) });
}

describe('the variables of keepalived-build', () => {
  it('are valid by default', () => {
    validate();
    validate({ keepalived_preempt: true }, { keepalived_state: 'MASTER' });
  });

  it('report the place of a wrong virtual address', () => {
    for (const vips of [['192.0.2.300'], ['192.0.2.12/24'], ['192.0.2.200', '192.0.2.200/24']])
      assert.throws(() => validate({ keepalived_vips: vips }), { where: { file: 'keepalived_vips' } });
  });

  it('must contain valid virtual addresses', () => {
    assert.throws(
      () => validate({ keepalived_vips: ['192.0.2.300'] }),
      /"192\.0\.2\.300".*not an IPv4 address/,
    );
    assert.throws(
      () => validate({ keepalived_vips: ['192.0.2.12/24'] }),
      /is the address of the host hadoop002/,
    );
    assert.throws(
      () => validate({ keepalived_vips: ['192.0.2.9', '192.0.2.9/24'] }),
      /contains 192\.0\.2\.9 twice/,
    );
  });

  it('must have at most one MASTER, and only with preemption', () => {
    assert.throws(() => validate({}, { keepalived_state: 'MASTER' }), /MASTER without keepalived_preempt/);
    assert.throws(
      () => validate({ keepalived_preempt: true, keepalived_state: 'MASTER' }),
      /only one host can be MASTER, not hadoop001 and hadoop002/,
    );
  });

  const differing: Readonly<Record<string, Partial<KeepalivedVars>>> = {
    keepalived_virtual_router_id: { keepalived_virtual_router_id: 7 },
    keepalived_vips: { keepalived_vips: ['192.0.2.201/24'] },
    keepalived_auth_pass: { keepalived_auth_pass: secret('other') },
    keepalived_advert_int: { keepalived_advert_int: 2 },
    keepalived_unicast: { keepalived_unicast: false },
  };
  for (const [name, second] of Object.entries(differing)) {
    it(`must have the same ${name} on all hosts`, () => {
      assert.throws(
        () => validate({}, second),
        (error: Error) =>
          error.message.startsWith(`${name} differs between hadoop001 and hadoop002`) &&
          !error.message.includes('other'),
      );
    });
  }

  it('must give each host a different priority', () => {
    assert.throws(
      () => validate({ keepalived_priority: 100 }),
      /hadoop001 and hadoop002 both have keepalived_priority 100/,
    );
    assert.throws(() => validate({}, { keepalived_priority: 254 }), /both have keepalived_priority 254/);
  });
});

describe('further groups of addresses', () => {
  const further = { name: 'second', virtual_router_id: 52, vips: ['192.0.2.201'] };

  it('are valid when they differ in name, router id and addresses', () => {
    validate({
      keepalived_instances: [
        further,
        { ...further, name: 'third', virtual_router_id: 53, vips: ['192.0.2.202'], prefer: 'hadoop002' },
      ],
    });
  });

  it('must have different names, router ids and addresses', () => {
    const one = (changed: Partial<typeof further>) =>
      validate({ keepalived_instances: [{ ...further, ...changed }] });
    assert.throws(() => one({ name: 'proxies' }), /two groups of virtual IPs have the name proxies/);
    assert.throws(() => one({ virtual_router_id: 51 }), /both have virtual_router_id 51/);
    assert.throws(() => one({ vips: ['192.0.2.200'] }), /192\.0\.2\.200 twice/);
    assert.throws(() => one({ vips: ['here'] }), /not an IPv4 address/);
  });

  it('must prefer a host of the play', () => {
    assert.throws(
      () => validate({ keepalived_instances: [{ ...further, prefer: 'hadoop009' }] }),
      /prefers hadoop009/,
    );
  });

  it('each start on a different host, or on the one that they prefer', () => {
    const order = new Map([
      ['a', 254],
      ['b', 253],
      ['c', 100],
    ]);
    const dealt = (index: number, prefer?: string) =>
      Object.fromEntries(prioritiesOf({ prefer }, index, order));
    assert.deepEqual(dealt(0), { a: 254, b: 253, c: 100 });
    assert.deepEqual(dealt(1), { b: 254, c: 253, a: 100 });
    assert.deepEqual(dealt(1, 'c'), { c: 254, a: 253, b: 100 });
    assert.deepEqual(dealt(4), { b: 254, c: 253, a: 100 });
  });
});

describe('the source of Keepalived', () => {
  it('needs a sha256 only if an unknown version is built', () => {
    const none = { keepalived_source: undefined, keepalived_sha256: undefined, keepalived_version: '2.2.4' };
    assert.throws(() => validate(none), {
      what: /keepalived_sha256 is missing/,
      next: /download\.html.*\n.*keepalived_install: package/,
    });
    validate({ ...none, keepalived_version: '2.2.7' });
    validate({ ...none, keepalived_install: 'package' });
    validate({ ...none, keepalived_use_installed: '2.2.7' });
    assert.throws(
      () => validate({ ...none, keepalived_install: 'package', keepalived_use_installed: '2.2.7' }),
      /keepalived_use_installed needs keepalived_install: source/,
    );
  });
});

describe('priorities', () => {
  const [a, b] = proxies;

  it('decrease in the order of the play', () => {
    assert.deepEqual(
      [...priorities([a, b])],
      [
        ['hadoop001', 254],
        ['hadoop002', 253],
      ],
    );
  });

  it('can be set in the inventory or the playbook', () => {
    const fromInventory = knownHost('a', { vars: { keepalived_priority: 90 } });
    const fromPlaybook = knownHost('b', { roles: [keepalivedBuild({ keepalived_priority: 70 })] });
    assert.deepEqual([...priorities([fromInventory, fromPlaybook]).values()], [90, 70]);
  });
});
