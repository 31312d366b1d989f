import assert from 'node:assert/strict';
import type { GateContext } from '../../../../../lib/index.ts';
import { aptRepository } from '../../../../../lib/tasks/packages/managers/apt-repository.ts';
import { parsePlatform } from '../../../../../roles/domain/build/platform.ts';
import { keysIn } from '../../../../../roles/domain/rabbitmq/install/fingerprints.ts';
import { canInstall } from '../../../../../roles/domain/rabbitmq/install/gate.ts';
import { wantedBroker } from '../../../../../roles/domain/rabbitmq/install/source.ts';
import { layoutFor } from '../../../../../roles/domain/rabbitmq/install/upstream-layout.ts';
import { knownHost } from '../../../../known-host.ts';
import { armoured, madeUpKey } from './keys.ts';

/** Made by GnuPG 2.2, with a subkey. */
const REAL = `-----BEGIN PGP PUBLIC KEY BLOCK-----

mDMEazBbQhYJKwYBBAHaRw8BAQdA3DUKGAVUp6sJ6rceog7PxLNX6e1ZpRX5/ox6
8QdqHXu0EHNwZWNAZXhhbXBsZS5jb22IkAQTFggAOBYhBIV+3fBD2YqerWhqWGyM
DpSjvwDMBQJrMFtCAhsDBQsJCAcCBhUKCQgLAgQWAgMBAh4BAheAAAoJEGyMDpSj
vwDMoSQA/R18U0By7KVNFDTAAG3jPjRa1ma07GIigCrMwD7MlVO4AQCxq3FVQ89T
I2BfGppiQZssp3EWnf9DCh46qNsUWfN2BLg4BGswW0ISCisGAQQBl1UBBQEBB0AD
dJ5ssvaUY48Q94elmX38nDEAgpd8pegwcqti+F5/IwMBCAeIeAQYFggAIBYhBIV+
3fBD2YqerWhqWGyMDpSjvwDMBQJrMFtCAhsMAAoJEGyMDpSjvwDMWHMBAMEFpvvk
C13X9u9anIw2WwM/CvyW8jlMpQNeJYAOGV3rAQDg51U5ERwFxoizAsSjkPLHYztc
cPK25g885+AVfecvBQ==
=RXZN
-----END PGP PUBLIC KEY BLOCK-----`;
const REAL_PRINT = '857EDDF043D98A9EAD686A586C8C0E94A3BF00CC';

const line = (id: string, version: string, like = '', codename = '', arch = 'x86_64') =>
  `platform|${id}|${version}|${arch}|glibc 2.36|${like}|${codename}`;
const BOOKWORM = line('debian', '12', '', 'bookworm');

describe('the keys in a text', () => {
  it('have the fingerprints that GnuPG prints, also in a second block', () => {
    const other = madeUpKey('other');
    const { text, fingerprints } = keysIn(
      `note\n${REAL.replace('\n', '\nComment: x\n')}\n${other.text}`.replaceAll('\n', '\r\n'),
    );
    assert.deepEqual(fingerprints, [REAL_PRINT, other.fingerprint]);
    assert.equal(text, `${REAL}\n${other.text}`);
  });

  it('are found in packets of every form of length', () => {
    for (const [size, ...header] of [
      [100, 0x98, 100],
      [100, 0x9a, 0, 0, 0, 100],
      [100, 0xc6, 100],
      [500, 0xc6, 193, 52],
      [500, 0xc6, 255, 0, 0, 1, 244],
    ] as const) {
      const { fingerprints } = keysIn(armoured(Buffer.from(header), Buffer.alloc(size, 4)));
      const usual = armoured(Buffer.of(0x99, size >> 8, size & 0xff), Buffer.alloc(size, 4));
      assert.deepEqual([fingerprints.length, fingerprints], [1, keysIn(usual).fingerprints]);
    }
  });

  it('are none if a packet is cut off, secret, of another version or without a length', () => {
    for (const bytes of [
      [0x98, 9, 4],
      [0x94, 1, 4],
      [0x98, 1, 6],
      [0x9b, 4],
      [0xc6, 230, 4],
      [0x18, 1, 4],
      [0x98],
    ])
      assert.deepEqual(keysIn(armoured(Buffer.of(0x98, 1, 4), Buffer.from(bytes))), {
        text: '',
        fingerprints: [],
      });
  });
});

