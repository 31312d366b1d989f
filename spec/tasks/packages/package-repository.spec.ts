import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Of } from '../../../lib/tasks/files/support/checksum.ts';
import {
  type PackageRepositoryWant,
  packageRepository,
} from '../../../lib/tasks/packages/package-repository.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { applyOnce, inEveryShell, look } from '../../support/sandbox.ts';

const key = '-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nabc\n-----END PGP PUBLIC KEY BLOCK-----';
const want: PackageRepositoryWant = {
  name: 'rabbit',
  url: 'https://repo.example.com/deb',
  key,
  suite: 'bookworm',
  packages: ['rabbitmq-server', 'erlang-*'],
};

describe('package repository', () => {
  it('refuses what apt would misread', () => {
    const refuses = (given: Partial<PackageRepositoryWant>, why: RegExp) =>
      assert.throws(() => packageRepository({ ...want, ...given }), why);
    refuses({ name: '../x' }, /not the name of a repository/);
    refuses({ url: 'file:///srv' }, /not an http/);
    refuses({ url: 'https://me:secret@example.com' }, /can't contain credentials/);
    refuses({ suite: 'a b' }, /suite or component/);
    refuses({ packages: ['x\nPin: y'] }, /not the name of a package/);
    refuses({ series: '27.*' }, /not the name of a series/);
    refuses({ series: '27', packages: undefined }, /series needs package names/);
    refuses({ key: '/nowhere.asc' }, /can't read the key on the controller/);
    refuses({ key: join(packageRoot, 'package.json') }, /not an armoured public key/);
  });

  it('consists of a key, priorities and a signed source', () => {
    const files = [
      ['/etc/apt/keyrings/rabbit.asc', `${key}\n`],
      [
        '/etc/apt/preferences.d/rabbit',
        'Package: rabbitmq-server erlang-*\nPin: origin "repo.example.com"\nPin-Priority: 995\n\nPackage: *\nPin: origin "repo.example.com"\nPin-Priority: 100\n',
      ],
      [
        '/etc/apt/sources.list.d/rabbit.sources',
        'Types: deb\nURIs: https://repo.example.com/deb\nSuites: bookworm\nComponents: main\nSigned-By: /etc/apt/keyrings/rabbit.asc\n',
      ],
    ];
    const rows = files.map(([path = '', content = '']) => `${sha256Of(content)}  ${path}`);
    const stdout = ['apt-get', ...rows].join('\n');
    const changes = (given: PackageRepositoryWant) =>
      packageRepository(given)
        .assess({ code: 0, stdout, stderr: '' }, [])
        .changes.map(({ what }) => what);
    assert.deepEqual(changes(want), []);
    assert.deepEqual(changes({ ...want, suite: 'trixie' }), ['/etc/apt/sources.list.d/rabbit.sources']);
    assert.equal(changes({ ...want, state: 'absent' }).length, 3);
  });
});

inEveryShell('package repository with apt', (box) => {
  beforeEach(() => {
    box().rebase('/etc/apt/');
    mkdirSync(box().path('/etc/apt/sources.list.d'), { recursive: true });
    box().standIn('apt-get', '[ ! -e @ROOT@/refuse ] || { echo "E: not signed" >&2; exit 100; }');
  });

  it('downloads a key once, converts a binary key, and rejects other content', async () => {
    box().standIn('curl', 'while [ "$1" != -o ]; do shift; done; cat @ROOT@/served >"$2"');
    const install = async (served: string | Buffer, more: Partial<PackageRepositoryWant> = {}) => {
      writeFileSync(box().path('served'), served);
      return (await applyOnce(box(), packageRepository({ ...want, key: 'https://example.com/key', ...more })))
        .reply?.stderr;
    };
    const installed = () => readFileSync(box().path('/etc/apt/keyrings/rabbit.asc'), 'utf8');
    assert.match(String(await install('<html>')), /is not an OpenPGP public key/);
    assert.match(String(await install(key, { keySha256: sha256Of('other') })), /has sha256/);
    await install(key);
    assert.equal(installed(), `${key}\n`);
    await install(Buffer.from([0x99, 1, 2]), { key: 'https://example.com/key.gpg' });
    assert.equal(installed(), `${key.replace('abc', 'mQEC')}\n`);
    assert.equal(
      box()
        .calls()
        .filter(([name]) => name === 'curl').length,
      4,
    );
  });

  it('writes nothing if the lists can’t be verified', async () => {
    writeFileSync(box().path('refuse'), '');
    const { reply } = await applyOnce(box(), packageRepository(want));
    assert.notEqual(reply?.code, 0);
    assert.match(reply?.stderr ?? '', /not signed/);
    assert.equal((await look(box(), packageRepository(want))).changes.length, 3);
  });
});
