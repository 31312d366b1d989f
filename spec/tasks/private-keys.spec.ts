import assert from 'node:assert/strict';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import {
  cron,
  download,
  file,
  iniSetting,
  line,
  permissions,
  replace,
  secret,
  type Task,
  template,
  textBlock,
  tree,
} from '../../lib/index.ts';
import { eachWorld, rewriting } from '../features/undo/world.ts';

const pem = (label: string): string =>
  `-----BEGIN ${label}-----\n${randomBytes(48).toString('base64')}\n-----END ${label}-----\n`;
const KEY = String(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }));
const KEYS = {
  OpenSSH: pem('OPENSSH PRIVATE KEY'),
  'a bundle with CRLF': (pem('CERTIFICATE') + pem('RSA PRIVATE KEY')).replaceAll('\n', '\r\n'),
  JSON: JSON.stringify({ private_key: KEY }),
};
const [rsa, ec] = [
  generateKeyPairSync('rsa', { modulusLength: 1024 }),
  generateKeyPairSync('ec', { namedCurve: 'P-256' }),
];
const DER = {
  pkcs1: rsa.privateKey.export({ type: 'pkcs1', format: 'der' }),
  pkcs8: ec.privateKey.export({ type: 'pkcs8', format: 'der' }),
  sec1: ec.privateKey.export({ type: 'sec1', format: 'der' }),
  ed25519: generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'der' }),
  'public pkcs1': rsa.publicKey.export({ type: 'pkcs1', format: 'der' }),
  'public spki': ec.publicKey.export({ type: 'spki', format: 'der' }),
};
const OTHERS = {
  certificate: pem('CERTIFICATE') + pem('PUBLIC KEY'),
  manual: 'A key has the line\n-----BEGIN PRIVATE KEY-----\nat its start.\n',
  program: `\0${KEY}`,
};