describe("RabbitMQ's own repositories", () => {
  const urls = (platform: string, mirror?: string) =>
    layoutFor(parsePlatform(platform), { mirror }, undefined).repositories.map(({ url }) => url);

  it('have Erlang by architecture, and the broker in noarch, for the whole Red Hat family', () => {
    for (const [platform, release] of [
      [line('rocky', '8.10', 'rhel centos fedora'), 8],
      [line('rhel', '10.0', 'centos fedora'), 9],
      [line('eurolinux', '9.4', 'rhel'), 9],
      [line('amzn', '2023', 'fedora'), 9],
      [line('fedora', '43'), 9],
    ] as const)
      assert.deepEqual(urls(platform), [
        `https://yum1.rabbitmq.com/erlang/el/${release}/$basearch`,
        `https://yum1.rabbitmq.com/rabbitmq/el/${release}/noarch`,
      ]);
  });

  it('give Ubuntu 26.04 the packages of 24.04', () => {
    assert.deepEqual(urls(line('ubuntu', '26.04', 'debian', 'resolute')), [
      'https://deb1.rabbitmq.com/rabbitmq-erlang/ubuntu/noble',
      'https://deb1.rabbitmq.com/rabbitmq-server/ubuntu/noble',
    ]);
  });

  it('have a folder for each release of Debian and Ubuntu, which derivatives use, too', () => {
    assert.deepEqual(urls(line('linuxmint', '22', 'ubuntu debian', 'noble')), [
      'https://deb1.rabbitmq.com/rabbitmq-erlang/ubuntu/noble',
      'https://deb1.rabbitmq.com/rabbitmq-server/ubuntu/noble',
    ]);
    assert.deepEqual(urls(line('debian', '13', '', 'trixie', 'aarch64'), 'http://192.0.2.1/'), [
      'http://192.0.2.1/rabbitmq-server/debian/trixie',
    ]);
  });

  it("offer the broker on arm64 where Erlang is the distribution's", () => {
    const [only] = layoutFor(
      parsePlatform(line('debian', '13', '', 'trixie', 'aarch64')),
      {},
      undefined,
    ).repositories;
    assert.ok(only);
    assert.match(
      String(aptRepository({ ...only, key: '' }).files.at(-1)?.content),
      /^Architectures: amd64$/m,
    );
  });

  it('are refused for other platforms', () => {
    assert.throws(
      () => urls(line('centos', '7', 'rhel fedora')),
      /nothing for centos 7: .*rabbit_source\.packages/,
    );
    assert.throws(() => urls(line('alpine', '3.22')), /nothing for alpine/);
    assert.throws(() => urls(line('rocky', '9', '', '', 'aarch64')), /only for x86_64, not aarch64/);
  });

  it('prefer a series of Erlang that the broker supports', () => {
    const series = (version?: string) =>
      layoutFor(parsePlatform(BOOKWORM), {}, version).repositories[0]?.series;
    assert.deepEqual([undefined, '4.4.0', '4.1.2', '4.0.2', '3.13.7'].map(series), [
      '27',
      '27',
      '27',
      '26.2',
      '26.2',
    ]);
  });

  it('have settings that no other source takes', () => {
    const host = knownHost('b1', {
      vars: { rabbit_source: { tarball: { sha256: 'a'.repeat(64) }, mirror: 'http://a' } },
    });
    assert.throws(
      () => wantedBroker(host, 'rabbitmq-server'),
      /rabbit_source\.mirror of b1 needs upstream: true/,
    );
  });
});

