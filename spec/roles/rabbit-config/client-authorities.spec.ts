import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configSettings } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { keepsClientAuthorities } from '../../../roles/rabbit-config/client-authorities.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { type Issued, issue } from '../domain/certificates/issue.ts';
import { type Facts, hostsWith, scene } from '../scene.ts';

type Certificates = readonly Issued[];

describe('the removal of an authority from the brokers', () => {
  const [old, kept] = [issue('old'), issue('kept')];
  const [belowOld, belowKept] = [issue('below old', { by: old }), issue('below kept', { by: kept })];
  const client = (by: Issued) => issue('app', { by, names: ['app'] });
  const pemOf = (list: Certificates) => list.map(({ certificate }) => certificate).join('');

  /** The clients are connected to the second of two brokers. */
  async function reasons(
    deployed: Certificates,
    wanted: Certificates,
    clients: Certificates,
    more: object = {},
    facts: Facts = {},
  ): Promise<string> {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-authorities-'));
    const path = join(folder, 'ca.pem');
    writeFileSync(path, pemOf(wanted));
    const vars = { rabbit_config_tls_ca: path, rabbit_config_tls_clients: 'require', ...more };
    const { gate } = scene(hostsWith(configSettings, [vars, vars]), {
      'installed certificates': pemOf(deployed),
      'certificates of connected clients': (host) => ({
        state: 'answered',
        value: host === 'b' ? clients.map(({ raw }) => raw) : [],
      }),
      ...facts,
    });
    try {
      return (await keepsClientAuthorities.check({ ...gate, next: gate.next.slice(0, 1) })).join('\n');
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  it('is checked in the preflight of rabbit-config', () => {
    assert.ok(rabbitConfig.definition.gates?.includes(keepsClientAuthorities));
  });

  const pinned = issue('app', { names: ['app'] });
  for (const [what, deployed, wanted, clients] of [
    ['a root', [old, kept], [kept], [client(kept), client(old)]],
    ['a root that is replaced by one with the same name', [old], [issue('old')], [client(old)]],
    ['a root whose intermediate stays', [old, belowOld, kept], [belowOld, kept], [client(belowOld)]],
    ['an intermediate', [kept, belowKept], [kept], [client(belowKept)]],
    ['a self-signed certificate', [pinned, kept], [kept], [pinned]],
  ] as const)
    it(`is refused for ${what}, if a client uses it`, async () => {
      assert.match(await reasons(deployed, wanted, clients), /could not connect again: CN=app\. /);
    });

  for (const [what, deployed, wanted, clients] of [
    ['no client uses the root', [old, kept], [kept], [client(kept)]],
    ['the root is renewed with its key', [old], [issue('old', { keyOf: old })], [client(belowOld)]],
    ['the root has expired', [issue('past', { days: [-9, -1] }), kept], [kept], [client(belowKept)]],
    ['the file only grows', [old], [old, kept], [client(belowOld)]],
    ['a new intermediate leads to the root that stays', [old, kept], [kept, belowKept], [client(belowKept)]],
  ] as const)
    it(`is accepted if ${what}`, async () => assert.equal(await reasons(deployed, wanted, clients), ''));

  it('asks for the intermediate that only a client has', async () => {
    assert.match(
      await reasons([old, kept], [kept], [client(belowOld)]),
      /may need: CN=app\. Add the intermediate certificates of CN=below old/,
    );
  });

  const removal = [[old, kept], [kept], [client(old)]] as const;

  it('compares a new broker with the others', async () => {
    const facts = { 'installed certificates': (host: string) => (host === 'b' ? pemOf([old, kept]) : '') };
    assert.match(await reasons(...removal, {}, facts), /could not connect again/);
  });

  it('is refused if a broker does not answer, but not if it is stopped', async () => {
    const answering = (answer: object) =>
      reasons(...removal, {}, { 'certificates of connected clients': answer });
    assert.match(await answering({ state: 'silent', why: 'timeout' }), /broker on b does not say/);
    assert.equal(await answering({ state: 'stopped' }), '');
  });

  it('is accepted with the override, or if the brokers stop verifying clients', async () => {
    assert.equal(await reasons(...removal, { rabbit_config_tls_allow_removed_ca: true }), '');
    assert.equal(await reasons(...removal, { rabbit_config_tls_clients: 'ignore' }), '');
    assert.match(await reasons(...removal, { rabbit_config_tls_clients: 'verify' }), /could not connect/);
  });
});
