import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  definePlaybook,
  type Gate,
  type GateContext,
  type Play,
  parseInventory,
  run,
} from '../../../lib/index.ts';
import { packagesAvailable } from '../../../roles/domain/build/available.ts';
import { unavailableBrokers } from '../../../roles/domain/rabbitmq/install/gate.ts';
import { keepalivedSettings, managesKeepalived } from '../../../roles/domain/settings/keepalived.ts';
import { keepalivedOrigin } from '../../../roles/keepalived-build/recipe.ts';
import { knownHost } from '../../known-host.ts';

const NO_MATCH = 'E: Unable to locate package x';

/**
 * @param answers by the start of a fact's name
 * @returns the gate's reasons, and the packages of the plan that it has asked for
 */
async function check(
  gate: Gate,
  vars: object,
  answers: Readonly<Record<string, string>> = {},
  more: object = {},
) {
  const all = Object.entries({
    'whether the broker': 'missing',
    'state of the broker': 'node=rabbit@h',
    'installed builds': 'platform|rocky|9.6|x86_64|glibc 2.34',
    archive: 'none',
    package: 'manager|dnf\nrpm|gzip|x86_64|1-1',
    installation: NO_MATCH,
    ...answers,
  });
  let planned = '';
  const query: GateContext['query'] = async (hosts, fact) => {
    planned = /^installation of (.*)/.exec(fact.name)?.[1] ?? planned;
    const [, text = ''] = all.find(([start]) => fact.name.startsWith(start)) ?? [];
    const reply = text.startsWith('E:')
      ? { code: 1, stdout: '', stderr: text }
      : { code: 0, stdout: text, stderr: '' };
    return new Map(hosts.map(({ name }) => [name, fact.parse(reply)]));
  };
  const next = [knownHost('h', { vars: { ...vars } })];
  const context = {
    next,
    playHosts: next,
    query,
    roles: ['erlang-cookie', 'rabbit-join'],
    cacheDir: join(tmpdir(), 'ts-play-no-cache'),
    ...more,
  };
  return { reasons: (await gate.check(context as unknown as GateContext)).join(), planned };
}

const isOffered: Gate = {
  name: 'offered',
  check: async (context) => [...(await unavailableBrokers(context)).values()],
};
const PASSED = { reasons: '', planned: '' };

describe('the gate for a broker of the distribution', () => {
  it('refuses a host whose repositories lack it, and names rabbit_source', async () => {
    const { reasons, planned } = await check(isOffered, {});
    assert.match(reasons, /^h: .*Unable to locate package x.*set rabbit_source/);
    assert.equal(planned, 'rabbitmq-server');
    const other = await check(
      isOffered,
      { erlang_packages: ['other'] },
      { 'whether the broker': '' },
      { roles: ['erlang-cookie'] },
    );
    assert.equal(other.planned, 'other');
  });

  it('accepts a broker that can be installed, and leaves other trouble to the task', async () => {
    for (const installation of ['Inst rabbitmq-server (1 x)', 'E: dpkg was interrupted'])
      assert.equal((await check(isOffered, {}, { installation })).reasons, '');
  });

  it('plans nothing if the broker is there, is not wanted, has a source, or may get a repository from the user', async () => {
    assert.deepEqual(await check(isOffered, {}, { 'whether the broker': '' }), PASSED);
    assert.deepEqual(await check(isOffered, { rabbit_install: false, erlang_install: false }), PASSED);
    assert.deepEqual(await check(isOffered, { rabbit_version: '4.1.2' }), PASSED);
    assert.deepEqual(await check(isOffered, {}, {}, { followsOwnTasks: () => true }), PASSED);
  });
});

describe('the gate for the packages of a proxy', () => {
  const gate = packagesAvailable(keepalivedSettings, keepalivedOrigin, managesKeepalived);
  const SOURCE = { keepalived_install: 'source' };

  it('asks for the missing tools of a build, but only for the libraries if a host has made it', async () => {
    const { reasons, planned } = await check(gate, SOURCE);
    assert.match(reasons, /^h: .*keepalived_install: package$/);
    assert.match(planned, /^gcc, .*libnl3-devel, tar, openssl-libs, libnl3$/);
    assert.equal(
      (await check(gate, SOURCE, { archive: 'a'.repeat(64) })).planned,
      'openssl-libs, libnl3, tar',
    );
  });

  it("asks for the distribution's package unless the host has it", async () => {
    const vars = {};
    assert.match((await check(gate, vars)).reasons, /keepalived_install: source$/);
    assert.deepEqual(await check(gate, vars, { package: 'manager|dnf\nrpm|keepalived|x86_64|2-1' }), PASSED);
    assert.deepEqual(await check(gate, { keepalived_use_installed: '2.2.7' }), PASSED);
    assert.deepEqual(await check(gate, { keepalived_install: 'keep' }), PASSED);
  });
});

describe('a preflight gate', () => {
  it('knows whether an earlier play has tasks', async () => {
    const seen: unknown[] = [];
    const gate: Gate = {
      name: 'notes',
      at: ['preflight'],
      check({ followsOwnTasks }) {
        seen.push(followsOwnTasks?.());
        return ['stop'];
      },
    };
    const inventory = parseInventory('all: { hosts: { h: { ansible_connection: local } } }', 'hosts.yml');
    const gated: Play = { name: 'gated', hosts: 'all', gates: [gate] };
    const own: Play = { name: 'own', hosts: 'all', tasks: [] };
    for (const plays of [
      [gated, own],
      [own, gated],
    ])
      await run(definePlaybook({ plays }), { inventory, check: true });
    assert.deepEqual(seen, [false, true]);
  });
});