describe("the gate before a host gets RabbitMQ's own repositories", () => {
  const key = madeUpKey('right');
  const BROKER = 'manager=apt\npackage=4.1.2-1';

  /**
   * @param answers by the start of a fact's name; one that begins with `E:` is an error
   * @param peer what the play's other host has installed
   */
  async function check(answers: Readonly<Record<string, string>>, peer = '', vars: object = {}) {
    const rabbit_source = { upstream: true, fingerprints: [key.fingerprint.toLowerCase()] };
    const all = Object.entries({ platform: BOOKWORM, key: key.text, ...answers });
    const asked: string[] = [];
    const query: GateContext['query'] = async (hosts, fact) => {
      asked.push(fact.name);
      const [, text = ''] = all.find(([start]) => fact.name.startsWith(start)) ?? [];
      const reply = text.startsWith('E:')
        ? { code: 1, stdout: '', stderr: text }
        : { code: 0, stdout: text, stderr: '' };
      const replyOf = (name: string) => (name === 'b1' ? reply : { code: 0, stdout: peer, stderr: '' });
      return new Map(hosts.map(({ name }) => [name, fact.parse(replyOf(name))]));
    };
    const next = [knownHost('b1', { vars: { rabbit_source, ...vars } })];
    const context = { next, playHosts: [...next, knownHost('b2')], query } satisfies Partial<GateContext>;
    return {
      reasons: (await canInstall.check(context as unknown as GateContext)).join(),
      asked: asked.join(),
    };
  }

  it('downloads the key unless the host has the right one', async () => {
    const having = (text: string) => check({ platform: `${BOOKWORM}\n${text}`, installed: BROKER });
    const converged = await having(key.text);
    assert.equal(converged.reasons, '');
    assert.doesNotMatch(converged.asked, /key http|installation of/);
    for (const text of ['', madeUpKey('old').text, key.text + madeUpKey('added').text])
      assert.match(
        (await having(text)).asked,
        /key https:\/\/github\.com\/rabbitmq\/signing-keys\/.*installation of/,
      );
  });

  it('downloads the keys for dnf again if the host has only some of them', async () => {
    const platform = `${line('rocky', '9.6')}\n${key.text}`;
    assert.match((await check({ platform, installed: BROKER })).asked, /key https:.*rabbitmq-erlang/);
  });

  it('refuses another key, also beside the right one', async () => {
    const wrong = madeUpKey('wrong');
    for (const text of [wrong.text, key.text + wrong.text])
      assert.match(
        (await check({ key: text })).reasons,
        new RegExp(`^b1: .* has the key ${wrong.fingerprint}, not`),
      );
    assert.match((await check({ key: '<html>' })).reasons, /is not an armoured public key/);
  });

  it('refuses the newest broker beside those of another series, unless rabbit_version names it', async () => {
    const beside = async (version: string, vars?: object) =>
      (await check({ installation: 'Inst rabbitmq-server (4.2.5-1 x)' }, `package=${version}`, vars)).reasons;
    assert.match(await beside('4.1.2-1'), /^b1: .* 4\.2\.5, .* have 4\.1\.2: set rabbit_version: 4\.1\.2;/);
    assert.equal(await beside('4.2.1-1'), '');
    assert.equal(await beside(''), '');
    assert.equal(await beside('4.1.2-1', { rabbit_version: '4.2.5' }), '');
  });

  it('names the remedy if a server does not answer, also for a host that has a broker', async () => {
    assert.match(
      (await check({ key: 'E: no route' })).reasons,
      /no route.*ca-certificates.*rabbit_source\.keys/,
    );
    for (const installed of ['manager=apt', BROKER])
      assert.match(
        (await check({ installed, installation: 'E: 404' })).reasons,
        /404\n.*rabbit_source\.mirror/,
      );
  });
});