describe('a private key without a mode @ci', () => {
  const world = eachWorld();
  const source = () => world().at('keys/f');
  const path = () => world().at('host/f');
  const mode = () => world().sh('stat -c %a host/f');
  const server = createServer((_, response) => response.end(readFileSync(source())));
  const url = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}/f`;
  const play = (tasks: readonly Task[], check = false) =>
    world().play(tasks, {
      check,
      diff: true,
      connect: async () =>
        rewriting(world(), [['/var/lib/ts-play/transfers.1', `${world().top}/transfers.1`]]),
    });

  before(() => once(server.listen(0, '127.0.0.1'), 'listening'));
  after(() => void server.close());
  beforeEach(() => {
    for (const name of ['keys', 'host']) mkdirSync(world().at(name));
    writeFileSync(source(), KEY);
  });

  const WAYS: Record<string, (mode?: '0644') => Task> = {
    'file with source': (given) => file({ path: path(), source: source(), mode: given }),
    'file with content': (given) =>
      file({ path: path(), content: readFileSync(source(), 'utf8'), mode: given }),
    template: (given) => template({ path: path(), source: source(), mode: given }),
    tree: (given) => tree({ path: world().at('host'), source: world().at('keys'), mode: given }),
    'download of a path': (given) => download({ to: path(), source: { path: source() }, mode: given }),
    'download of a URL': (given) => download({ to: path(), source: { url: url() }, mode: given }),
    'download on the host': (given) => download({ to: path(), source: { onHost: source() }, mode: given }),
  };

  const tierOf = (way: string) =>
    ['download of a path', 'download on the host'].includes(way) ? ' @full' : '';

  for (const [way, task] of Object.entries(WAYS)) {
    it(`gets 0600 through ${way}, and other content gets 0644${tierOf(way)}`, async () => {
      for (const [name, text] of Object.entries({ KEY, ...KEYS, ...OTHERS })) {
        writeFileSync(source(), text);
        world().sh('rm -f host/f; chmod 644 keys/f');
        const { said, events } = await play([task()]);
        assert.deepEqual([name, said, mode()], [name, '', name in OTHERS ? '644' : '600']);
        if (name !== 'program') assert.ok(!JSON.stringify(events).includes(KEY.split('\n')[1] ?? ''), name);
      }
    });

    it(`keeps a group's access through ${way}, and is then unchanged`, async () => {
      world().sh('echo old >host/f; chmod 640 host/f');
      assert.equal((await play([task()])).said, '');
      assert.deepEqual([readFileSync(path(), 'utf8'), mode()], [KEY, '640']);
      assert.ok(!(await play([task()])).events.some(({ type }) => type === 'applying'));
    });

    it(`is refused by ${way} for a world-readable file, also in check mode`, async () => {
      for (const text of ['old', KEY]) {
        writeFileSync(path(), text, { mode: 0o644 });
        for (const check of [true, false]) {
          const { exitCode, said } = await play([task()], check);
          assert.equal(exitCode, 2);
          assert.match(said, /all users can read \S+, which contains a private key: set mode/);
        }
        assert.equal(readFileSync(path(), 'utf8'), text);
      }
      assert.deepEqual([(await play([task('0644')])).said, mode()], ['', '644']);
    });
  }

  for (const [way, task] of Object.entries(WAYS).filter(([name]) => name !== 'download of a URL'))
    it(`has mode 0600 for later tasks in check mode after ${way}`, async () => {
      const later = permissions({ path: path(), mode: '0640' });
      const { events } = await world().plays([task(), later], { check: true });
      assert.match(JSON.stringify(events), /"from":"0600","to":"0640"/);
      assert.ok(!existsSync(path()));
    });

  for (const way of [
    'file with source',
    'tree',
    'download of a path',
    'download of a URL',
    'download on the host',
  ])
    it(`gets 0600 in the format DER through ${way}, and a public key gets 0644${tierOf(way)}`, async () => {
      for (const [name, bytes] of Object.entries(DER)) {
        writeFileSync(source(), bytes);
        world().sh('rm -f host/f');
        const { said } = await play([WAYS[way]?.() ?? assert.fail()]);
        assert.deepEqual([name, said, mode()], [name, '', name.startsWith('public') ? '644' : '600']);
      }
    });

  const EDITS: Record<string, (mode?: '0644') => Task> = {
    textBlock: (given) => textBlock({ path: path(), content: KEY, create: true, mode: given }),
    line: (given) => line({ path: path(), line: KEYS.JSON, create: true, mode: given }),
    iniSetting: (given) =>
      iniSetting({ path: path(), section: 's', key: 'k', value: KEYS.JSON, create: true, mode: given }),
    replace: (given) => replace({ path: path(), match: '^# old$', with: KEY, mode: given }),
    'line with a secret': (given) =>
      line({ path: path(), line: secret('p=Zq81xkPw'), create: true, mode: given }),
  };

  for (const [way, task] of Object.entries(EDITS).filter(([name]) => name !== 'replace'))
    it(`gets 0600 in a file that ${way} creates`, async () => {
      const { said, events } = await play([task()]);
      assert.deepEqual([said, mode()], ['', '600']);
      assert.ok(!JSON.stringify(events).includes(KEY.slice(50, 70)));
    });

  for (const [way, task] of Object.entries(EDITS)) {
    it(`is not added to a world-readable file by ${way}`, async () => {
      const old = '# old\n';
      writeFileSync(path(), old, { mode: 0o644 });
      for (const check of [true, false]) {
        const { said } = await play([task()], check);
        assert.match(said, /all users can read \S+, which contains a secret: set mode/);
      }
      assert.equal(readFileSync(path(), 'utf8'), old);
      assert.deepEqual([(await play([task('0644')])).said, mode()], ['', '644']);
    });
  }

  it('is not added to a world-readable file by cron', async () => {
    for (const value of [KEYS.JSON, secret('Zq81xkPw')]) {
      world().sh('echo A=b >host/f; chmod 644 host/f');
      const task = cron({ name: 'KEY', value, file: path() });
      assert.match((await play([task])).said, /all users can read .* add permissions/);
      assert.equal(world().sh('cat host/f'), 'A=b');
      assert.equal((await play([permissions({ path: path(), mode: '0600' }), task])).said, '');
    }
  });

  it('does not replace a world-readable download when its URL changes', async () => {
    writeFileSync(source(), 'old');
    await play([download({ to: path(), source: { url: url() } })]);
    writeFileSync(source(), KEY);
    const { said } = await play([download({ to: path(), source: { url: `${url()}2` } })]);
    assert.match(said, /contains a private key: set mode/);
    assert.deepEqual([readFileSync(path(), 'utf8'), world().sh('ls -A host')], ['old', 'f']);
  });
});
