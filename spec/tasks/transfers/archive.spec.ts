import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeChange } from '../../../lib/run/converge/outcome.ts';
import { directory } from '../../../lib/tasks/files/directory.ts';
import { localFile } from '../../../lib/tasks/files/support/checksum.ts';
import { type ArchiveWant, archive } from '../../../lib/tasks/transfers/archive.ts';
import { statesOf } from '../../resources.ts';
import { applyOnce, converge, HOSTILE, inEveryShell, look } from '../../support/sandbox.ts';

const folder = mkdtempSync(join(tmpdir(), 'ts-play-archive-'));
after(() => rmSync(folder, { recursive: true, force: true }));

/** Creates a tar archive with `app-VERSION/bin/run` and a link. */
function pack(version: string, flag = '-z'): { readonly path: string; readonly sha256: string } {
  const path = join(folder, `app-${version}${flag}.tar`);
  mkdirSync(join(folder, `app-${version}`, 'bin'), { recursive: true });
  writeFileSync(join(folder, `app-${version}`, 'bin', 'run'), version, { mode: 0o755 });
  rmSync(join(folder, `app-${version}`, 'link'), { force: true });
  symlinkSync('bin/run', join(folder, `app-${version}`, 'link'));
  const { status } = spawnSync('tar', ['-c', flag, '-f', path, '-C', folder, `app-${version}`]);
  assert.equal(status, 0);
  return { path, sha256: localFile(path).sha256 };
}

const sha256 = 'ab'.repeat(32);
const reply = (stdout: string) => ({ code: 0, stdout, stderr: '' });
const DIRECTORY = '4096:41ed:0:0:root:root';

describe('archive @ci', () => {
  const want = { source: { url: 'https://example.org/app.tar.gz?x' }, sha256, to: '/opt/app' } as const;

  it('compares the stamp', () => {
    const changes = (stdout: string, more: Partial<ArchiveWant> = {}) =>
      archive({ ...want, ...more }).assess(reply(stdout), []).changes;
    assert.deepEqual(changes(`${DIRECTORY}\nfull\n${sha256}`), []);
    assert.deepEqual(changes(`${DIRECTORY}\nfull\n${'cd'.repeat(32)}`), [
      { what: 'archive', from: 'cdcdcdcdcdcd', to: 'abababababab' },
    ]);
    assert.equal(changes(`${DIRECTORY}\nfull\n${sha256}`, { strip: 1 }).length, 1);
    assert.deepEqual(changes(`${DIRECTORY}\nfull\n${sha256} strip=1`, { strip: 1 }), []);
    assert.deepEqual(changes(`${DIRECTORY}\nempty\n`), [
      { what: 'archive', from: 'absent', to: 'abababababab' },
    ]);
    assert.deepEqual(changes('orphan'), [{ what: 'archive', from: 'absent', to: 'abababababab' }]);
    assert.deepEqual(changes(`${DIRECTORY}\nfull\n${sha256}`, { owner: 'app' }), [
      { what: 'owner', from: 'root', to: 'app' },
    ]);
  });

  it('refuses to replace a directory that it did not unpack', () => {
    assert.throws(() => archive(want).assess(reply(`${DIRECTORY}\nfull\n`), []), /no archive task unpacked/);
    assert.equal(
      archive({ ...want, force: true }).assess(reply(`${DIRECTORY}\nfull\n`), []).changes.length,
      1,
    );
    assert.throws(() => archive(want).assess(reply('1:81a4:0:0:root:root'), []), /not a directory/);
  });

  it('refuses a missing file or a wrong checksum before it contacts a host', () => {
    const packed = pack('1');
    assert.throws(
      () => archive({ source: { path: packed.path }, sha256, to: '/opt/app' }),
      new RegExp(`has sha256 ${packed.sha256}, not ${sha256}`),
    );
    assert.throws(() => archive({ ...want, sha256: 'abc' }), /64 hexadecimal/);
    assert.match(
      String(archive({ ...want, source: { path: '/nowhere/x' } }).sources?.error),
      /can't read \/nowhere\/x/,
    );
    assert.throws(() => archive({ ...want, source: { url: 'ftp://x/y' } }), /http\(s\)/);
    assert.throws(
      () => archive({ ...want, source: { url: 'https://u:p@x/y' } }),
      /can't contain credentials/,
    );
    assert.throws(() => archive({ ...want, to: '/' }), /can't be unpacked as/);
    assert.throws(() => archive({ ...want, strip: -1 }), /strip/);
  });

  it('has a title with the file name', () => {
    assert.equal(archive(want).title, 'archive app.tar.gz in /opt/app');
    assert.match(JSON.stringify(statesOf(archive(want))['file /opt/app']), /"content":"archive /);
  });
});

inEveryShell('archive @full', (box) => {
  it('unpacks, replaces the whole directory, and keeps links and modes @ci', async () => {
    const to = box().path('opt', 'app');
    for (const version of ['1', '2']) {
      const packed = pack(version);
      await converge(box(), archive({ source: packed, sha256: packed.sha256.toUpperCase(), to, strip: 1 }));
      assert.deepEqual(readdirSync(to).toSorted(), ['.ts-play-archive', 'bin', 'link']);
      assert.equal(readFileSync(join(to, 'link'), 'utf8'), version);
      assert.equal(statSync(to).mode & 0o7777, 0o755);
      assert.deepEqual(readdirSync(box().path('opt')), ['app']);
    }
    await converge(box(), archive({ source: pack('2'), ...pack('2'), to, strip: 1, mode: '0700' }));
    assert.equal(statSync(to).mode & 0o7777, 0o700);
  });

  it('keeps set-id bits only for the owner and the group that the archive names @ci', async () => {
    const tree = mkdtempSync(join(folder, 'set-id-'));
    writeFileSync(join(tree, 'run'), '');
    chmodSync(join(tree, 'run'), 0o6755);
    const modeOf = async (...ids: readonly string[]) => {
      const [path, to] = [`${tree}${ids.join('')}.tar`, box().path(`app${ids.join('')}`)];
      assert.equal(spawnSync('tar', ['-czf', path, ...ids, '-C', tree, 'run']).status, 0);
      await converge(box(), archive({ source: { path }, to, args: box().canReplaceTools ? ['-p'] : [] }));
      return statSync(join(to, 'run')).mode & 0o7777;
    };
    const [owner, group] = ['--owner=other:4711', '--group=other:4711'];
    assert.deepEqual(
      [await modeOf(), await modeOf(owner), await modeOf(group), await modeOf(owner, group)],
      [0o6755, 0o2755, 0o4755, 0o755],
    );
    const [mixed, to] = [`${tree}.tar`, box().path('mixed')];
    spawnSync('tar', ['-cf', mixed, '--transform=s/run/own/', '-C', tree, 'run']);
    spawnSync('tar', ['-rf', mixed, owner, group, '-C', tree, 'run']);
    await converge(box(), archive({ source: { path: mixed }, to }));
    assert.equal(statSync(join(to, 'run')).mode & 0o7777, 0o755);
  });

  it('needs force for files that were written, changed or moved there, whatever their time @ci', async () => {
    const to = box().path('app');
    const [one, two] = [pack('1'), pack('2')];
    const future = new Date('2100-01-01');
    utimesSync(join(folder, 'app-1/bin/run'), future, future);
    spawnSync('tar', ['-cf', `${one.path}.future`, '-C', folder, 'app-1']);
    await converge(box(), archive({ source: { path: `${one.path}.future` }, to, strip: 1 }));
    const next = { source: two, to, strip: 1 };
    assert.equal(
      (await look(box(), archive(next))).changes.slice(1).map(describeChange).join(),
      'previous contents bin/run, link → removed',
    );
    for (const name of ['bin/run', 'moved here']) writeFileSync(join(to, name), '9');
    utimesSync(join(to, 'moved here'), 1, 1);
    await assert.rejects(look(box(), archive(next)), /unpacked: bin\/run, moved here: .*force: true/);
    const { changes } = await converge(box(), archive({ ...next, force: true }));
    assert.deepEqual(
      changes.slice(1, -1).map(({ from }) => from),
      ['bin/run', 'moved here'],
    );
  });

  it('merges into a directory with any name, and restores missing members', async () => {
    const to = box().path(`it's $x * "a"`);
    for (const version of ['1', '2'])
      await converge(box(), archive({ source: pack(version), to, strip: 1, merge: true }));
    const task = archive({ source: pack('2'), to, strip: 1, merge: true, owner: String(process.getuid?.()) });
    await converge(box(), task);
    rmSync(join(to, 'bin'), { recursive: true });
    assert.deepEqual((await converge(box(), task)).changes.map(describeChange), [
      'members missing: bin → present',
    ]);
    assert.equal(readFileSync(join(to, 'link'), 'utf8'), '2');
  });

  it('supports the usual compressions', async () => {
    for (const flag of ['-z', '-j', '-J', '-v']) {
      const packed = pack('1', flag);
      const to = box().path(flag);
      await converge(box(), archive({ source: packed, sha256: packed.sha256, to }));
      assert.equal(readFileSync(join(to, 'app-1/bin/run'), 'utf8'), '1');
    }
  });

  it('accepts any name', async () => {
    const packed = pack('1');
    for (const name of HOSTILE) {
      const to = box().path('x', name, name);
      await converge(
        box(),
        archive({ source: packed, sha256: packed.sha256, to, owner: String(process.getuid?.()) }),
      );
      assert.ok(existsSync(join(to, 'app-1')));
    }
    assert.ok(!existsSync(box().path('pwned')));
  });

  it("keeps the old directory if the new archive can't be unpacked", async () => {
    const to = box().path('app');
    const packed = pack('1');
    await converge(box(), archive({ source: packed, sha256: packed.sha256, to }));
    writeFileSync(join(folder, 'bad'), 'not an archive');
    const bad = localFile(join(folder, 'bad'));
    const { reply: result } = await applyOnce(box(), archive({ source: bad, sha256: bad.sha256, to }));
    assert.notEqual(result?.code, 0);
    assert.ok(existsSync(join(to, 'app-1')));
    assert.deepEqual(readdirSync(box().root), ['.sandbox', 'app', 'var']);
  });

  it('deletes no directory with a mount below it, also if that appears after the check', async () => {
    const to = box().path('app 1');
    const [one, two] = [pack('1'), pack('2')];
    await converge(box(), archive({ source: one, sha256: one.sha256, to }));
    box().rebase('/proc/self/mountinfo');
    mkdirSync(box().path('proc/self'), { recursive: true });
    const mount = (point: string) =>
      writeFileSync(
        box().path('proc/self/mountinfo'),
        `9 1 8:1 /volume ${box().path(point)} rw - ext4 /dev/sda1 rw\n`,
      );
    for (const task of [
      archive({ source: two, sha256: two.sha256, to }),
      directory({ path: to, state: 'absent', recurse: true }),
    ]) {
      mount('app\\04012');
      const { apply } = await look(box(), task);
      mount('app\\0401/app-1');
      await assert.rejects(look(box(), task), /app 1\/app-1 is a mount point/);
      box().upload(two.path, two.sha256);
      assert.match((await box().run(apply().script, { setE: true })).stderr, /app 1\/app-1 is a mount point/);
      assert.equal(readFileSync(join(to, 'app-1/bin/run'), 'utf8'), '1');
    }
  });

  it('keeps the old directory if strip leaves no member', async () => {
    const packed = pack('1');
    const want = { source: packed, sha256: packed.sha256, to: box().path('app') };
    await converge(box(), archive(want));
    await assert.rejects(converge(box(), archive({ ...want, strip: 3 })), /strip: 3 leaves nothing/);
    assert.equal(readFileSync(join(want.to, 'app-1/bin/run'), 'utf8'), '1');
  });

  it('converges after a crash at any step, and restores the old directory', async () => {
    const to = box().path('app');
    const [one, two] = [pack('1'), pack('2')];
    const points = [
      ['mktemp', 1],
      ['tar', 1],
      ['chmod', 1],
      ['mv', 1],
      ['mv', 2],
      ['rm', 1],
      ['rm', 2],
    ] as const;
    for (const [step, nth] of points) {
      for (const when of ['before', 'after'] as const) {
        await converge(box(), archive({ source: one, sha256: one.sha256, to }));
        const task = archive({ source: two, sha256: two.sha256, to });
        box().crashAt(step, when, nth);
        const { reply: result } = await applyOnce(box(), task);
        box().remove(step);
        assert.equal(result?.code, 137, `${step} ${nth} ${when}`);
        await converge(box(), task);
        assert.ok(existsSync(join(to, 'app-2')), `${step} ${nth} ${when}`);
        await converge(box(), archive({ source: one, sha256: one.sha256, to }));
        assert.deepEqual(readdirSync(box().root), ['.sandbox', 'app', 'var'], `${step} ${nth} ${when}`);
      }
    }
    const interrupted = archive({ source: two, sha256: two.sha256, to });
    box().crashAt('mv', 'after', 1);
    await applyOnce(box(), interrupted);
    box().remove('mv');
    const { apply } = await look(box(), interrupted);
    box().standIn('tar', 'exit 2');
    await box().run(apply().script, { setE: true });
    assert.ok(existsSync(join(to, 'app-1')), 'the old directory was not restored');
  });
});

describe('archive from a URL @full', () => {
  let server: Server;
  let base: string;
  const packed = pack('3');
  before(async () => {
    server = createServer((request, response) => {
      if (request.url?.endsWith('.tar')) response.end(readFileSync(packed.path));
      else response.writeHead(404).end('gone');
    });
    await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
    base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  after(() => server.close());

  inEveryShell('downloaded on the host @full', (box) => {
    for (const tool of ['curl', 'wget']) {
      it(`with ${tool}${tool === 'curl' ? ' @ci' : ''}`, async function () {
        if (!box().allow(tool)) this.skip();
        const to = box().path('app');
        await converge(
          box(),
          archive({ source: { url: `${base}/a.tar` }, sha256: packed.sha256, to, strip: 1 }),
        );
        assert.equal(readFileSync(join(to, 'bin/run'), 'utf8'), '3');
        const other = box().path('other');
        const wrong = await applyOnce(
          box(),
          archive({ source: { url: `${base}/a.tar` }, sha256, to: other }),
        );
        assert.equal(wrong.reply?.code, 1);
        assert.match(wrong.reply?.stderr ?? '', new RegExp(`has sha256 ${packed.sha256}, not ${sha256}`));
        const gone = await applyOnce(box(), archive({ source: { url: `${base}/gone` }, sha256, to: other }));
        assert.notEqual(gone.reply?.code, 0);
        assert.deepEqual(readdirSync(box().root), ['.sandbox', 'app', 'var']);
      });
    }

    if (box.canReplaceTools)
      it('fails with a clear message without curl and wget', async () => {
        const task = archive({
          source: { url: `${base}/a.tar` },
          sha256: packed.sha256,
          to: box().path('app'),
        });
        await assert.rejects(look(box(), task), /the host has no curl or wget/);
      });
  });
});
